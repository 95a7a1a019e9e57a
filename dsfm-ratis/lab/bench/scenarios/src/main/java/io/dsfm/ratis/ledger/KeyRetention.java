package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.config.Idempotency;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.replica.FrozenReplica;
import io.dsfm.ratis.core.base.replica.LocalSnapshot;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.scenario.ScenarioCommand;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.service.Services;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Executes keyed transfers on one replica in accelerated log time, restores both kinds of snapshot, and retries old keys. */
@Command(name = "keys", description = "Measures the cost of retaining idempotency keys.")
final class KeyRetention extends ScenarioCommand {

    /** Stands for the input that opens the accounts. The keys of transfers count from 0. */
    private static final long OPENING_KEY = -1;
    /** The sequence of the transfer with key 0, which follows the opening. */
    private static final long FIRST_TRANSFER_SEQUENCE = 2;

    private static final int RETRIES = 10_000;
    /** The transfers between the two local snapshots. */
    private static final int CHANGES = 1_000;

    @Option(names = "--rate", defaultValue = "1000", description = "Transfers per second of log time.")
    int perSecond;

    @Option(names = "--minutes", defaultValue = "1500", description = "Minutes of log time.")
    int minutes;

    @Option(names = "--min-retention", defaultValue = "1440", description = "In minutes.")
    int retentionMinutes;

    private final List<byte[]> transfers =
            List.of(Requests.TABLES.transfer(1, 2, 500), Requests.TABLES.transfer(2, 1, 500));
    private Recorder recorder;
    private long number;
    private long nowNanos;

    @Override
    protected void run(Recorder recorder) throws Exception {
        this.recorder = recorder;
        long count = 60L * minutes * perSecond + CHANGES;
        long nanos = Duration.ofMinutes(retentionMinutes).toNanos();
        var limits = new KeyLimits(nanos, nanos, Long.MAX_VALUE, Idempotency.DEFAULT.softMaxBytes(), KeyFormat.COMPACT);
        var identity = new SnapshotFile.Identity("bench", "ledger", 1);
        Path file = scratchDirectory().resolve("snapshot");
        RaftDirectory group = new RaftDirectory(scratchDirectory());
        LocalSnapshotStore local = new LocalSnapshotStore(group, identity);
        try (Replica replica = replica()) {
            List<Input> first = List.of(new Input.ChangeKeyLimits(limits), new Input.OpenSession(1, 1));
            replica.execute(InputBatch.of(1, 1, 0, first, new byte[0]), outcome -> {});
            submit(replica, OPENING_KEY, OutcomeKind.EXECUTED);
            long tenthOfAll = (count - CHANGES) / 10;
            for (int tenth = 0; tenth < 10; tenth++) {
                transfer(replica, tenth * tenthOfAll, (tenth + 1) * tenthOfAll);
            }
            takeLocal(replica, local);
            transfer(replica, count - CHANGES, count);
            takeLocal(replica, local);
            long start = System.nanoTime();
            FrozenReplica frozen = Objects.requireNonNull(FrozenReplica.of(replica, Integer.MAX_VALUE));
            report(replica, "snapshot pause", start);
            SnapshotFile.write(file, identity, frozen::writeSnapshot);
            frozen.release();
            report(replica, "snapshot of " + Files.size(file) + " bytes", start);
        }
        long lastNumber = number;
        try (Replica replica = replica()) {
            long start = System.nanoTime();
            SnapshotFile.read(file, identity, (version, in) -> replica.restoreSnapshot(in));
            report(replica, "restore", start);
            retry(replica, count);
        }
        number = lastNumber;
        try (Replica replica = replica()) {
            long start = System.nanoTime();
            LocalSnapshotDirectory kept = Objects.requireNonNull(local.current());
            kept.read((version, in) -> LocalSnapshot.restore(
                    replica, version, new DataInputStream(in), kept, StateMachine::restoreSnapshot));
            report(replica, "restore of the local snapshot", start);
            retry(replica, count);
        }
    }

    private void transfer(Replica replica, long firstKey, long endKey) throws IOException {
        long start = System.nanoTime();
        for (long key = firstKey; key < endKey; key++) {
            nowNanos += 1_000_000_000L / perSecond;
            submit(replica, key, OutcomeKind.EXECUTED);
        }
        report(replica, (endKey - firstKey) + " transfers", start);
    }

    private void takeLocal(Replica replica, LocalSnapshotStore store) throws IOException {
        WriteControl control = new WriteControl(true);
        long start = System.nanoTime();
        try (LocalSnapshot frozen = Objects.requireNonNull(LocalSnapshot.tryFreeze(replica, Integer.MAX_VALUE))) {
            out().printf("local snapshot pause: %,.1f ms%n", (System.nanoTime() - start) / 1e6);
            LocalSnapshotDirectory next = store.create(new EntryId(1, replica.lastIndex()), control, true);
            next.write(1, out -> {
                frozen.writeTo(new DataOutputStream(out), next);
                replica.machine().writeSnapshot(out);
            });
            store.tryPublish(next, frozen.unpin());
        }
        report(replica, "local snapshot of " + control.bytes() + " new bytes", start);
    }

    private void retry(Replica replica, long count) throws IOException {
        long retained = Math.min(count, 60L * retentionMinutes * perSecond);
        long start = System.nanoTime();
        for (int i = 0; i < RETRIES; i++) {
            submit(replica, count - retained + retained * i / RETRIES, OutcomeKind.KEY_REPEATED);
        }
        report(replica, RETRIES + " retries of all ages", start);
    }

    private static Replica replica() {
        var machine = Services.variant(TableLedger.class, "heap").create();
        return new Replica(machine, Versions.ANY, Versions.NONE, 1 << 20, KeyFile.named(scratchDirectory()));
    }

    /** Executes one entry speculatively, as a node does. */
    private void submit(Replica replica, long key, OutcomeKind expected) {
        byte[] bytes = key == OPENING_KEY ? Requests.TABLES.open() : transfers.get((int) (key % 2));
        number++;
        Input input = new Input.Submit(
                1,
                1,
                number,
                number - 1,
                false,
                0,
                bytes.length,
                ReleaseLevel.LOCAL,
                Owner.NONE,
                new RequestKey(0, key),
                "");
        replica.forgetBefore(replica.lastIndex());
        replica.mark();
        replica.execute(InputBatch.of(1, replica.lastIndex() + 1, nowNanos, List.of(input), bytes), outcome -> {
            if (outcome.kind() != expected
                    || Objects.requireNonNull(outcome.response()).sequence() != FIRST_TRANSFER_SEQUENCE + key) {
                throw new IllegalStateException("wrong outcome: key=" + key + ", " + outcome);
            }
        });
    }

    private void report(Replica replica, String step, long startNanos) throws IOException {
        double millis = (System.nanoTime() - startNanos) / 1e6;
        System.gc();
        long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
        var keys = replica.keyUsage();
        Figures figures = new Figures()
                .add("millis", millis)
                .add("keys", keys.keys())
                .add("keyBytes", keys.bytes())
                .add("heapMebibytes", heap);
        recorder.record("keys", step, figures);
    }
}
