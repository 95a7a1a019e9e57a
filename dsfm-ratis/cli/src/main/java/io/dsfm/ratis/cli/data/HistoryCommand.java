package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.stored.past.PastProgress;
import io.dsfm.ratis.stored.past.PastRange;
import io.dsfm.ratis.stored.past.PastSource;
import io.dsfm.ratis.stored.past.RowHistory;
import java.io.IOException;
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

    @Override
    String answer(PastSource stored, PastRange range, PastProgress progress)
            throws IOException, ConfigException, DamagedDataException {
        RowHistory.Summary summary = new RowHistory(stored, range, table, text).run(progress, this::printChange);
        return "changes=" + summary.changes() + ", through " + summary.position();
    }

    private void printChange(RowHistory.Change change) {
        RowChange row = new RowChange(change.before(), change.after());
        if (json) {
            lines.println(row.addTo(object(change.cause()), "before", "after"));
        } else {
            lines.println(heading(change.cause()) + row.text());
        }
    }
}
