package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.config.EncodedText;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = "Lists each change of a row, by replaying an archive, a backup or a data directory.")
public final class HistoryCommand extends PastCommand {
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
    void prepare() {
        EncodedText.requireWhole(text);
        Set<String> declared = new TreeSet<>();
        for (StateMachineProvider build : replay.builds) {
            StateMachine machine = build.create();
            declared.addAll(LiveRows.of(null, machine, build).tables.keySet());
            Machines.close(machine);
            if (declared.contains(table)) {
                return;
            }
        }
        throw usageError(
                declared.isEmpty()
                        ? "the application has no tables; 'dsfm tail --requests' shows its inputs"
                        : "no such table: table=" + table + ", accepted: " + declared);
    }

    @Override
    void onState(boolean isBeforeChange) {
        if (rows == known) {
            return;
        }
        if (rows.tables.containsKey(table)) {
            key = rows.format().parseKey(rows.tables.get(table).getKeyType(), text, false);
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
        return "changes=" + changes;
    }
}
