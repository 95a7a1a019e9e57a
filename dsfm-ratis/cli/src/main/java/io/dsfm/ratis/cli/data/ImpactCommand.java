package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.TimerTable;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.stored.impact.Causes;
import io.dsfm.ratis.stored.impact.Fork;
import io.dsfm.ratis.stored.impact.OriginalIds;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.Given;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "impact",
        description = {
            "Lists the replies and rows that a fixed build would have made different.",
            "Executes the inputs in an archive, a backup or a data directory with both builds, and separates direct differences from their consequences. Callers might have sent other inputs after different replies."
        })
public final class ImpactCommand extends PastCommand {

    @Option(names = "--with", paramLabel = "JAR", required = true, description = "The fixed build.")
    private Path jar;

    private StateMachineProvider fixed;
    private final Fork fork = new Fork(this::printError, this::onFinding, this::onIds, this::replayForIds);
    private ImpactReport report;

    /** The fixed build replaces the group's versions up to this one. */
    private int replacedVersion;

    private int groupVersion;

    /** The group's earliest timer before the current input. */
    private TimerTable.Timer nextTimer;

    /** Whether the fixed build starts after an activation of another version, just before {@code --from}. */
    private boolean isMigrationSkipped;

    private long firstSequence;
    private long differentOutputs;

    @Override
    public Integer call() throws Exception {
        try (fork;
                ImpactReport opened = new ImpactReport(json)) {
            report = opened;
            return super.call();
        } catch (NoClassDefFoundError e) {
            throw usageError("a jar lacks the class " + e.getMessage() + "; use one that includes its libraries");
        }
    }

    @Override
    void prepare() {
        try {
            fixed = VariantJar.open(jar, replay.build().application(), source.variant);
        } catch (IOException e) {
            throw usageError("--with: " + e.getMessage(), e);
        }
    }

    @Override
    void onState(boolean isBeforeChange) {
        if (!isBeforeChange) {
            nextTimer = replica.nextTimer();
        } else if (hasStarted()) {
            advance();
        }
    }

    @Override
    boolean needsActivations() {
        return true;
    }

    @Override
    boolean hasStarted() {
        return fork.build() != null || isInRange();
    }

    /** A migration has no sequence, so the {@code --from} that a deploy prints stands for its migration too. */
    @Override
    void beforeMigration() {
        if (fork.build() != null || !isJustBeforeFrom()) {
            return;
        }
        int version = fixed.specificationVersion();
        isMigrationSkipped = !replay.isActivating(version);
        if (!isMigrationSkipped) {
            printError("note: version " + version + " was activated just before --from, so the fixed build starts"
                    + " with its own migration from version " + replica.version());
            fork.start(replica, nextTimer);
            fork.use(fixed, version);
            replacedVersion = version;
            groupVersion = version;
        }
    }

    /** Brings the fork to the replica's version and time. */
    private void advance() {
        if (fork.build() == null) {
            if (isMigrationSkipped) {
                printError("note: any migration to version " + replica.version() + " just before --from is not"
                        + " compared; for that, give the fixed jar that version's number");
            }
            fork.start(replica, nextTimer);
            replacedVersion = Math.max(fixed.specificationVersion(), replica.version());
            if (fixed.specificationVersion() != replica.version()) {
                printError("note: the fixed build migrates from version " + replica.version() + " to "
                        + fixed.specificationVersion() + " at --from, and any effects of that are listed too");
            }
        } else if (replica.version() != groupVersion && replica.version() <= replacedVersion) {
            printError("note: the fixed build skips any migration to version " + replica.version()
                    + "; if that version's handlers have the bug, start after it: " + replay.position());
        }
        groupVersion = replica.version();
        if (replica.version() <= replacedVersion) {
            fork.use(fixed, fixed.specificationVersion());
        } else if (fork.use(replay.build(), replica.version())) {
            printError("note: from sequence " + replica.sequence() + ", both sides run the group's version "
                    + replica.version() + ", which is newer than the fixed build");
        }
        fork.advance(nextTimer, rows);
    }

    private OriginalIds replayForIds() {
        printError("note: replaying a second time, to find the ids of a timer or a migration that runs at another point"
                + " in the fixed build");
        try {
            return readOriginalIds();
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new UncheckedIOException(e.getMessage(), new IOException(e));
        }
    }

    @Override
    void beforeInput() {
        if (fork.build() != null) {
            firstSequence = firstSequence == 0 ? replica.sequence() : firstSequence;
            fork.beforeInput();
        }
    }

    @Override
    void onOutcome(ReplayedInput input, Outcome outcome) {
        if (fork.build() != null) {
            fork.mirror(input, outcome, nextTimer);
        }
        nextTimer = replica.nextTimer();
    }

    private void onFinding(Fork.Finding found) {
        ReplayedInput input = found.input();
        ObjectNode event = found.isOnlyFixed() ? event("timer", "", fork.rows().timer(input.number())) : event(input);
        String sides = side(event, "actual", found.actual(), replay.build())
                + side(event, "fixed", found.fixed(), fork.build());
        event.put("directRows", found.directRows());
        boolean isSameOutput = found.actual().equals(found.fixed());
        differentOutputs += isSameOutput ? 0 : 1;
        report.addInput(
                event,
                found.isDirect(),
                found.ids(),
                () -> heading(event)
                        + (isSameOutput ? "\n    same output, but other changes: rows=" + found.directRows() : sides));
    }

    private void onIds(Fork.IdNotes ids) {
        report.countIds(ids);
    }

    /** Adds an output to the event, and returns its line of text. */
    private static String side(ObjectNode event, String name, Given output, StateMachineProvider build) {
        new OutputJson(build.textFormat()).putOutput(event.putObject(name), output);
        return "\n    " + name + ": " + OutputText.output(output, build.textFormat());
    }

    @Override
    String finish() throws IOException {
        advance();
        boolean isService = rows.isService() && fork.rows().isService();
        if (isService) {
            compareRows();
        }
        report.print(lines, firstSequence == 0 ? replica.sequence() + 1 : firstSequence, replica.sequence(), isService);
        return isService
                ? "different outputs=" + differentOutputs + ", different rows=" + report.rowCount()
                : "the application has no tables to compare; different outputs=" + differentOutputs;
    }

    private void compareRows() {
        LiveRows others = fork.rows();
        rows.addTimerTables();
        others.addTimerTables();
        var tables = new TreeMap<>(others.tables);
        tables.putAll(rows.tables);
        tables.keySet().removeIf(name -> !rows.isCompared(name) && !others.isCompared(name));
        tables.forEach((name, table) -> {
            rows.forEach(name, (key, row) -> {
                byte[] other = others.get(name, key);
                if (!Arrays.equals(row, other)) {
                    addRow(table, key, row, other);
                }
            });
            others.forEach(name, (key, row) -> {
                if (rows.get(name, key) == null) {
                    addRow(table, key, null, row);
                }
            });
        });
    }

    private void addRow(TableInfo table, byte[] key, byte @Nullable [] actual, byte @Nullable [] other) {
        String name = table.getName();
        String shown = rows.format().key(table.getKeyType(), key);
        RowChange change = new RowChange(rows.json(name, actual), fork.rows().json(name, other));
        Causes.Cause cause = fork.causes().of(new RowKey(name, key));
        boolean isMigration = cause.sequence() == 0;
        ObjectNode row = object("row").put("table", name).putRawValue("key", new RawValue(shown));
        change.addTo(row, "actual", "fixed").put("since", isMigration ? null : cause.sequence());
        String since = isMigration ? "a migration" : "sequence " + cause.sequence();
        report.addRow(
                name,
                row,
                cause.isDirect(),
                () -> name + " " + shown + "  (actual -> fixed)  since " + since + change.text());
    }
}
