package io.dsfm.ratis.core.fault.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.DisputePolicy;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.EachResult;
import io.dsfm.ratis.core.race.FallbackRuling;
import io.dsfm.ratis.core.race.FallbackVerdict;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Three nodes with one or two instances each, whose inputs and messages interleave at random. Some inputs fail on every
 * instance and some on a few. An instance that has wrongly failed behaves at random from then on. Some inputs are timers,
 * whose output is empty either way. Nodes learn of the leader's checkpoints late.
 */
final class FallbackSimulationTest {

    private static final List<String> VOTERS = List.of("0", "1", "2");
    private static final int INPUTS = 12;
    private static final int STEPS = 3_000;

    @Test
    void aFallbackIsTheResultExactlyIfNoInstanceSucceeds() {
        for (int seed = 0; seed < 300; seed++) {
            new Run(seed).check();
        }
    }

    private static final class Run {
        private final int seed;
        private final Random random;
        private final List<Node> nodes;
        private final List<Runnable> messages = new ArrayList<>();
        /** By position: whether every instance fails. */
        private final boolean[] isPoison = new boolean[INPUTS + 1];
        /** The node whose first instance fails only on poison. */
        private final int soundNode;

        private final boolean[] isTimer = new boolean[INPUTS + 1];
        private final List<CheckpointAt> log = new ArrayList<>(List.of(CheckpointAt.NONE));

        private int leader;

        Run(int seed) {
            this.seed = seed;
            random = new Random(seed);
            soundNode = random.nextInt(3);
            nodes = IntStream.range(0, 3).mapToObj(Node::new).toList();
            for (int position = 1; position <= INPUTS; position++) {
                isPoison[position] = random.nextInt(3) == 0;
                isTimer[position] = random.nextInt(3) == 0;
            }
        }

        void check() {
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(100) == 0 || nodes.get(leader).arbiter.countedInstances() == 0) {
                    elect(nodes.get(random.nextInt(3)));
                }
                if (!messages.isEmpty() && random.nextBoolean()) {
                    messages.remove(random.nextInt(messages.size())).run();
                } else {
                    nodes.get(random.nextInt(3)).step();
                }
            }
            for (Node node : nodes) {
                for (int i = 0; i < node.isWrong.length; i++) {
                    assertThat(node.arbiter.isCounted(i)).as("seed=%d", seed).isEqualTo(!node.isWrong[i]);
                    if (!node.isWrong[i]) {
                        assertThat(node.arbiter.decidedPosition())
                                .as("seed=%d", seed)
                                .isEqualTo(INPUTS);
                    }
                }
            }
        }

        private long releasedSequence() {
            return log.get(log.size() - 1).sequence();
        }

        private void elect(Node candidate) {
            if (candidate.id == soundNode || candidate.decided.sequence() >= releasedSequence()) {
                leader = candidate.id;
            }
        }

        private final class Node implements EachResult {
            private final int id;
            private final boolean[] isWrong = new boolean[1 + random.nextInt(2)];
            private final FallbackPoll poll = new FallbackPoll();
            private final Arbiter arbiter =
                    new Arbiter(isWrong.length, 2 * INPUTS, ReleasePolicy.EARLIEST, DisputePolicy.HALT, this);

            private final long[] chains = new long[isWrong.length];
            private CheckpointAt decided = CheckpointAt.NONE;
            private int commitIndex;

            Node(int id) {
                this.id = id;
            }

            void step() {
                if (id == leader || random.nextInt(4) == 0) {
                    commitIndex = log.size() - 1;
                }
                poll.onReleased(log.get(commitIndex).sequence(), 0);
                arbiter.onChoosing(id == leader && decided.sequence() >= releasedSequence());
                int instance = random.nextInt(isWrong.length);
                int position = (int) arbiter.offeredPosition(instance) + 1;
                if (position <= INPUTS && arbiter.isCounted(instance)) {
                    boolean hasBug = (id != soundNode || instance > 0) && random.nextInt(INPUTS) == 0;
                    boolean fails = isWrong[instance] ? random.nextBoolean() : isPoison[position] || hasBug;
                    isWrong[instance] |= fails && !isPoison[position];
                    arbiter.offer(instance, execute(instance, position, fails), 0);
                }
                arbiter.tick(0, Long.MAX_VALUE);
                for (CheckpointAt next : log.subList(0, commitIndex + 1)) {
                    if (next.sequence() > decided.sequence()
                            && !arbiter.tryFollow(next, next.sequence() - decided.sequence())) {
                        break;
                    }
                }
                if (id == leader && decided.sequence() > releasedSequence() && random.nextBoolean()) {
                    log.add(decided);
                }
                poll.retain(arbiter.decidedPosition(), arbiter.highestPosition());
                poll.requests(group(), 0).forEach(request -> messages.add(() -> answer(request)));
            }

            private Outcome execute(int instance, int position, boolean fails) {
                byte[] output = isTimer[position] ? new byte[0] : new byte[] {(byte) (fails ? 1 : 0)};
                chains[instance] = Digest64.append(chains[instance], Digest64.of(output));
                OutcomeKind kind = isTimer[position] ? OutcomeKind.TIMER_FIRED : OutcomeKind.EXECUTED;
                Response response = new Response(position, position, position, 0, 0, Digest64.of(output), output);
                return new Outcome(
                        kind,
                        position,
                        1,
                        position,
                        1,
                        1,
                        position,
                        0,
                        0,
                        response,
                        chains[instance],
                        0,
                        ReleaseLevel.LOCAL,
                        Owner.NONE,
                        fails);
            }

            private void answer(FallbackPoll.Request request) {
                Arbiter asked = nodes.get(VOTERS.indexOf(request.voter())).arbiter;
                List<FallbackVerdict> verdicts = request.questions().stream()
                        .map(question -> asked.verdict(question.term(), question.position()))
                        .toList();
                messages.add(() -> poll.onReply(request, verdicts, 0));
            }

            private FallbackPoll.Group group() {
                return new FallbackPoll.Group(VOTERS.get(id), VOTERS, VOTERS.get(leader));
            }

            @Override
            public void first(Outcome outcome) {
                decided = CheckpointAt.of(outcome, outcome.position());
                assertThat(outcome.isFallback()).as("seed=%d", seed).isEqualTo(isPoison[(int) outcome.position()]);
            }

            @Override
            public void onFallback(Outcome fallback) {
                poll.open(fallback, 0);
            }

            @Override
            public FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
                return poll.rule(fallback, isUnanimous, false, group(), 0);
            }

            @Override
            public void quarantine(int instance, QuarantineReason reason) {
                assertThat(isWrong[instance]).as("seed=%d", seed).isTrue();
            }

            @Override
            public void divergence(Divergence divergence) {
                throw new AssertionError("divergence: seed=" + seed + ", " + divergence);
            }

            @Override
            public void halted(long position) {
                throw new AssertionError("halted: seed=" + seed);
            }
        }
    }
}
