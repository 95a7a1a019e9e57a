package io.dsfm.ratis.faults;

import static io.dsfm.ratis.faults.Kind.ACTIVATION;
import static io.dsfm.ratis.faults.Kind.ANSWER;
import static io.dsfm.ratis.faults.Kind.CHECKPOINT;
import static io.dsfm.ratis.faults.Kind.COMPUTED;
import static io.dsfm.ratis.faults.Kind.CONFIGURATION;
import static io.dsfm.ratis.faults.Kind.COUNT;
import static io.dsfm.ratis.faults.Kind.DECISION;
import static io.dsfm.ratis.faults.Kind.DISSENT;
import static io.dsfm.ratis.faults.Kind.FALLBACK_POLL;
import static io.dsfm.ratis.faults.Kind.HALT;
import static io.dsfm.ratis.faults.Kind.INPUTS;
import static io.dsfm.ratis.faults.Kind.JAR_FETCH;
import static io.dsfm.ratis.faults.Kind.JOINT;
import static io.dsfm.ratis.faults.Kind.JOIN_POLL;
import static io.dsfm.ratis.faults.Kind.JOIN_REPLY;
import static io.dsfm.ratis.faults.Kind.OFFER;
import static io.dsfm.ratis.faults.Kind.OPEN_SESSION;
import static io.dsfm.ratis.faults.Kind.PRE_VOTE;
import static io.dsfm.ratis.faults.Kind.PROPOSAL;
import static io.dsfm.ratis.faults.Kind.QUESTION;
import static io.dsfm.ratis.faults.Kind.RESULT;
import static io.dsfm.ratis.faults.Kind.SESSION_ENTRY;
import static io.dsfm.ratis.faults.Kind.SESSION_OPENED;
import static io.dsfm.ratis.faults.Kind.SKIP_NOTICE;
import static io.dsfm.ratis.faults.Kind.SNAPSHOT_CHUNK;
import static io.dsfm.ratis.faults.Kind.SNAPSHOT_END;
import static io.dsfm.ratis.faults.Kind.STANCE;
import static io.dsfm.ratis.faults.Kind.SUBMIT;
import static io.dsfm.ratis.faults.Kind.TIMEOUT_NOW;
import static io.dsfm.ratis.faults.Kind.VOTE;
import static io.dsfm.ratis.faults.Stage.NEW;

import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.faults.SlowCall.Step;
import io.dsfm.ratis.peer.MemoryLinks.Cut;
import io.dsfm.ratis.proto.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The protocols that the enumeration interrupts. Each prepares a settled group without faults, and returns the part in
 * which a fault may strike. That part must end once everything is healed.
 */
@SuppressWarnings("ImmutableEnumChecker") // the set is immutable
enum Protocol {
    /** Empty nodes start a group. */
    BOOTSTRAP(2, 5, JOIN_POLL, JOIN_REPLY, VOTE, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            stage.unavailable.addAll(stage.founders); // a group may need all of its founders to start
            return () -> {
                stage.founders.forEach(node -> stage.cluster.start(node, stage.founders, false));
                stage.write().join();
            };
        }
    },
    /** The leader falls silent, and the others wait for their election timeout. */
    ELECTION(2, 5, PRE_VOTE, VOTE, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            return () -> failOver(stage, Cut.SILENT);
        }
    },
    /** The others find the leader's port closed, although it runs and still takes itself for the leader. */
    FAST_FAILOVER(3, 5, PRE_VOTE, VOTE, CONFIGURATION, INPUTS) {
        @Override
        Runnable prepare(Stage stage) {
            return () -> failOver(stage, Cut.CLOSED);
        }
    },
    TRANSFER(2, 5, TIMEOUT_NOW, VOTE, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            return () -> stage.operator.transferTo(stage.subject);
        }
    },
    /** A voter with a leader priority comes back, and leadership returns to it, also after every fault. */
    PRIORITY(3, 5, OFFER, TIMEOUT_NOW, VOTE, CONFIGURATION) {
        @Override
        List<Integer> sizes() {
            return List.of(3, 5); // the transfer itself is covered at every size
        }

        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            stage.cluster.stop(stage.subject);
            stage.cluster.priorities = Map.of(stage.subject, 1);
            return () -> {
                stage.cluster.start(stage.subject, stage.voters(), false);
                stage.operator.until(() -> stage.operator
                        .leader()
                        .filter(leader -> leader.getNode().equals(stage.subject))
                        .isPresent());
            };
        }
    },
    /** A learner is added, and gets a snapshot. */
    ADD(1, 5, JOIN_REPLY, SNAPSHOT_END, JOINT, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            stage.operator.snapshot(stage.leader);
            stage.subject = NEW;
            stage.startNew(NEW);
            return () -> stage.operator.add(NEW);
        }
    },
    PROMOTE(1, 5, JOINT, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = NEW;
            addLearner(stage, NEW);
            stage.expectVoter(NEW, true);
            return () -> stage.operator.promote(NEW);
        }
    },
    /** One voter hears nothing of the promotion from this leader, and so does not know the new voter. */
    PROMOTE_UNSEEN(3, 4, JOINT, CONFIGURATION, INPUTS) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            Runnable promote = PROMOTE.prepare(stage);
            String lagging = stage.followers().get(0);
            return () -> {
                stage.cluster.links().cut(stage.leader, lagging, Cut.SILENT);
                promote.run();
                stage.write().join();
            };
        }
    },
    REMOVE(2, 5, JOINT, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            stage.expectVoter(stage.subject, false);
            return () -> stage.operator.remove(stage.subject);
        }
    },
    /** A new node takes the place of the leader. The faults strike in the last steps, which no other protocol has. */
    REPLACE(1, 5, TIMEOUT_NOW, VOTE, JOINT) {
        @Override
        Runnable prepare(Stage stage) {
            addLearner(stage, NEW);
            stage.expectVoter(NEW, true);
            stage.operator.promote(NEW);
            stage.configurations.remove(0);
            stage.subject = stage.leader;
            stage.expectVoter(stage.subject, false);
            return () -> stage.operator.remove(stage.subject);
        }
    },
    /** A deposed leader returns with entries that must be truncated, after the members have changed. */
    RETURN(4, 5, CONFIGURATION, JOINT) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.leader;
            String removed = stage.followers().get(0);
            long lastIndex = stage.operator.awaitLeader().getLastLogIndex();
            stage.followers().forEach(node -> stage.cluster.links().cut(stage.subject, node, Cut.CLOSED));
            CompletableFuture<?> write = stage.write();
            Operator.require(
                    "an entry that stays on the leader",
                    () -> stage.operator.statuses().stream().anyMatch(node -> node.getLastLogIndex() > lastIndex));
            stage.isolate(stage.subject, Cut.CLOSED);
            Operator.require("a write", write);
            stage.leader = stage.operator.awaitLeader().getNode();
            String leaving = stage.voters().size() > 4 ? removed : NEW;
            if (leaving.equals(NEW)) { // a quorum cannot spare a voter
                addLearnerAside(stage);
            } else {
                stage.expectVoter(leaving, false);
                stage.operator.remove(leaving);
                stage.configurations.remove(0);
            }
            stage.leader = stage.operator.awaitLeader().getNode();
            return () -> {
                stage.reconnect(stage.subject);
                stage.operator.transferTo(stage.subject);
            };
        }
    },
    /** A voter has lost its disk. */
    REJOIN(2, 5, JOIN_POLL, JOIN_REPLY, CONFIGURATION) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            return wipe(stage, stage.followers().get(0));
        }
    },
    /** The founder has lost its disk, and gets a snapshot from the time when it was the only voter. */
    REJOIN_FOUNDER(2, 3, SNAPSHOT_END, JOINT) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            stage.operator.transferTo("n2");
            stage.leader = "n2";
            return wipe(stage, "n1");
        }
    },
    /** The newest voter has lost its disk, and gets a snapshot from before it was a member. */
    REJOIN_NEWCOMER(2, 3, SNAPSHOT_END, JOINT) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            stage.operator.transferTo("n1");
            stage.leader = "n1";
            return wipe(stage, stage.voters().get(stage.voters().size() - 1));
        }
    },
    /** A voter is so far behind that it needs the leader's snapshot. */
    SNAPSHOT(3, 5, SNAPSHOT_CHUNK, SNAPSHOT_END) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            stage.isolate(stage.subject, Cut.SILENT);
            stage.commit();
            String next = stage.followers().get(0);
            stage.operator.transferTo(next); // a new term closes a segment, which can then be purged
            stage.leader = next;
            stage.commit();
            stage.voters().stream().filter(node -> !node.equals(stage.subject)).forEach(stage.operator::snapshot);
            return () -> {
                stage.reconnect(stage.subject);
                stage.operator.until(stage.operator::isSettled);
            };
        }
    },
    ACTIVATE(1, 5, ACTIVATION) {
        @Override
        Runnable prepare(Stage stage) {
            return () -> stage.operator.activate(2, 0, "");
        }
    },
    /** Only a majority has the jar. The subject has staged another one, and must fetch the jar that the log names. */
    DEPLOY(3, 3, ACTIVATION, JAR_FETCH) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            stage.operator.transferTo("n1"); // the subject asks the first member, whose role must not vary
            stage.leader = "n1";
            stage.subject = stage.followers().get(0);
            Path jar = Journal.jar(stage.cluster.file("right.jar"), Journal.Deployed.class);
            stage.operator.stage(stage.subject, Journal.jar(stage.cluster.file("wrong.jar"), Journal.Replaced.class));
            stage.operator.stage(stage.leader, jar);
            stage.operator.stage(stage.followers().get(0), jar);
            return () -> {
                stage.operator.activate(2, Fingerprint.ofContent(jar), stage.subject);
                stage.operator.until(stage.operator::isSettled);
            };
        }
    },
    /** An input fails on every node after a while, and the nodes agree on its fallback. A write waits behind it. */
    POISON(1, 5, INPUTS, FALLBACK_POLL) {
        @Override
        Runnable prepare(Stage stage) {
            return () -> CompletableFuture.allOf(stage.poison(), stage.write()).join();
        }
    },
    /** A client takes over a session, while its predecessor still submits under the same request numbers. */
    TAKEOVER(1, 5, OPEN_SESSION, SESSION_ENTRY, SESSION_OPENED, SUBMIT, RESULT) {
        @Override
        Runnable prepare(Stage stage) {
            GroupClient predecessor = stage.client(Stage.PREDECESSOR, SHARED_CLIENT_ID);
            Operator.require("a write", stage.write(predecessor));
            stage.commit();
            return () -> {
                GroupClient successor = stage.client(Stage.SUCCESSOR, SHARED_CLIENT_ID);
                successor.ready().join();
                stage.history.read(Stage.PREDECESSOR, () -> predecessor.query(new byte[0]));
                // Either may lose its session. What they are told must be true.
                CompletableFuture.allOf(stage.write(successor), stage.write(predecessor))
                        .exceptionally(lost -> null)
                        .join();
            };
        }
    },
    /** A call never finishes, and the group fails it. One follower cannot abort it, and has to rebuild its instance. */
    HANG(1, 3, INPUTS, QUESTION, ANSWER, DECISION, SKIP_NOTICE, RESULT) {
        @Override
        Runnable prepare(Stage stage) {
            List<String> deaf = stage.followers().stream().limit(1).toList();
            return exceedLimit(stage, attempt -> deaf.contains(attempt.node()) ? Step.RUN_DEAF : Step.RUN);
        }
    },
    /** A call is aborted at once on every node, and the group fails it. */
    ABORT(2, 5, PROPOSAL, DECISION, CHECKPOINT) {
        @Override
        Runnable prepare(Stage stage) {
            return exceedLimit(stage, attempt -> Step.ABORT);
        }
    },
    /**
     * A call hangs only on the leader, which transfers leadership. The call must succeed. With three voters, the former leader
     * is rebuilt. With two, no majority can confirm a snapshot without its instance, so that instance finishes late.
     */
    STUCK_LEADER(2, 3, TIMEOUT_NOW, VOTE) {
        @Override
        Runnable prepare(Stage stage) {
            boolean isPair = stage.voters().size() == 2;
            return finishExceptOn(
                    stage,
                    List.of(stage.leader),
                    () -> Step.finishIf(isPair && stage.traffic.hasCheckpoint(stage.cluster.slowCall.sequence)));
        }
    },
    /** A call is aborted only on one follower. It must succeed. */
    STUCK_FOLLOWER(2, 3, PROPOSAL, CHECKPOINT) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            return finishExceptOn(stage, List.of(stage.subject), () -> Step.ABORT);
        }
    },
    /** Only the leader can finish a call. If it is lost before its checkpoint, the others fail the call. */
    ONLY_LEADER(3, 3, ANSWER, CHECKPOINT, RESULT) {
        @Override
        Runnable prepare(Stage stage) {
            return finishExceptOn(stage, stage.followers(), () -> Step.ABORT);
        }
    },
    /** Only one follower can finish a call, and takes over. */
    ONLY_FOLLOWER(3, 3, ANSWER, TIMEOUT_NOW, CHECKPOINT) {
        @Override
        Runnable prepare(Stage stage) {
            stage.subject = stage.followers().get(0);
            return finishExceptOn(stage, List.of(stage.leader, stage.followers().get(0)), () -> Step.ABORT);
        }
    },
    /** The leader finishes a call just after it has counted itself as stuck, so its checkpoint races with its decision. */
    LATE(3, 3, ANSWER, CHECKPOINT) {
        @Override
        Runnable prepare(Stage stage) {
            return exceedLimit(
                    stage,
                    attempt -> Step.finishIf(
                            attempt.limits() > 2 || isOnLeader(stage, attempt) && stage.traffic.hasSent(ANSWER)));
        }
    },
    /** All nodes but one follower finish a call while the decision to fail it is in flight. */
    OVERRULE(2, 4, DECISION) {
        @Override
        Runnable prepare(Stage stage) {
            List<String> slower = stage.followers().stream().limit(1).toList();
            stage.slowCommit.delayNext(DECISION);
            return exceedLimit(
                    stage,
                    attempt -> Step.finishIf(stage.traffic.hasSent(DECISION)
                            && (!slower.contains(attempt.node()) || attempt.limits() > 3)));
        }
    },
    /** A low-level state machine throws on an input, and hangs in it on one follower. The operator skips the input. */
    SKIP(2, 5, QUESTION, DECISION) {
        @Override
        Runnable prepare(Stage stage) {
            List<String> deaf = stage.followers().stream().limit(1).toList();
            Runnable calls = exceedLimit(stage, attempt -> deaf.contains(attempt.node()) ? Step.RUN_DEAF : Step.ABORT);
            return () -> {
                CompletableFuture<?> done = CompletableFuture.runAsync(calls, Threads::start);
                stage.operator.until(() -> {
                    stage.operator.trySkip();
                    return done.isDone();
                });
                done.join();
            };
        }
    },
    /** The group fails a call while it gains a fourth voter. */
    ABORT_PROMOTE(3, 3, JOINT, DECISION) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            return abortDuring(stage, PROMOTE.prepare(stage));
        }
    },
    /** The group fails a call while it loses its fourth voter. */
    ABORT_REMOVE(4, 4, JOINT, DECISION) {
        @Override
        Runnable prepare(Stage stage) throws Exception {
            return abortDuring(stage, REMOVE.prepare(stage));
        }
    },
    /** The leader acknowledges a call at once. It is over the limit on the others, and on any node after a restart. */
    COLD(1, 3, INPUTS, RESULT) {
        @Override
        Runnable prepare(Stage stage) {
            return exceedLimit(
                    stage,
                    attempt -> Step.finishIf(
                            attempt.limits() > 2 || isOnLeader(stage, attempt) && !attempt.isAfterRestart()));
        }
    },
    /** One node's variant has a {@link Defect}. If the group halts, the operator keeps the released output. */
    VARIANT(3, 3, INPUTS, CHECKPOINT, COMPUTED, RESULT, DISSENT, COUNT, STANCE, TIMEOUT_NOW, HALT, DECISION) {
        @Override
        Runnable prepare(Stage stage) {
            return stage.disagree(false)::run;
        }

        @Override
        List<Defect> defects() {
            return Defect.all().stream().filter(each -> !each.isTie()).toList();
        }
    },
    /** The leader releases a wrong output, the group halts, and the operator chooses the correct one. */
    REVOKE(3, 3, DISSENT, COUNT, STANCE, HALT, DECISION) {
        @Override
        Runnable prepare(Stage stage) {
            return stage.disagree(true)::run;
        }

        @Override
        List<Defect> defects() {
            return Defect.all().stream().filter(Defect::halts).toList();
        }
    },
    /** No output has enough agreement to be released. The operator chooses the correct one, and the losers are rebuilt. */
    CHOOSE(3, 3, DECISION, CHECKPOINT, COUNT, TIMEOUT_NOW, SNAPSHOT_END, INPUTS) {
        @Override
        Runnable prepare(Stage stage) {
            Disagreement tie = stage.disagree(false);
            tie.causeTie();
            return tie::run;
        }

        @Override
        List<Defect> defects() {
            return Defect.all().stream().filter(Defect::isTie).toList();
        }
    },
    /** One group calls another. It needs the service library, so {@code CallTrial} in the API port's module runs it. */
    CALL(3, 3) {
        @Override
        Runnable prepare(Stage stage) {
            throw new UnsupportedOperationException("a call needs two groups");
        }

        @Override
        int nodes(int voters) {
            return 2 * voters;
        }
    };

    private static final long SHARED_CLIENT_ID = 2;

    final Set<Kind> kinds;
    private final int votersMin;
    private final int votersMax;

    Protocol(int votersMin, int votersMax, Kind... kinds) {
        this.votersMin = votersMin;
        this.votersMax = votersMax;
        this.kinds = Set.of(kinds);
    }

    abstract Runnable prepare(Stage stage) throws Exception;

    List<Integer> sizes() {
        return IntStream.rangeClosed(votersMin, votersMax)
                .filter(voters -> voters != 2 || this != HANG && this != COLD) // other protocols cover an even split
                .boxed()
                .toList();
    }

    /** Whether the protocol is about a {@link SlowCall}. */
    boolean hasSlowCall() {
        return compareTo(HANG) >= 0 && compareTo(COLD) <= 0;
    }

    List<Defect> defects() {
        return List.of();
    }

    boolean hasDefect() {
        return !defects().isEmpty();
    }

    /** The most nodes that run at a time. */
    int nodes(int voters) {
        return voters + 1;
    }

    int fewestVoters(int voters) {
        return this == REMOVE ? voters - 1 : voters;
    }

    /** Whether the group starts with one node, which takes a snapshot before the others are added. */
    boolean grows() {
        return this == REJOIN_FOUNDER || this == REJOIN_NEWCOMER;
    }

    static void addLearner(Stage stage, String node) {
        stage.startNew(node);
        stage.operator.add(node);
        Operator.require("the learner catches up", stage.operator::isSettled);
    }

    private static void addLearnerAside(Stage stage) {
        stage.startNew(NEW);
        stage.operator.add(NEW);
    }

    /** Only reads reach the old leader, because a write would hold its answers back. */
    private static void failOver(Stage stage, Cut incoming) {
        stage.isolate(stage.leader, incoming);
        if (stage.voters().size() == 2) { // the other node cannot win alone
            stage.operator.until(() -> stage.operator.statuses().stream().noneMatch(Status::getLeaderReady));
            stage.reconnect(stage.leader);
        }
        stage.write().join();
    }

    /** A retry with the same idempotency key and an ordinary write wait behind the slow call. */
    private static Runnable exceedLimit(Stage stage, SlowCall.Pace pace) {
        stage.cluster.slowCall.pace = pace;
        return () -> CompletableFuture.allOf(stage.submitSlowCall(), stage.submitSlowCall(), stage.write())
                .join();
    }

    /** The other voters take long enough for a poll to begin. */
    private static Runnable finishExceptOn(Stage stage, List<String> unable, Supplier<Step> instead) {
        stage.cluster.slowCall.unable = unable;
        return exceedLimit(
                stage,
                attempt -> unable.contains(attempt.node()) ? instead.get() : Step.finishIf(attempt.limits() > 0.3));
    }

    /** Aborts the call once the joint configuration is sent, and delays its commit so that the decision can come first. */
    private static Runnable abortDuring(Stage stage, Runnable change) {
        Runnable calls = exceedLimit(stage, attempt -> stage.traffic.hasSent(JOINT) ? Step.ABORT : Step.RUN);
        stage.slowCommit.delayNext(JOINT);
        return () -> {
            CompletableFuture<?> done = CompletableFuture.runAsync(calls, Threads::start);
            change.run();
            done.join();
        };
    }

    private static boolean isOnLeader(Stage stage, SlowCall.Attempt attempt) {
        return attempt.node().equals(stage.leader);
    }

    private static Runnable wipe(Stage stage, String node) throws Exception {
        stage.subject = node;
        stage.unavailable.add(node);
        stage.cluster.wipe(node);
        return () -> {
            stage.cluster.start(node, stage.voters(), false);
            stage.operator.until(stage.operator::isSettled);
        };
    }
}
