package io.dsfm.ratis.cli.load;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.ShutdownHook;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Release;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.loader.RequestEncoder;
import io.dsfm.ratis.loader.RowFile;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stream.ResultFilter;
import io.dsfm.ratis.stream.StreamResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the rows after a checkpoint through one session, and records their results in file order.
 *
 * <p>Invariants: the n-th well-formed row after the checkpoint has the n-th request number after the checkpoint's. Opening
 * the session fences an earlier process, so the result stream then shows every row that it executed.
 *
 * <p>Threading: one thread; the shutdown hook only sets {@code isStopping}.
 */
final class RowSender {
    /** A request that timed out would let later rows overtake it, so the whole load times out instead. */
    private static final SubmitOptions PATIENT =
            SubmitOptions.DEFAULT.withRelease(Release.COMMITTED).withDeadline(Duration.ofDays(3650));

    private static final long CHECKPOINT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_SECONDS = 5;
    private static final int UNSAVED_CHARS_MAX = 1 << 20;
    private static final String RESUME = "; run the same command to resume";

    /** A row with its input, or else with the reason why it has none. */
    private record Call(RowFile.Row row, byte @Nullable [] input, String problem) {}

    private record Pending(Call call, @Nullable Future<Result> result) {}

    private final RowFile rows;
    private final RequestEncoder encoder;
    private final LoadStore at;
    private final Consumer<String> progress;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private long savedNanos = System.nanoTime();
    private volatile boolean isStopping;

    RowSender(RowFile rows, RequestEncoder encoder, LoadStore at, Consumer<String> progress) {
        this.rows = rows;
        this.encoder = encoder;
        this.at = at;
        this.progress = progress;
    }

    void run(GroupOptions group, String groupId, int window) throws Exception {
        group.restartDeadline();
        var session = new ClientOptions(
                group.addresses(),
                group.group(),
                at.clientId,
                window,
                group.deadline(),
                group.tls(),
                groupId,
                group.token());
        // With no row in flight, resuming needs neither the session nor the stream.
        ShutdownHook drain = new ShutdownHook(() -> isStopping = true, DRAIN_SECONDS, isDrained -> {});
        try (GroupClient client = GroupClient.connect(session)) {
            long reported = GroupAnswers.await(client.ready(), group, "no leader opened a session");
            long lastNumber = reported == GroupClient.UNKNOWN_NUMBER ? 0 : reported;
            resume(group, session, lastNumber);
            at.format = LoadStore.FORMAT;
            at.requestNumber = lastNumber;
            at.inFlight = true;
            save();
            send(client, session);
            at.inFlight = false;
            save();
            if (isStopping) {
                progress.accept("interrupted" + RESUME);
                throw CommandException.failed("");
            }
        } catch (TimeoutException e) {
            save();
            throw new CommandException(ExitCode.UNREACHABLE, "the group gave no result within --deadline" + RESUME, e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RefusedException && pending.isEmpty()) {
                at.leaveSession();
            }
            save();
            throw new CommandException(
                    FailureReport.exitCode(e.getCause()), e.getCause().getMessage() + RESUME, e);
        } finally {
            drain.close();
        }
    }

    /** Moves past the rows that were executed. {@code lastNumber} is 0 if the group has forgotten the client id. */
    private void resume(GroupOptions group, ClientOptions session, long lastNumber) throws Exception {
        Status leader = GroupLeader.status(group);
        if (!leader.getLeaderReady()) {
            throw new CommandException(ExitCode.UNREACHABLE, "the leader has just changed" + RESUME);
        }
        var executed = leader.getInstancesList().stream().mapToLong(each -> each.getSequence());
        long endSequence = executed.reduce(leader.getReleasedSequence(), Math::max); // covers the fenced process
        boolean isSessionNew = lastNumber == 0;
        boolean hasRecordedResults = at.accepted == 0 || endSequence >= at.sequence;
        boolean hasRecordedRequests = isSessionNew || lastNumber >= at.requestNumber;
        requireHistory(hasRecordedResults && hasRecordedRequests);
        long line = 0;
        for (long i = 0; i < at.rows(); i++) {
            line = rows.next().line();
        }
        // A session that has survived tells how many rows it executed. Otherwise, only the checkpoint's flag is left.
        boolean hasRowsInDoubt = isSessionNew ? at.inFlight : lastNumber != at.requestNumber;
        if (!hasRowsInDoubt) {
            return;
        }
        var options = StreamOptions.builder(session.addresses())
                .groupId(session.groupId())
                .tls(session.tls())
                .token(session.token())
                .filter(new ResultFilter(Set.of(at.clientId), Set.of()));
        try (ResultStream stream =
                ResultStream.open(options.from(at.sequence + 1).build())) {
            for (long next = stream.nextSequence(); next <= endSequence; next = stream.nextSequence()) {
                var result = stream.take(Duration.ofMillis(GroupLeader.PAUSE_MILLIS));
                if (result != null) {
                    recover(result);
                }
                if (stream.nextSequence() > next) {
                    group.restartDeadline();
                } else if (GroupLeader.isOver(group)) {
                    throw new TimeoutException();
                }
            }
        } catch (StreamEndedException e) {
            String message =
                    "cannot resume without the result stream: %s%nThe rows through line %s are recorded, and %s more were sent with an unknown result. Check those, and load the rest from a new file."
                            .formatted(e.getMessage(), line, isSessionNew ? "possibly" : lastNumber - at.requestNumber);
            throw new CommandException(e.missing() == null ? ExitCode.FAILED : ExitCode.NOT_PERMITTED, message, e);
        }
    }

    /** Records the rows up to and including the one that this result of an earlier process belongs to. */
    private void recover(StreamResult result) throws IOException, CommandException {
        requireHistory(result.number() > at.requestNumber);

        while (at.requestNumber < result.number()) {
            Call call = next();
            requireHistory(call != null);
            at.requireSameMalformedRows(rows, call.input == null);
            if (call.input == null) {
                record(call, call.problem);
                continue;
            }
            at.requestNumber++;
            if (at.requestNumber < result.number()) {
                record(call, "not executed: the group refused or skipped the call");
            } else {
                at.sequence = result.sequence();
                record(call, encoder.rejection(result.reply()));
            }
        }
    }

    private static void requireHistory(boolean matches) throws CommandException {
        if (!matches) {
            throw new CommandException(
                    ExitCode.OTHER_HISTORY,
                    "cannot resume: the group's history does not match the checkpoint, as after a restore");
        }
    }

    private void send(GroupClient client, ClientOptions session) throws Exception {
        long numberBefore = at.requestNumber;
        for (Call call = next(); call != null && !isStopping; call = next()) {
            while (pending.size() >= window(session, numberBefore)) {
                settleOldest(session.deadline());
            }
            // A malformed row is queued too, so that rejections are recorded in file order.
            Future<Result> result = call.input == null ? null : submit(client, call.input, session.deadline());
            pending.add(new Pending(call, result));
        }
        while (!pending.isEmpty()) {
            settleOldest(session.deadline());
        }
    }

    /** Returns how many rows may be pending. The first call goes alone, so that a denial leaves no row in doubt. */
    private int window(ClientOptions session, long numberBefore) {
        boolean hasResult = at.requestNumber != numberBefore;
        return hasResult ? session.window() : 1;
    }

    /** The group may grant a smaller window than the session asked for, so this settles rows until the client has room. */
    private Future<Result> submit(GroupClient client, byte[] input, Duration deadline) throws Exception {
        Future<Result> result = client.trySubmit(input, PATIENT);
        while (result == null) {
            settleOldest(deadline);
            result = client.trySubmit(input, PATIENT);
        }
        return result;
    }

    /** Waits for the result of the oldest pending row, if it was sent, and records it. */
    private void settleOldest(Duration deadline) throws Exception {
        Pending oldest = pending.remove();
        String reason = oldest.call.problem;
        if (oldest.result != null) {
            Result result = oldest.result.get(deadline.toMillis(), TimeUnit.MILLISECONDS);
            at.requestNumber = result.requestNumber();
            at.sequence = result.sequence();
            reason = encoder.rejection(result.reply());
        }
        record(oldest.call, reason);
    }

    private @Nullable Call next() throws IOException {
        RowFile.Row row = rows.next();
        if (row == null) {
            return null;
        }
        try {
            byte[] input = encoder.encode(rows.request(row));
            return input.length <= at.maxInputBytes
                    ? new Call(row, input, "")
                    : new Call(row, null, "too large: bytes=" + input.length + ", accepted: " + at.maxInputBytes);
        } catch (IllegalArgumentException e) {
            return new Call(row, null, "malformed: " + e.getMessage());
        }
    }

    private void record(Call call, @Nullable String rejection) throws IOException {
        if (rejection == null) {
            at.accepted++;
        } else {
            boolean isFirst = at.rejected == 0;
            at.unsavedRejections.append(rows.rejected(call.row, rejection, isFirst));
            at.rejected++;
            if (isFirst) {
                progress.accept("first rejected row: line " + call.row.line() + ": " + rejection);
            }
        }
        if (System.nanoTime() - savedNanos > CHECKPOINT_NANOS || at.unsavedRejections.length() > UNSAVED_CHARS_MAX) {
            save();
        }
    }

    private void save() throws IOException {
        at.save();
        savedNanos = System.nanoTime();
        progress.accept(at.rows() + " of " + at.total + " rows, " + at.rejected + " rejected");
    }
}
