package io.dsfm.ratis.cli.data;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.common.ConfigOverrides;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.cli.common.StandardOutput;
import io.dsfm.ratis.core.ExecutionException;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.Replica;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.impact.OriginalIds;
import io.dsfm.ratis.stored.replay.HistoryReplay;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.ratis.stored.replay.StoredHistory;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The base of the commands that watch a replay of stored data. */
abstract class PastCommand extends DsfmCommand implements MachineCall.Listener {
    @Mixin
    SourceOptions source;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Use the jars of this node configuration.")
    private @Nullable Path configFile;

    @Mixin
    private ConfigOverrides overrides;

    @Option(names = "--from", paramLabel = "SEQUENCE|TIME", description = "The first input (default: the oldest).")
    private @Nullable RestorePoint from;

    @Option(names = "--until", paramLabel = "SEQUENCE|TIME", description = "The last input (default: the newest).")
    private RestorePoint until = RestorePoint.END;

    @Option(names = "--json", description = "Print one JSON object per line.")
    boolean json;

    /** UTF-8 in every locale, so that no text is lost. */
    final PrintWriter lines = new PrintWriter(StandardOutput.bytes(), false, StandardCharsets.UTF_8);

    HistoryReplay replay;
    Replica replica;
    LiveRows rows;

    /** The replay starts at the newest snapshot at or before this point, or at the oldest one if it is null. */
    private @Nullable RestorePoint snapshotBound;

    private boolean isReplayed;

    /** Checks the arguments before any state is read. */
    abstract void prepare();

    /** Called before each entry, input and migration, and at the end. */
    abstract void onState(boolean isBeforeChange);

    /** Follows {@link #onState} if a migration is next. */
    void beforeMigration() {}

    /** Whether the replay should include the activations between {@code --from} and the input before it. */
    boolean needsActivations() {
        return false;
    }

    /** Whether the command has reached what it reports on. */
    boolean hasStarted() {
        return isInRange();
    }

    /** Follows {@link #onState} if an input or a timer is next. */
    void beforeInput() {}

    abstract void onOutcome(ReplayedInput input, Outcome outcome);

    /** Prints what is left, and returns a summary. */
    abstract String finish() throws IOException;

    @Override
    public Integer call() throws Exception {
        source.applyDefaults(this, overrides.readIfGiven(configFile));
        try {
            if (!tryFromEarlierSnapshot()) {
                replayFrom(start());
            }
        } catch (IOException | UncheckedIOException | VersionException | ExecutionException e) {
            throw source.failure("history", e);
        } catch (IllegalArgumentException e) {
            throw usageError(String.valueOf(e.getMessage()), e);
        }
        return ExitCode.OK.code();
    }

    /**
     * A snapshot of the sequence before {@code --from} may follow an activation, so this starts from an earlier one. Returns
     * false if that fails before the range, as it does if the source has no such snapshot, or a gap after it.
     */
    private boolean tryFromEarlierSnapshot() throws Exception {
        if (!needsActivations() || from == null || from.sequence() == Long.MAX_VALUE) {
            return false;
        }
        try {
            replayFrom(from.sequence() < 2 ? null : new RestorePoint(from.sequence() - 2, Long.MAX_VALUE));
            return true;
        } catch (IOException | VersionException e) {
            if (rows != null && (isReplayed || hasStarted())) {
                throw e;
            }
            rows = null;
            return false;
        }
    }

    private void replayFrom(@Nullable RestorePoint bound) throws Exception {
        snapshotBound = bound;
        RestorePoint start = start();
        ByteProgress progress = new ByteProgress(err(), "read", System::nanoTime);
        try (StoredHistory history = new StoredHistory(source.name, bound, until);
                HistoryReplay opened = source.replay(history)) {
            replay = opened;
            replica = opened.replica;
            prepare();
            replica.calls(this);
            Runnable onEntry = () -> {
                progress.show(() -> "replayed to " + replay.position());
                if (rows == null) {
                    printError("replaying " + source.name + " from sequence " + (replica.sequence() + 1));
                    if (needsActivations() && replica.sequence() > 0 && isJustBeforeFrom()) {
                        printError("note: the history starts at --from, so a migration just before it is not compared");
                    }
                }
                onEnter(MachineCall.Kind.CALL);
                lines.flush();
            };
            replay.run(start == null ? until : start, until, "--until", onEntry, this::onOutcome);
            isReplayed = true;
            replay.warn(until, err());
            if (!hasStarted()) {
                throw new IOException("--from is after the last input, or after --until: " + replay.position());
            }
            String summary = finish();
            lines.flush();
            printError(summary + ", through " + replay.position());
        }
    }

    /** Returns the point just before {@code --from}, or null. */
    private @Nullable RestorePoint start() {
        return from == null ? null : new RestorePoint(before(from.sequence()), before(from.timestampNanos()));
    }

    /** Replays the same range once more, from its start. */
    final OriginalIds readOriginalIds() throws Exception {
        RestorePoint start = start();
        try (StoredHistory history = new StoredHistory(source.name, snapshotBound, until);
                HistoryReplay second = source.replay(history)) {
            return OriginalIds.read(second, start == null ? until : start, until);
        }
    }

    private static long before(long bound) {
        return bound == Long.MAX_VALUE ? bound : bound - 1;
    }

    final boolean isInRange() {
        return from == null
                || replica.sequence() >= from.sequence()
                || replica.timestampNanos() >= from.timestampNanos();
    }

    /** Whether {@code --from} is a sequence, and that of the next input. */
    final boolean isJustBeforeFrom() {
        return from != null && replica.sequence() + 1 == from.sequence();
    }

    @Override
    public final void onEnter(MachineCall.Kind kind) {
        rows = LiveRows.of(rows, replica.machine(), replay.build());
        rows.beforeTimer();
        onState(kind != MachineCall.Kind.CALL);
        if (kind == MachineCall.Kind.INPUT || kind == MachineCall.Kind.TIMER) {
            beforeInput();
        } else if (kind == MachineCall.Kind.MIGRATION) {
            beforeMigration();
        }
    }

    static ObjectNode object(String kind) {
        return JsonNodeFactory.instance.objectNode().put("kind", kind);
    }

    /** Describes something that happened at the replica's current input. */
    final ObjectNode event(String kind, String caller, String call) {
        return object(kind)
                .put("sequence", replica.sequence())
                .put("time", Instant.EPOCH.plusNanos(replica.timestampNanos()).toString())
                .put("version", replica.version())
                .put("caller", caller)
                .put("call", call);
    }

    final ObjectNode event(ReplayedInput input) {
        if (input.isTimer()) {
            return event("timer", "", rows.timer(input.number()));
        }
        TextFormat format = replay.build().textFormat();
        ObjectNode event = event("call", input.caller(), OutputText.input(ByteBuffer.wrap(input.bytes()), format));
        new OutputJson(format).putRequest(event.put("clientId", Long.toString(input.clientId())), input.bytes());
        return event;
    }

    static String heading(ObjectNode event) {
        String caller = event.get("caller").asText();
        String anonymous =
                event.has("clientId") ? "client " + event.get("clientId").asText() : "-";
        return event.get("sequence") + "  " + event.get("time").asText() + "  "
                + (caller.isEmpty() ? anonymous : caller) + "  "
                + event.get("call").asText();
    }

    final void print(ObjectNode object, Supplier<String> text) {
        lines.println(json ? object : text.get());
    }
}
