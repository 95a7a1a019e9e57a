package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.JvmDefaults;
import io.dsfm.check.observed.Observations;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Project;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.application.version.OutputParts;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.history.StoredLog;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.CallSource;
import io.dsfm.statemachine.internal.CheckPlan;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A log and what its clients saw, written by hand. Time advances by 10 for each call, which lasts for 5. */
final class RecordedRun {

    private static final int CLIENTS = 2;

    final List<Call> calls = new ArrayList<>();
    final List<Observations.InstanceState> instances = new ArrayList<>();
    final List<Observations.Problem> problems = new ArrayList<>();
    /** The defaults of the nodes. Only for the {@link #usual} run. */
    List<JvmDefaults> defaults = List.of();

    /** Replaces the variant that the invariants would read, unless it is null. */
    @Nullable
    StateMachineProvider planned;

    /** Adds to the kit of a run without a FaultCheck. */
    UnaryOperator<StateMachineTestKit> kit = UnaryOperator.identity();

    private final List<InputBatch> entries = new ArrayList<>();
    /** A correct replica, which stands for the group. */
    private final Replica group = new Replica(new Sums.Sum(), 1 << 10);

    private final long[] sessionIds = new long[CLIENTS];
    private final long[] requestNumbers = new long[CLIENTS];
    private long nowNanos;

    RecordedRun() {
        for (int client = 0; client < CLIENTS; client++) {
            sessionIds[client] =
                    append(new Input.OpenSession(client + 1L, 1), new byte[0]).sessionId();
        }
    }

    /** Returns a run that adds 1 to 20 in turn, with a query after each. */
    static RecordedRun usual() {
        RecordedRun run = new RecordedRun();
        for (int added = 1; added <= 20; added++) {
            run.add(added % CLIENTS, added);
            run.query(added * (added + 1L) / 2);
        }
        run.instances.add(new Observations.InstanceState("a on n1", run.group.sequence(), run.group.resultDigest()));
        return run;
    }

    private Outcome append(Input input, byte[] payload) {
        InputBatch entry = InputBatch.of(1, entries.size() + 1L, 1, List.of(input), payload);
        entries.add(entry);
        List<Outcome> outcomes = new ArrayList<>();
        group.execute(entry, outcomes::add);
        return outcomes.get(0);
    }

    /** Puts an input into the log without a client's knowledge, and returns what would acknowledge it. */
    Call.Acknowledged log(int client, long added) {
        return log(client, Sums.bytes(added));
    }

    Call.Acknowledged log(int client, byte[] input) {
        long number = ++requestNumbers[client];
        Input submit = new Input.Submit(
                client + 1L,
                sessionIds[client],
                number,
                0,
                false,
                0,
                input.length,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                null,
                "");
        Response response = Objects.requireNonNull(append(submit, input).response());
        return new Call.Acknowledged(
                number, response.sequence(), OutputParts.read(response.output()).reply(), List.of());
    }

    /** Fires the timers that are due. The group's own machine sets none, so this changes only the log. */
    void fireTimers() {
        entries.add(InputBatch.of(1, entries.size() + 1L, 2, List.of(new Input.FireTimers(1)), new byte[0]));
    }

    void add(int client, long added) {
        sent(client, added, log(client, added));
    }

    /** Records an input without putting it into the log. */
    void sent(int client, long added, Call.Ending ending) {
        record(client, new CallSource.Call(Sums.bytes(added), false, 1, ""), ending);
    }

    void query(long answer) {
        record(0, new CallSource.Call(new byte[0], true, 1, ""), new Call.Answered(Sums.bytes(answer)));
    }

    private void record(int client, CallSource.Call request, Call.Ending ending) {
        nowNanos += 10;
        calls.add(new Call(calls.size() + 1, client, client + 1L, request, nowNanos, nowNanos + 5, ending));
    }

    /** Makes the latest call overlap all later ones. */
    void endsLast() {
        Call call = calls.remove(calls.size() - 1);
        calls.add(new Call(
                call.number(),
                call.client(),
                call.clientId(),
                call.request(),
                call.startNanos(),
                1_000_000,
                call.ending()));
    }

    Verdict judge(String application) throws Exception {
        return judge(application, "", Duration.ofMinutes(1));
    }

    Verdict judge(String application, String checkClass, Duration callTimeout) throws Exception {
        Path classes = Path.of(
                Sums.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        ClassLoader own = Thread.currentThread().getContextClassLoader();
        try {
            Application loaded = Application.load(
                    new Project(List.of(classes), List.of()), application, List.of(), checkClass, null);
            if (checkClass.isEmpty()) { // SmallSum is found automatically
                CheckPlan plain = kit.apply(StateMachineTestKit.of(Objects.requireNonNullElse(
                                planned, Variants.unwrap(loaded.current().first()))))
                        .plan();
                loaded = new Application(loaded.current(), null, plain, "");
            }
            Observations observed = new Observations(
                    List.of("one", "two"), calls, List.of(), problems, instances, List.of(), defaults, null);
            // A child JVM cannot receive this object, so it records the usual run again.
            Logs.Log log = defaults.isEmpty() ? Log::new : () -> usual().new Log();
            return new Judge(loaded, observed, log, line -> {}, callTimeout).decide();
        } finally {
            Thread.currentThread().setContextClassLoader(own);
        }
    }

    private final class Log implements History {

        @Override
        public SnapshotFile.Identity identity() {
            return new SnapshotFile.Identity("group", "sum", 1);
        }

        @Override
        public Path directory() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean hasSnapshot() {
            return false;
        }

        @Override
        public long snapshotBytes() {
            return 0;
        }

        @Override
        public void readSnapshot(SnapshotFile.Reader state) {}

        @Override
        public void readEntries(StoredLog.BatchReader reader) {
            Iterator<InputBatch> left = entries.iterator();
            boolean wantsMore = true;
            while (wantsMore && left.hasNext()) {
                wantsMore = reader.onBatch(left.next());
            }
        }

        @Override
        public boolean isCommitted(InputBatch entry, long sequence) {
            return true;
        }

        @Override
        public boolean reaches(long timestampNanos) {
            return false;
        }

        @Override
        public void close() {}
    }
}
