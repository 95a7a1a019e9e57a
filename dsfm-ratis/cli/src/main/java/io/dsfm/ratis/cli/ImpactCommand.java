package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.TimerTable;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.ratis.node.tables.LiveRows;
import io.dsfm.ratis.node.upgrade.version.OutputParts;
import io.dsfm.ratis.node.upgrade.version.OutputText;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.replay.Fork;
import io.dsfm.ratis.replay.ReplayedInput;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.Given;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "impact",
        description = {
            "Lists the replies and rows that a fixed build would have made different.",
            "Executes the inputs in an archive, a backup or a data directory with both builds. Callers might have sent other inputs after different replies."
        })
final class ImpactCommand extends PastCommand {
    private static final Given NOTHING = new Given(new byte[0], List.of(), List.of());

    @Option(names = "--with", paramLabel = "JAR", required = true, description = "The fixed build.")
    private Path jar;

    private StateMachineProvider fixed;
    private final Fork fork = new Fork();

    /** The fixed build replaces the group's versions up to this one. */
    private int replacedVersion;

    /** The group's earliest timer before the current input. */
    private TimerTable.Timer nextTimer;

    private long differentOutputs;
    private long differentRows;

    @Override
    public Integer call() throws Exception {
        try (fork) {
            return super.call();
        } catch (NoClassDefFoundError e) {
            throw usageError("a jar lacks the class " + e.getMessage() + "; use one that includes its libraries");
        }
    }

    @Override
    void onState(boolean isBeforeInput) {
        try {
            fixed = fixed == null ? VariantJar.open(jar, replay.build().application(), source.variant) : fixed;
        } catch (IOException e) {
            throw usageError("--with: " + e.getMessage(), e);
        }
        if (!isBeforeInput) {
            nextTimer = replica.nextTimer();
        } else if (isInRange()) {
            advance();
        }
    }

    /** Brings the fork to the replica's version and time. */
    private void advance() {
        if (fork.build() == null) {
            fork.start(replica, nextTimer);
            replacedVersion = Math.max(fixed.specificationVersion(), replica.version());
        }
        if (replica.version() <= replacedVersion) {
            fork.use(fixed, fixed.specificationVersion());
        } else if (fork.use(replay.build(), replica.version())) {
            printError("note: from sequence " + replica.sequence() + ", both sides run the group's version "
                    + replica.version() + ", which is newer than the fixed build");
        }
        fork.advance(
                nextTimer,
                (id, output) -> compare(() -> event("timer", "", fork.rows().timer(id)), null, output));
    }

    @Override
    void onOutcome(ReplayedInput input, Outcome outcome) {
        if (fork.build() != null) {
            byte[] output = fork.mirror(input, outcome, nextTimer);
            compare(
                    () -> event(input),
                    outcome.isNewResult() ? outcome.response().output() : null,
                    output);
        }
        nextTimer = replica.nextTimer();
    }

    private void compare(Supplier<ObjectNode> cause, byte @Nullable [] actual, byte @Nullable [] other) {
        if (Arrays.equals(actual, other) || parts(actual).equals(parts(other))) {
            return;
        }
        differentOutputs++;
        ObjectNode event = cause.get();
        String sides = side(event, "actual", actual, replay.build()) + side(event, "fixed", other, fork.build());
        print(event, () -> heading(event) + sides);
    }

    private static Given parts(byte @Nullable [] output) {
        return output == null ? NOTHING : OutputParts.read(output);
    }

    /** Adds an output to the event, and returns its line of text. */
    private static String side(ObjectNode event, String name, byte @Nullable [] output, StateMachineProvider build) {
        new OutputJson(build.textFormat()).putOutput(event.putObject(name), parts(output));
        return "\n    " + name + ": " + OutputText.output(parts(output), build.textFormat());
    }

    @Override
    String finish() {
        advance();
        if (rows.format() == null || fork.rows().format() == null) {
            return "the application has no tables to compare; different outputs=" + differentOutputs;
        }
        LiveRows others = fork.rows();
        var tables = new TreeMap<>(others.tables);
        tables.putAll(rows.tables);
        tables.values().removeIf(table -> table.getRowType().equals("dsfm.IndexEntry"));
        tables.forEach((name, table) -> {
            rows.forEach(name, (key, row) -> compareRow(table, key, row, others.get(name, key)));
            others.forEach(name, (key, row) -> {
                if (rows.get(name, key) == null) {
                    compareRow(table, key, null, row);
                }
            });
        });
        return "different outputs=" + differentOutputs + ", different rows=" + differentRows;
    }

    private void compareRow(TableInfo table, byte[] key, byte @Nullable [] actual, byte @Nullable [] other) {
        if (!Arrays.equals(actual, other)) {
            differentRows++;
            String name = table.getName();
            String shown = rows.format().key(table.getKeyType(), key);
            RowChange change =
                    new RowChange(rows.json(name, actual), fork.rows().json(name, other));
            ObjectNode row = object("row").put("table", name).putRawValue("key", new RawValue(shown));
            print(
                    change.addTo(row, "actual", "fixed"),
                    () -> name + " " + shown + "  (actual -> fixed)" + change.text());
        }
    }
}
