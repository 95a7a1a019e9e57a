package io.dsfm.ratis.faults;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.proto.Activate;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.DecideRequest;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.DisputeRequest;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkipStep;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.ratis.proto.SnapshotRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.TransferRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Administers the group as the command line does: it repeats a request until the leader reports the desired state.
 *
 * <p>Threading: any thread. Every method blocks.
 */
public final class Operator implements AutoCloseable {

    private final Nodes cluster;
    private final Console console;
    private final Predicate<String> isMember;
    private volatile boolean isClosed;
    private volatile String lastRefusal = "none";

    public Operator(Nodes cluster, Console console) {
        this(cluster, console, node -> true);
    }

    /** The operator of one of several groups. */
    Operator(Nodes cluster, Console console, Predicate<String> isMember) {
        this.isMember = isMember;
        this.cluster = cluster;
        this.console = console;
    }

    /** The status of every node that answers. */
    public List<Status> statuses() {
        return statuses(true);
    }

    public List<Status> statuses(boolean isBrief) {
        return cluster.running().stream()
                .filter(isMember)
                .map(node -> console.status(node, isBrief).exceptionally(failure -> null))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A deposed leader may not know it yet, so the latest term counts. */
    public Optional<Status> leader() {
        return statuses().stream().filter(Status::getLeaderReady).max(Comparator.comparingLong(Status::getTerm));
    }

    /** Waits for an election in progress, which a busy machine can cause at any time. */
    Status awaitLeader() {
        AtomicReference<Status> found = new AtomicReference<>();
        require("a leader", () -> {
            leader().ifPresent(found::set);
            return found.get() != null;
        });
        return found.get();
    }

    void transferTo(String node) {
        repeat(leader -> leader.getNode().equals(node), leader -> transfer(leader, node));
    }

    public CompletableFuture<?> transfer(Status leader, String node) {
        return console.ask(
                leader.getNode(),
                id -> ClientFrame.newBuilder()
                        .setTransfer(TransferRequest.newBuilder()
                                .setCorrelationId(id)
                                .setNode(node)));
    }

    public void add(String node) {
        repeat(leader -> member(leader, node).isPresent(), leader -> change(leader, MemberAction.ADD_MEMBER, node));
    }

    public void promote(String node) {
        repeat(leader -> voters(leader).contains(node), leader -> change(leader, MemberAction.PROMOTE_MEMBER, node));
    }

    public void remove(String node) {
        repeat(
                leader -> member(leader, node).isEmpty(),
                leader -> leader.getNode().equals(node)
                        ? transfer(leader, successor(leader))
                        : change(leader, MemberAction.REMOVE_MEMBER, node));
    }

    private static String successor(Status leader) {
        return leader.getMembersList().stream()
                .filter(member -> member.getVotes() && !member.getNode().equals(leader.getNode()))
                .min(Comparator.comparing(MemberStatus::getAway))
                .orElseThrow()
                .getNode();
    }

    private CompletableFuture<?> change(Status leader, MemberAction action, String node) {
        Member member = Nodes.member(node);
        return console.ask(
                leader.getNode(),
                id -> ClientFrame.newBuilder()
                        .setMember(MemberRequest.newBuilder()
                                .setCorrelationId(id)
                                .setAction(action)
                                .setNode(node)
                                .setRaftAddress(member.raftAddress().toString())
                                .setClientAddress(member.clientAddress().toString())));
    }

    public void stage(String node, Path jar) throws IOException {
        DeployRequest.Builder request = DeployRequest.newBuilder()
                .setSha256(StoredJar.sha256(jar))
                .setSizeBytes(Files.size(jar))
                .setData(ByteString.copyFrom(Files.readAllBytes(jar)))
                .setWithoutShadow(true);
        for (DeployAction action : List.of(DeployAction.DEPLOY_UPLOAD, DeployAction.DEPLOY_STAGE)) {
            require(
                    action + " on " + node,
                    () -> succeeds(console.ask(
                            node,
                            id -> ClientFrame.newBuilder()
                                    .setDeploy(request.setAction(action).setCorrelationId(id)))));
        }
    }

    /** Moves the leadership away from a node that lacks the jar. */
    void activate(int version, long jar, String lacking) {
        repeat(
                leader -> leader.getSpecificationVersion() == version,
                leader -> leader.getNode().equals(lacking)
                        ? transfer(leader, successor(leader))
                        : console.ask(
                                leader.getNode(),
                                id -> ClientFrame.newBuilder()
                                        .setActivate(Activate.newBuilder()
                                                .setCorrelationId(id)
                                                .setVersion(version)
                                                .setJar(jar))));
    }

    /** If the log holds a halt, keeps the released output or chooses a dissenter's at a sequence. Returns whether it has asked. */
    boolean tryDecide(boolean revokes, long sequence) {
        List<DisputeReport> reports = disputeReports();
        DisputeReport leader = reports.stream()
                .filter(report -> report.getLeads() && report.getHaltedSequence() > 0)
                .findAny()
                .orElse(null);
        if (leader == null) {
            return false;
        }

        DecideRequest.Builder request = DecideRequest.newBuilder()
                .setDecisionIndex(leader.getDecisionIndex())
                .setReleasedSequence(leader.getReleasedSequence())
                .setSequence(sequence);
        if (revokes) {
            Map.Entry<Long, Long> chosen = reports.stream()
                    .flatMap(report -> report.getInstancesList().stream())
                    .filter(instance -> instance.getDissentSequence() > 0)
                    .flatMap(instance -> instance.getChainDigestsMap().entrySet().stream())
                    .filter(digest -> digest.getKey() == sequence)
                    .findAny()
                    .orElse(null);
            if (chosen == null) {
                return false;
            }
            request.setChainDigest(chosen.getValue());
        } else {
            request.setUphold(true);
        }
        decide(leader, request);
        return true;
    }

    /** Returns the chain digests of the outputs that wait for agreement, by {@code NODE/ORDINAL}. */
    Map<String, Long> unreleasedDigests(long sequence) {
        Map<String, Long> digests = new HashMap<>();
        for (DisputeReport report : disputeReports()) {
            report.getInstancesList().stream()
                    .filter(instance -> instance.containsChainDigests(sequence))
                    .forEach(instance -> digests.put(
                            report.getNode() + "/" + instance.getOrdinal(), instance.getChainDigestsOrThrow(sequence)));
        }
        return digests;
    }

    /** Chooses an unreleased output, unless the log has a decision already: a tie must never need a second one. */
    void tryBreakTie(long sequence, long chainDigest) {
        disputeReports().stream()
                .filter(report ->
                        report.getLeads() && report.getDecisionIndex() == 0 && report.getReleasedSequence() < sequence)
                .forEach(leader -> decide(
                        leader,
                        DecideRequest.newBuilder()
                                .setReleasedSequence(leader.getReleasedSequence())
                                .setSequence(sequence)
                                .setChainDigest(chainDigest)));
    }

    public boolean decide(DisputeReport leader, DecideRequest.Builder request) {
        return succeeds(
                console.ask(leader.getNode(), id -> ClientFrame.newBuilder().setDecide(request.setCorrelationId(id))));
    }

    private List<DisputeReport> disputeReports() {
        return disputeReports(0);
    }

    /** Each report has the node's results from a sequence on. */
    public List<DisputeReport> disputeReports(long sequence) {
        return cluster.running().stream()
                .map(node -> console.ask(
                                node,
                                id -> ClientFrame.newBuilder()
                                        .setDispute(DisputeRequest.newBuilder()
                                                .setSequence(sequence)
                                                .setCorrelationId(id)))
                        .exceptionally(failure -> NodeFrame.getDefaultInstance())
                        .join()
                        .getDispute())
                .toList();
    }

    /** Asks each node to skip the input on which it is stuck. A node without a leader would answer only much later. */
    public void trySkip() {
        CompletableFuture<?>[] replies = statuses(false).stream()
                .filter(node -> node.getInstances(0).hasStuck())
                .map(node -> skip(node.getNode(), node.getInstances(0).getStuck()))
                .toArray(CompletableFuture<?>[]::new);
        Threads.await(Cluster.ELECTION_MAX, CompletableFuture.allOf(replies));
    }

    private CompletableFuture<?> skip(String node, InstanceFault stuck) {
        SkipRequest.Builder request = SkipRequest.newBuilder()
                .setStep(SkipStep.SKIP_INPUT_WITH_KEY)
                .setInput(SkippedInput.newBuilder()
                        .setTerm(stuck.getTerm())
                        .setIndex(stuck.getIndex())
                        .setPosition(stuck.getPosition())
                        .setSequence(stuck.getSequence()));
        return console.ask(node, id -> ClientFrame.newBuilder().setSkip(request.setCorrelationId(id)));
    }

    void snapshot(String node) {
        require(
                "a snapshot of " + node,
                () -> succeeds(console.ask(
                        node,
                        id -> ClientFrame.newBuilder()
                                .setSnapshot(SnapshotRequest.newBuilder().setCorrelationId(id)))));
    }

    /** Has no bound of its own, since a fault may last. It ends with the case. */
    private void repeat(Predicate<Status> isDone, Function<Status, CompletableFuture<?>> request) {
        until(() -> {
            Status leader = leader().orElse(null);
            if (leader == null || isDone.test(leader)) {
                return leader != null && !leader.getVotersChanging() && isCommitted(leader);
            }
            succeeds(request.apply(leader));
            return false;
        });
    }

    /** A leader reports a change as soon as the change is in its log. */
    private boolean isCommitted(Status leader) {
        return Threads.await(
                Cluster.ELECTION_MAX,
                () -> console.status(leader.getNode(), true)
                        .handle((now, failure) -> failure == null
                                && now.getTerm() == leader.getTerm()
                                && now.getCommitIndex() >= leader.getLastLogIndex())
                        .join());
    }

    /** Waits until the condition holds or the case ends. */
    void until(BooleanSupplier condition) {
        while (!Threads.await(Stage.BOUND, () -> isClosed || condition.getAsBoolean())) {
            Thread.onSpinWait();
        }
        if (isClosed) {
            throw new CancellationException("the case has ended");
        }
    }

    private boolean succeeds(CompletableFuture<?> request) {
        return request.handle((done, failure) -> {
                    lastRefusal = failure == null ? lastRefusal : failure.toString();
                    return failure == null;
                })
                .join();
    }

    /** Whether this node has released all that the leader has, and agrees with it about the voters and the version. */
    static boolean isCaughtUp(Status node, Status leader) {
        return node.getReleasedSequence() >= leader.getReleasedSequence()
                && node.getCommitIndex() >= leader.getCommitIndex()
                && (node.getReady() || !voters(leader).contains(node.getNode()))
                && !node.getGroupIdentity().isEmpty()
                && voters(node).equals(voters(leader))
                && node.getSpecificationVersion() == leader.getSpecificationVersion();
    }

    /** Whether there is a leader, and all of its members run and have caught up. */
    boolean isSettled() {
        Status leader = leader().orElse(null);
        return leader != null
                && statuses().stream()
                                .filter(node -> member(leader, node.getNode()).isPresent() && isCaughtUp(node, leader))
                                .count()
                        == leader.getMembersCount();
    }

    static List<String> voters(Status status) {
        return status.getMembersList().stream()
                .filter(MemberStatus::getVotes)
                .map(MemberStatus::getNode)
                .sorted()
                .toList();
    }

    private static Optional<MemberStatus> member(Status status, String node) {
        return status.getMembersList().stream()
                .filter(member -> member.getNode().equals(node))
                .findFirst();
    }

    static void require(String what, BooleanSupplier condition) {
        if (!Threads.await(Stage.BOUND, condition)) {
            throw overdue(what);
        }
    }

    private static AssertionError overdue(String what) {
        return new AssertionError("not within " + Stage.BOUND.toSeconds() + " s: " + what);
    }

    static <T> T require(String what, CompletableFuture<T> result) {
        if (!Threads.await(Stage.BOUND, result)) {
            throw overdue(what);
        }
        return result.join();
    }

    /** The state of the group, for a failure's message. */
    String describe() {
        return statuses().stream()
                        .map(node -> "%s %s term=%d last=%d commit=%d voters=%s%s"
                                .formatted(
                                        node.getNode(),
                                        node.getRole(),
                                        node.getTerm(),
                                        node.getLastLogIndex(),
                                        node.getCommitIndex(),
                                        voters(node),
                                        node.getReady() ? "" : " (" + node.getReadyReason() + ")"))
                        .collect(Collectors.joining("; "))
                + "; last refusal: " + lastRefusal;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
