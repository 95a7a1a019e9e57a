package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.node.tables.LiveRows;
import io.dsfm.ratis.replay.ReplayedInput;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = "Lists each change of a row, by replaying an archive, a backup or a data directory.")
final class HistoryCommand extends PastCommand {
    @Parameters(index = "0", paramLabel = "TABLE", description = "The table.")
    private String table;

    @Parameters(index = "1", paramLabel = "KEY", description = "A number, text, Base64, or a tuple: '[\"ann\", 7]'.")
    private String text;

    /** The rows that {@code row} comes from, whose version knows its type. */
    private @Nullable LiveRows known;

    /** Null until a version has the table. */
    private byte @Nullable [] key;

    private byte @Nullable [] row;
    private long changes;

    @Override
    void onState(boolean isBeforeInput) {
        if (rows == known) {
            return;
        }
        if (rows.format() == null) {
            throw usageError(
                    "the application is not a service, so it has no tables; 'dsfm tail --requests' shows its inputs");
        }
        if (rows.tables.containsKey(table)) {
            EncodedText.requireWhole(text);
            key = rows.format().parseKey(rows.tables.get(table).getKeyType(), text, false);
        } else if (known == null) {
            printError("note: the first version has no table '" + table + "', only " + rows.tables.keySet());
        }
        compare(() -> known == null
                ? event("snapshot", "", "the oldest snapshot")
                : event("migration", "", "migration to version " + replica.version()));
        known = rows;
    }

    @Override
    void onOutcome(ReplayedInput input, Outcome outcome) {
        compare(() -> event(input));
    }

    private void compare(Supplier<ObjectNode> cause) {
        byte[] next = key == null ? null : rows.get(table, key);
        if (!Arrays.equals(row, next) && isInRange()) {
            RowChange change = new RowChange(row == null ? "null" : known.json(table, row), rows.json(table, next));
            ObjectNode event = change.addTo(cause.get(), "before", "after");
            print(event, () -> heading(event) + change.text());
            changes += known == null ? 0 : 1;
        }
        row = next;
    }

    @Override
    String finish() {
        if (key == null) {
            throw usageError("no such table: table=" + table + ", accepted: " + rows.tables.keySet());
        }
        return "changes=" + changes;
    }
}
