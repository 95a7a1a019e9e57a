package io.dsfm.system;

import static io.dsfm.system.BankCluster.MACHINES;
import static io.dsfm.system.BankCluster.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.Bank;
import com.example.bank.BankProto.Entry;
import com.example.bank.NextBank;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.TableView;
import io.dsfm.ratis.harness.fault.Partition;
import io.dsfm.ratis.harness.fault.ShuffledCycle;
import io.dsfm.system.BankAudit.Books;
import io.dsfm.system.BankAudit.Pair;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a bank on three shards of three nodes, and audits it during every fault, while payments continue. A fault lasts for a number of
 * payments, not for a time.
 */
@Timeout(value = 1, unit = TimeUnit.HOURS) // for many rounds; each wait has its own limit
final class ShardedBankIT {

    private static final long SEED = Long.getLong("dsfm.seed", 1);
    /** Each round has every {@link Fault} once. */
    private static final int ROUNDS = Integer.getInteger("dsfm.rounds", 1);

    private static final int PAYMENTS_PER_FAULT = 30;
    /** Enough for a caller of the API ports to use each of them. */
    private static final int PAYMENTS_AFTER_HEALING = 9;

    private enum Fault {
        /** A partition of the machines holds bytes back. */
        SILENT_PARTITION,
        /** A partition of the machines ends their connections. */
        CLOSED_PARTITION,
        /** A shard executes calls, but its replies are held back until a sender's leader has been killed. */
        LOST_REPLIES
    }

    private final Random random = new Random(SEED);
    private final ShuffledCycle<Partition.Shape> shapes = new ShuffledCycle<>(Partition.shapes(MACHINES), random);
    private final List<BankCaller> clients = new ArrayList<>();
    private final List<BankCaller> callers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<Void>> loads = new ArrayList<>();

    private BankCluster cluster;
    /** The last audit that has read every shard. */
    private BankAudit audited;

    @Test
    void keepsItsTotalThroughPartitionsKillsAnOutageAndADeploy(@TempDir Path directory) throws Exception {
        Path jar = ServiceJar.write(Bank.class, directory.resolve("bank-1.jar"));
        ServiceJar.write(NextBank.class, directory.resolve("bank-2.jar"));
        try (BankCluster created = new BankCluster(new Workspace(directory), jar)) {
            cluster = created;
            start();
            ShuffledCycle<Fault> faults = new ShuffledCycle<>(List.of(Fault.values()), random);
            for (int i = 0; i < ROUNDS * Fault.values().length; i++) {
                inject(faults.draw());
            }
            outlastRetention();
            deployWithPendingCalls();
            settle();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("repeat with -Ddsfm.seed=" + SEED + " -Ddsfm.rounds=" + ROUNDS + ": " + e, e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void start() throws Exception {
        for (String machine : MACHINES) {
            cluster.start(machine);
        }
        cluster.awaitReady();
        for (String shard : SHARDS) {
            cluster.await(
                    shard + " has its preferred leader",
                    () -> cluster.leads(shard, BankCluster.preferredLeader(shard)));
            BankCaller.ByClient client = new BankCaller.ByClient(cluster, shard, random.nextLong());
            for (long account : BankAudit.accountsOf(shard)) {
                cluster.await("account " + account + " is open", () -> client.tryOpen(account));
            }
            clients.add(client);
            callers.addAll(List.of(client, new BankCaller.ByApiPort(cluster, shard, random.nextLong())));
        }
        audited = new BankAudit(read(SHARDS));
        callers.forEach(caller -> loads.add(threads.submit(caller)));
        heal();
    }

    private void inject(Fault fault) throws Exception {
        if (fault == Fault.LOST_REPLIES) {
            int receiver = random.nextInt(SHARDS.size());
            String sender = SHARDS.get((receiver + 1) % SHARDS.size());
            report("losing the replies of " + SHARDS.get(receiver));
            cluster.network().mute(port -> port.shard().equals(SHARDS.get(receiver)) && !port.isRaft());
            awaitPayments(clients, PAYMENTS_AFTER_HEALING);
            audit();
            killLeaderAndRestart(sender, clients);
        } else {
            Partition partition = Partition.of(shapes.draw(), MACHINES, random);
            report(fault + " " + partition.description());
            cluster.network().partition(partition, fault == Fault.CLOSED_PARTITION);
            awaitPayments(clients, PAYMENTS_PER_FAULT);
        }
        audit();
        heal();
    }

    private void killLeaderAndRestart(String shard, List<BankCaller> continuing) throws Exception {
        String machine = cluster.awaitLeader(shard);
        report("killing " + machine + ", which leads " + shard);
        cluster.kill(machine);
        awaitPayments(continuing, PAYMENTS_PER_FAULT);
        cluster.start(machine);
    }

    /** One shard has no quorum, until the others have nothing left of its pending calls but their rows. */
    private void outlastRetention() throws Exception {
        String down = SHARDS.get(random.nextInt(SHARDS.size()));
        List<String> up = SHARDS.stream().filter(shard -> !shard.equals(down)).toList();
        List<BankCaller> continuing =
                clients.stream().filter(client -> up.contains(client.shard)).toList();
        RetentionProbe ofDown = new RetentionProbe(cluster, down);
        report("taking down " + down);
        cluster.network().block(port -> port.shard().equals(down));
        cluster.await(
                down + " has no leader", () -> MACHINES.stream().noneMatch(machine -> cluster.leads(down, machine)));
        Predicate<BankAudit> hasBacklogs =
                audit -> up.stream().allMatch(shard -> audit.pair(shard, down).pending() > 0);
        awaitAudit("calls wait for " + down, up, hasBacklogs);

        List<RetentionProbe> probes =
                List.of(new RetentionProbe(cluster, up.get(0)), new RetentionProbe(cluster, up.get(1)));
        for (String shard : up) {
            cluster.snapshot(shard);
        }
        killLeaderAndRestart(up.get(0), continuing);
        for (RetentionProbe probe : probes) {
            probe.awaitExpiry();
        }
        BankAudit during = audit(up);
        assertThat(during).matches(hasBacklogs);
        assertThat(during.centsInFlight()).isPositive();
        int sent = during.pair(up.get(0), up.get(1)).sent().size();
        awaitAudit(
                "the other shards settle their calls",
                up,
                audit -> audit.pair(up.get(0), up.get(1)).replies().size() > sent);

        heal();
        ofDown.awaitExpiry();
        audit();
    }

    /** The shards are partitioned from each other, so version 2 must finish what version 1 has sent. */
    private void deployWithPendingCalls() throws Exception {
        report("partitioning the shards from each other");
        cluster.network().block(port -> !port.isRaft());
        BankAudit atCut = audit();
        awaitPayments(clients, PAYMENTS_PER_FAULT);
        BankAudit before = awaitAudit(
                "every pair has a new call",
                SHARDS,
                audit -> audit.pairs().stream()
                        .allMatch(pair ->
                                pair.sent().size() > atCut.sameAs(pair).sent().size()));

        cluster.dsfm("deploy", "bank-2.jar", "--no-shadow", "--activate");

        assertThat(audit().centsInFlight()).isPositive();
        heal();
        for (Pair pair : before.pairs()) {
            int lastSent = pair.sent().size() - 1;
            BankAudit after = awaitAudit(
                    pair.name() + " is settled",
                    SHARDS,
                    audit -> audit.sameAs(pair).replies().size() > lastSent);
            Entry reply = after.sameAs(pair).replies().get(lastSent);
            assertThat(reply.getVersion())
                    .as("the version that settled %s", pair.name())
                    .isEqualTo(2);
        }
    }

    private void settle() throws Exception {
        callers.forEach(BankCaller::stop);
        cluster.await("the callers have stopped", () -> loads.stream().allMatch(Future::isDone));
        requireNoFailedCaller();
        awaitAudit("no call is pending", SHARDS, audit -> audit.pairs().stream().allMatch(pair -> pair.pending() == 0));
        BankAudit last = audit();
        last.requireSettled(
                callers.stream().flatMap(caller -> caller.accepted.stream()).toList());
        for (Pair pair : last.pairs()) {
            report(pair.name() + ": credits=" + pair.credited().size() + ", refunds="
                    + pair.refunds().size());
            assertThat(pair.refunds()).as("refunds of %s", pair.name()).isNotEmpty();
        }
    }

    private void heal() throws Exception {
        report("healing");
        cluster.network().heal();
        cluster.awaitReady();
        awaitPayments(callers, PAYMENTS_AFTER_HEALING);
    }

    private void awaitPayments(List<BankCaller> some, int payments) throws Exception {
        some.forEach(caller -> caller.aimFor(payments));
        for (BankCaller caller : some) {
            cluster.await(
                    caller.shard + " accepts payments " + caller.getClass().getSimpleName(), () -> {
                        requireNoFailedCaller();
                        return caller.hasReachedGoal();
                    });
        }
    }

    private void requireNoFailedCaller() throws Exception {
        for (Future<Void> load : loads) {
            if (load.isDone()) {
                load.get();
            }
        }
    }

    private BankAudit awaitAudit(String what, List<String> shards, Predicate<BankAudit> condition) throws Exception {
        BankAudit[] last = new BankAudit[1];
        cluster.await(what, () -> {
            last[0] = audit(shards);
            return condition.test(last[0]);
        });
        return last[0];
    }

    private BankAudit audit() throws Exception {
        return audit(SHARDS);
    }

    /** Reads these shards, and takes the books of the others from the last complete audit. */
    private BankAudit audit(List<String> shards) throws Exception {
        Map<String, Books> books = new HashMap<>(audited.books());
        books.putAll(read(shards));
        BankAudit audit = new BankAudit(books);
        audit.requireTotalAndOrder();
        if (shards.equals(SHARDS)) {
            audit.requireAfter(audited);
            audited = audit;
        }
        report("the total is right: centsInFlight=" + audit.centsInFlight());
        return audit;
    }

    private Map<String, Books> read(List<String> shards) throws Exception {
        Map<String, Books> books = new HashMap<>();
        for (String shard : shards) {
            cluster.await(shard + " shows its tables", () -> {
                try (GroupClient client =
                                GroupClient.connect(cluster.clientOptions(shard).build());
                        TableView view = TableView.open(client)) {
                    books.put(shard, Books.read(view));
                    return true;
                } catch (GroupClientException e) {
                    return false;
                }
            });
        }
        return books;
    }

    private static void report(String step) {
        System.out.println(Instant.now() + " bank: " + step);
    }
}
