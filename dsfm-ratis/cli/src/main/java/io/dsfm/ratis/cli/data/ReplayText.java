package io.dsfm.ratis.cli.data;

import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.application.version.TimersAndCalls;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.replay.Difference;
import io.dsfm.ratis.stored.replay.DigestPoint;
import io.dsfm.ratis.stored.replay.ReplayEnd;
import io.dsfm.ratis.stored.replay.ReplayListener;
import io.dsfm.ratis.stored.replay.ReplayStart;
import io.dsfm.ratis.stored.replay.ReplayedInput;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Prints a replay as text. Digests and differences go to standard output and everything else to standard error, so the
 * output of two replays can be diffed.
 */
final class ReplayText implements ReplayListener {
    private static final HexFormat HEX = HexFormat.of();
    private static final String ROW = "%12s %12s  %-30s  %s%n";

    private final PrintWriter out;
    private final PrintWriter err;
    private final DataIdentity owner;
    private final TextFormat format;
    private final LongSupplier nanoClock;
    private long startNanos;
    private ByteProgress progress;
    private ReplayStart start;

    ReplayText(PrintWriter out, PrintWriter err, DataIdentity owner, TextFormat format, LongSupplier nanoClock) {
        this.out = out;
        this.err = err;
        this.owner = owner;
        this.format = format;
        this.nanoClock = nanoClock;
    }

    @Override
    public void onNote(String note) {
        err.println("note: " + note);
    }

    @Override
    public void onStart(ReplayStart started) {
        start = started;
        startNanos = nanoClock.getAsLong();
        progress = new ByteProgress(err, "read", nanoClock);
        err.println("data of node " + owner.node() + " of group " + owner.group() + ", application "
                + owner.application() + ", specification version " + owner.specificationVersion());
        String state = started.snapshot() == null
                ? "the initial state"
                : started.snapshot().file().getFileName() + " with sequence " + started.sequence() + ", digest "
                        + HEX.toHexDigits(started.digest());
        err.println(
                "starts with " + state + ", runs to index " + started.survey().lastIndex());
        if (!started.survey().torn().isEmpty()) {
            err.println(
                    "note: the log ends with " + started.survey().torn() + ": the node had not finished writing it");
        }
        out.printf(ROW, "sequence", "index", "time", "digest");
    }

    @Override
    public void onDigest(DigestPoint point) {
        out.printf(ROW, point.sequence(), point.index(), time(point.timestampNanos()), HEX.toHexDigits(point.digest()));
    }

    @Override
    public void onProgress(long index, long sequence) {
        progress.show(() -> {
            long percent =
                    100 * (index - start.index()) / Math.max(1, start.survey().lastIndex() - start.index());
            long rate = perSecond(sequence - start.sequence(), nanoClock.getAsLong() - startNanos);
            return "at sequence " + sequence + ", index " + index + ": " + percent + "%, " + rate + " inputs/s";
        });
    }

    @Override
    public void onEnd(ReplayEnd end) {
        end.difference().ifPresent(this::show);
        out.flush();
        if (end.executed() == 0 && end.difference().isEmpty()) {
            err.println(
                    "nothing was executed: this part of the log has no inputs; use --from first to start at the oldest retained state");
            return;
        }
        long nanos = nanoClock.getAsLong() - startNanos;
        long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
        err.println(end.executed() + " inputs executed in " + millis + " ms (" + perSecond(end.executed(), nanos)
                + " inputs/s); checked against the released results at " + end.checkpoints() + " checkpoints");
        long settled = end.settledSequence();
        long open = end.last().sequence() - settled;
        if (open == 0) {
            err.println("all of them are known to be committed");
        } else {
            err.println("known to be committed: up to sequence " + settled + "; the " + open
                    + " after it are in this node's log, but may not be committed");
        }
    }

    private void show(Difference difference) {
        if (difference instanceof Difference.FromReleased released) {
            out.println("DIFFERENCE between variant " + released.variant() + " and the released results: outputs of"
                    + " inputs " + (released.agreedSequence() + 1) + " to " + released.sequence() + ", digest "
                    + HEX.toHexDigits(released.digest()) + " instead of " + HEX.toHexDigits(released.releasedDigest()));
            out.println("  to find the input, use --compare with a correct variant and --from "
                    + (released.agreedSequence() + 1));
            return;
        }
        if (difference instanceof Difference.FromAgreedState agreed) {
            out.println("DIFFERENCE between variant " + agreed.variant() + " and the group's state at sequence "
                    + agreed.sequence() + ", whose digest is " + HEX.toHexDigits(agreed.agreedDigest()));
            out.println("  to find the input, use --compare with a correct variant");
            return;
        }
        Difference.BetweenVariants between = (Difference.BetweenVariants) difference;
        out.println("DIFFERENCE at sequence " + between.sequence() + ", index " + between.index() + ": "
                + switch (between.what()) {
                    case OUTPUT -> "the outputs differ";
                    case STATE -> "the outputs match, but the states differ";
                    case FAILURE -> "a variant threw an exception";
                });
        ReplayedInput input = between.input();
        if (input.bytes() == null) {
            out.println("  input: timer " + input.number());
        } else {
            out.println("  input of client " + input.clientId() + ", request " + input.number()
                    + (input.caller().isEmpty() ? "" : ", caller " + input.caller()) + ": "
                    + HEX.formatHex(input.bytes()));
            out.println("    " + format.formatInput(ByteBuffer.wrap(input.bytes())));
        }
        show(between.first());
        show(between.second());
    }

    private void show(Difference.Side side) {
        if (side.thrown() != null) {
            out.println("  " + side.variant() + " threw " + side.thrown());
            return;
        }
        out.println("  " + side.variant() + ": state " + HEX.toHexDigits(side.digest()));
        if (side.output() == null) {
            out.println("    nothing");
            return;
        }
        Given output = OutputParts.read(side.output(), side.sentCalls());
        out.println("    reply " + HEX.formatHex(output.reply()) + "  "
                + format.formatReply(ByteBuffer.wrap(output.reply())));
        for (Event event : output.events()) {
            out.println("    event " + event.type() + " " + HEX.formatHex(event.bytes()) + "  "
                    + format.formatEvent(event.type(), ByteBuffer.wrap(event.bytes()))
                    + OutputText.audience(event.audience()));
        }
        TimersAndCalls changes = TimersAndCalls.of(output, format);
        changes.callLines().forEach(call -> out.println("    " + call));
        for (TimerChange timer : changes.timers()) {
            out.println("    timer " + timer.timerId()
                    + (timer.isScheduled() ? " at " + time(timer.deadlineNanos()) : " cancelled"));
        }
    }

    private static long perSecond(long inputs, long nanos) {
        return (long) (inputs * 1e9 / Math.max(1, nanos));
    }

    private static String time(long epochNanos) {
        return Instant.ofEpochSecond(0, epochNanos).toString();
    }
}
