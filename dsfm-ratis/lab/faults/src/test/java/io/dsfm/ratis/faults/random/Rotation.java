package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.faults.Journal;
import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.ratis.faults.random.Violation.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Requires each healthy node to lead, to serve an input and to fire a timer. Damage that a follower survives shows only then. */
record Rotation(
        Plan plan,
        Hosts hosts,
        Nemesis nemesis,
        Clients clients,
        Administration administration,
        Liveness liveness,
        Application application,
        Results results,
        Consumer<Violation> report) {

    private static final Duration RETRY = Duration.ofMillis(200);

    /** With timers, each node hands over while they are due, and then leads again. */
    boolean run() {
        List<String> nodes = new ArrayList<>(liveness.healthy());
        Collections.rotate(nodes, -1 - nodes.indexOf(hosts.leader().orElse("")));
        boolean hasTimers = plan.has(Trait.TIMERS);
        List<String> turns = Collections.nCopies(hasTimers ? 2 : 1, nodes).stream()
                .flatMap(List::stream)
                .toList();
        for (int turn = 0; turn < turns.size(); turn++) {
            if (hasTimers && turn < nodes.size()) {
                setTimers(Call.TIMER_DELAYS);
            }
            String node = turns.get(turn);
            if (!leads(node) || !liveness.serves(Check.ROTATION, 1, 0) || !firesTimer(node)) {
                return false;
            }
            if (turn < nodes.size() && !servesWithBareMajority(nodes, turn)) {
                return false;
            }
        }
        return true;
    }

    /** Each node must also count towards a quorum. The leader's majority includes its successor. */
    private boolean servesWithBareMajority(List<String> nodes, int leader) {
        if (!plan.bugs().isEmpty()
                || nodes.size() < plan.voters()
                || !nemesis.afflicted().isEmpty()) {
            return true;
        }
        List<String> fromLeader = new ArrayList<>(nodes);
        Collections.rotate(fromLeader, -leader);
        nemesis.cutOff(fromLeader.subList(nodes.size() / 2 + 1, nodes.size()));
        boolean serves = liveness.serves(Check.ROTATION, 1, 0);
        nemesis.healAllBut(0);
        return serves;
    }

    private boolean leads(String node) {
        AtomicReference<String> refusal = new AtomicReference<>("");
        boolean leads = Patience.await(Patience.BOUND, liveness.watchBacklog(), () -> {
            if (hosts.leaders().equals(List.of(node))) {
                return true;
            }
            refusal.set(administration.transferTo(node));
            Threads.pause(refusal.get().isEmpty() ? Duration.ZERO : RETRY);
            return false;
        });
        if (!leads) {
            report.accept(new Violation(Check.ROTATION, node + " cannot lead: " + refusal + liveness.describe()));
        }
        return leads;
    }

    private boolean firesTimer(String node) {
        CompletableFuture<Result> set = setTimers(1);
        Optional<Long> number = set.isDone() && !set.isCompletedExceptionally()
                ? application.replyOf(set.join().reply()).map(Journal.Reply::number)
                : Optional.empty();
        // Another check reports a group that does not serve, or a failed input.
        boolean fires = number.isEmpty()
                || Patience.await(Patience.BOUND, liveness.watchBacklog(), () -> results.events.hasFired(number.get()));
        if (!fires) {
            report.accept(
                    new Violation(Check.ROTATION, "no timer fires while " + node + " leads" + liveness.describe()));
        }
        return fires;
    }

    /** Waits for the last input's result, and returns it. */
    private CompletableFuture<Result> setTimers(int count) {
        GroupClient client = clients.newClient();
        CompletableFuture<Result> last = Stream.generate(() -> clients.write(client, Call.SETS_TIMER))
                .limit(count)
                .toList()
                .get(count - 1);
        Threads.await(Patience.BOUND, last);
        clients.dismiss(client);
        return last;
    }
}
