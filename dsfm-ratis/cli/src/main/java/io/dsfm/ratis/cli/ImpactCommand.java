package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.TimerTable;
import io.dsfm.ratis.jar.VariantJar;
import io.dsfm.ratis.node.tables.FrozenTables;
import io.dsfm.ratis.node.tables.LiveRows;
import io.dsfm.ratis.node.upgrade.version.OutputParts;
import io.dsfm.ratis.node.upgrade.version.OutputText;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.replay.Fork;
import io.dsfm.ratis.replay.ReplayedInput;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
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
    private final Fork fork = new Fork(this::printError);

    /** The fixed build replaces the group's versions up to this one. */
    private int replacedVersion;

    private int groupVersion;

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
        } else if (isInRange()) {
            advance();
        }
    }

    /** Brings the fork to the replica's version and time. */
    private void advance() {
        if (fork.build() == null) {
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
        if (Arrays.equals(actual, other) || comparable(actual).equals(comparable(other))) {
            return;
        }
        differentOutputs++;
        ObjectNode event = cause.get();
        String sides = side(event, "actual", actual, replay.build()) + side(event, "fixed", other, fork.build());
        print(event, () -> heading(event) + sides);
    }

    /** A service numbers its timers, so one extra timer would make every later call that sets one differ. */
    private Given comparable(byte @Nullable [] output) {
        Given given = parts(output);
        var timers =
                given.timers().stream().map(timer -> new TimerChange(0, timer.isScheduled(), timer.deadlineNanos()));
        return rows.format() == null ? given : new Given(given.reply(), given.events(), timers.toList());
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
        rows.addTimerTables();
        others.addTimerTables();
        var tables = new TreeMap<>(others.tables);
        tables.putAll(rows.tables);
        tables.values().removeIf(table -> table.getRowType().equals("dsfm.IndexEntry"));
        tables.forEach((name, table) -> {
            if (name.startsWith(FrozenTables.TIMER_PREFIX)) {
                compareTimers(table);
                return;
            }
            forEachChanged(name, rows, others, (key, row) -> printRow(table, key, row, others.get(name, key)));
            others.forEach(name, (key, row) -> {
                if (rows.get(name, key) == null) {
                    printRow(table, key, null, row);
                }
            });
        });
        return "different outputs=" + differentOutputs + ", different rows=" + differentRows;
    }

    /** Matches pending timers by their messages, since their ids may have shifted. */
    private void compareTimers(TableInfo table) {
        String name = table.getName();
        Map<ByteBuffer, Integer> surplus = new HashMap<>();
        forEachChanged(
                name, rows, fork.rows(), (id, message) -> surplus.merge(ByteBuffer.wrap(message), 1, Integer::sum));
        forEachChanged(name, fork.rows(), rows, (id, message) -> {
            if (surplus.merge(ByteBuffer.wrap(message), -1, Integer::sum) < 0) {
                printRow(table, id, null, message);
            }
        });
        forEachChanged(name, rows, fork.rows(), (id, message) -> {
            if (surplus.merge(ByteBuffer.wrap(message), -1, Integer::sum) >= 0) {
                printRow(table, id, message, null);
            }
        });
    }

    private static void forEachChanged(String table, LiveRows side, LiveRows other, BiConsumer<byte[], byte[]> reader) {
        side.forEach(table, (key, row) -> {
            if (!Arrays.equals(row, other.get(table, key))) {
                reader.accept(key, row);
            }
        });
    }

    private void printRow(TableInfo table, byte[] key, byte @Nullable [] actual, byte @Nullable [] other) {
        differentRows++;
        String name = table.getName();
        String shown = rows.format().key(table.getKeyType(), key);
        RowChange change = new RowChange(rows.json(name, actual), fork.rows().json(name, other));
        ObjectNode row = object("row").put("table", name).putRawValue("key", new RawValue(shown));
        print(change.addTo(row, "actual", "fixed"), () -> name + " " + shown + "  (actual -> fixed)" + change.text());
    }
}
