package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.core.base.member.MemberRule;
import io.dsfm.ratis.core.base.member.MemberRule.Voter;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.Membership;
import io.dsfm.ratis.raft.RaftStatus;
import io.dsfm.ratis.support.thread.Daemons;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs membership changes on the leader, one at a time.
 *
 * <p>A node is added as a learner, receives the log, and is promoted once it has caught up. Changes that would lose
 * quorum are rejected ({@link MemberRule}).
 *
 * <p>Commands up to version 1.1 match parts of the refusal messages. Check {@code ReleasedTexts} before rewording them.
 *
 * <p>Threading: any thread. A change blocks only while Ratis accepts it. Futures fail with {@link RefusedException}.
 */
public final class MemberChanges {

    private static final Logger LOG = LoggerFactory.getLogger(MemberChanges.class);
    /** How long to wait for a connection. A running node connects within milliseconds. */
    private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /**
     * How long to retry adding a silent node. Ratis gives up after three election timeouts, which is too short for a
     * node that is loading a large snapshot.
     */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final String ADD = "add ";
    private static final long PAUSE_MILLIS = 50;
    private static final long COMMIT_PAUSE_MILLIS = 2;

    private final String self;
    private final HostPort ownAddress;

    private final Members members;
    private final MembershipTracker tracker;
    private final FollowerTracker followers;
    private final PeerNetwork network;
    private final BooleanSupplier excludesLegacyNodes;
    private final RaftStatus log;
    private final Executor executor;
    /** A description of the change in progress, or null. */
    private @Nullable String inProgress;

    /** Creates the service. {@code excludesLegacyNodes} is true if no member can be running version 0.1. */
    public MemberChanges(
            Member self,
            Members members,
            MembershipTracker tracker,
            FollowerTracker followers,
            PeerNetwork network,
            BooleanSupplier excludesLegacyNodes,
            RaftStatus log,
            Executor executor) {
        this.self = self.node();
        this.ownAddress = self.raftAddress();
        this.members = members;
        this.tracker = tracker;
        this.followers = followers;
        this.network = network;
        this.excludesLegacyNodes = excludesLegacyNodes;
        this.log = log;
        this.executor = executor;
    }

    public List<String> othersAndNewcomer() {
        List<String> others = members.others(self);
        String newcomer = adding().orElse(null);
        return newcomer == null || others.contains(newcomer)
                ? others
                : Stream.concat(others.stream(), Stream.of(newcomer)).toList();
    }

    /** Whether the voters are changing, in which case only committed results are released. */
    public boolean areVotersChanging() {
        return tracker.areVotersChanging();
    }

    /** Whether this node is changing the members, or keeps them fixed for an activation. */
    public synchronized boolean isInProgress() {
        return inProgress != null;
    }

    /** Returns the node that is being added, which is not yet among the members. */
    public synchronized Optional<String> adding() {
        return Optional.ofNullable(inProgress)
                .filter(what -> what.startsWith(ADD))
                .map(what -> what.substring(ADD.length()));
    }

    /** Adds a running node as a learner or observer. Completes when the node has the log. */
    public CompletableFuture<Void> add(Member node) {
        return begin(ADD + node.node(), node.node(), list -> refusalIf(whyNotAdd(list, node)), now -> {
            tracker.expect(node);
            List<Member> observers = new ArrayList<>(now.list().observers());
            observers.add(node);
            return awaitLink(node, System.nanoTime() + CONNECT_TIMEOUT_NANOS)
                    .thenCompose(there -> addNonVoter(now, observers, node, System.nanoTime() + SILENT_NANOS))
                    .whenCompleteAsync((done, failure) -> tracker.expect(null), executor);
        });
    }

    private static @Nullable String whyNotAdd(MemberList list, Member node) {
        if (list.find(node.node()).isPresent()) {
            return node.node() + " is already a member";
        }
        long count = list.all().count();
        return count < MemberRule.MEMBERS_MAX
                ? whyNotAt(list, node)
                : "the group has reached its maximum size: members=" + count;
    }

    /** Returns an error if another member uses one of the node's addresses, otherwise null. */
    private static @Nullable String whyNotAt(MemberList list, Member node) {
        for (Member member : list.all().toList()) {
            boolean isTaken = Stream.of(member.raftAddress(), member.clientAddress())
                    .anyMatch(address -> address.equals(node.raftAddress()) || address.equals(node.clientAddress()));
            if (isTaken && !member.node().equals(node.node())) {
                return member.node() + " already has this address: raft-address=" + node.raftAddress()
                        + ", client-address=" + node.clientAddress() + "; if " + member.node()
                        + " is gone, remove it first";
            }
        }
        return null;
    }

    private CompletableFuture<Void> awaitLink(Member node, long deadlineNanos) {
        if (network.isConnected(node.node())) {
            return CompletableFuture.completedFuture(null);
        }
        if (System.nanoTime() - deadlineNanos > 0) {
            return refused(whyNoLink(node));
        }
        return pause(PAUSE_MILLIS).thenCompose(passed -> awaitLink(node, deadlineNanos));
    }

    private String whyNoLink(Member node) {
        String tooOld = network.featureRefusal(node.node());
        if (!tooOld.isEmpty()) {
            return tooOld;
        }
        String absent = "there is no node " + node.node() + " at raft-address " + node.raftAddress() + ": ";
        String refusal = network.refusal(node.node());
        return refusal.isEmpty()
                ? absent + "no answer; start it first, with 'dsfm node --join'"
                : absent + "it rejects the leader: " + refusal;
    }

    /** Returns a warning for each member, or node that is being added, whose feature level this node refuses. */
    public List<String> featureWarnings() {
        return othersAndNewcomer().stream()
                .map(network::featureRefusal)
                .filter(refusal -> !refusal.isEmpty())
                .toList();
    }

    private CompletableFuture<Void> addNonVoter(Current now, List<Member> observers, Member node, long deadlineNanos) {
        return now.configuration().change(now.list().voters(), observers).exceptionallyCompose(failure -> {
            boolean isSilent = cause(failure) instanceof TimeoutException;
            if (!isSilent) {
                return CompletableFuture.failedFuture(failure);
            }
            // A node that is loading the snapshot is silent, but not stuck.
            long nextDeadlineNanos =
                    followers.isRestoring(node.node()) ? System.nanoTime() + SILENT_NANOS : deadlineNanos;
            return System.nanoTime() - nextDeadlineNanos > 0
                    ? refused(node.node() + " is reachable but does not accept the log; start it with an empty data"
                            + " directory and 'dsfm node --join', and see its log for details")
                    : pause(PAUSE_MILLIS).thenCompose(passed -> addNonVoter(now, observers, node, nextDeadlineNanos));
        });
    }

    /** Changes the addresses of a member that is already running at the new ones. */
    public CompletableFuture<Void> move(String node, UnaryOperator<Member> change) {
        return begin("move " + node, node, list -> refusalIf(whyNotMove(list, node, change)), now -> {
            Member moved = change.apply(now.list().find(node).orElseThrow());
            UnaryOperator<Member> put = member -> member.node().equals(node) ? moved : member;
            tracker.expect(moved);
            return awaitReached(moved, System.nanoTime() + CONNECT_TIMEOUT_NANOS)
                    .thenCompose(there -> now.configuration()
                            .describe(
                                    now.list().voters().stream().map(put).toList(),
                                    now.list().observers().stream().map(put).toList()))
                    .whenCompleteAsync((done, failure) -> tracker.expect(null), executor);
        });
    }

    private static @Nullable String whyNotMove(MemberList list, String node, UnaryOperator<Member> change) {
        Member now = list.find(node).orElse(null);
        if (now == null) {
            return unknown(list, node);
        }
        return change.apply(now).equals(now)
                ? node + " already has these addresses"
                : whyNotAt(list, change.apply(now));
    }

    /** Completes once the leader reaches the node at its new address, as evidence that other nodes will too. */
    private CompletableFuture<Void> awaitReached(Member moved, long deadlineNanos) {
        InetSocketAddress found = moved.node().equals(self)
                ? MembershipPublisher.address(ownAddress)
                : network.reachedAt(moved.node()).orElse(null);
        // A failing DNS lookup is slow, so run it in the background.
        return CompletableFuture.supplyAsync(() -> isSame(moved.raftAddress(), found), Daemons.POOL)
                .thenComposeAsync(
                        isAvailable -> isAvailable
                                ? CompletableFuture.completedFuture(null)
                                : awaitReached(moved, found, deadlineNanos),
                        executor);
    }

    private CompletableFuture<Void> awaitReached(Member moved, @Nullable InetSocketAddress found, long deadlineNanos) {
        if (System.nanoTime() - deadlineNanos > 0) {
            return refused(moved.node() + " is not at raft-address " + moved.raftAddress() + ": "
                    + whyNotReached(moved.node(), found)
                    + "; set the new address in its configuration, restart it, then repeat this command");
        }
        return pause(PAUSE_MILLIS).thenCompose(passed -> awaitReached(moved, deadlineNanos));
    }

    private String whyNotReached(String node, @Nullable InetSocketAddress found) {
        if (found != null) {
            return "it is at " + found.getHostString() + ":" + found.getPort();
        }
        String refusal = network.refusal(node);
        return refusal.isEmpty() ? "no answer" : "the node at that address rejects the leader: " + refusal;
    }

    /** Whether two addresses refer to the same endpoint, possibly under different names. */
    private static boolean isSame(HostPort wanted, @Nullable InetSocketAddress found) {
        if (found == null || wanted.port() != found.getPort()) {
            return false;
        }
        if (wanted.host().equals(found.getHostString())) {
            return true;
        }
        try {
            return !Collections.disjoint(
                    List.of(InetAddress.getAllByName(wanted.host())),
                    List.of(InetAddress.getAllByName(found.getHostString())));
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /** Promotes a learner to a voter. Completes when the change has committed. */
    public CompletableFuture<Void> promote(String node) {
        return begin("promote " + node, node, list -> whyNotPromote(list, node), now -> {
            MemberList list = now.list();
            List<Member> voters = new ArrayList<>(list.voters());
            voters.add(list.find(node).orElseThrow());
            return changeVoters(now, voters, without(list.observers(), node));
        });
    }

    private @Nullable RefusedException whyNotPromote(MemberList list, String node) {
        if (!list.isObserver(node)) {
            return exception(list.voterIds().contains(node) ? node + " is already a voter" : unknown(list, node));
        }
        if (list.find(node).orElseThrow().role() == Role.OBSERVER) {
            return exception(node
                    + " is an observer and cannot be promoted: to make it a voter, remove it, delete its data, and add it"
                    + " again without '--observer' and without 'role: observer' in its configuration");
        }
        String whyNotCaughtUp =
                followers.hasReported(node) ? followers.whyNotCaughtUp(node) : "it has not reported its progress yet";
        String why = MemberRule.whyNotPromote(voters(list), node, whyNotCaughtUp);
        RefusalCause cause = whyNotCaughtUp == null ? RefusalCause.TOO_FEW_VOTERS : RefusalCause.TARGET_BEHIND;
        return why == null ? null : new RefusedException(cause, why);
    }

    /** Removes a member. Completes when the change has committed. */
    public CompletableFuture<Void> remove(String node) {
        return begin("remove " + node, node, list -> refusalIf(whyNotRemove(list, node)), now -> {
            MemberList list = now.list();
            return list.isObserver(node)
                    ? now.configuration()
                            .change(list.voters(), without(list.observers(), node))
                            .whenCompleteAsync((done, failure) -> tracker.follow(), executor)
                    : changeVoters(now, without(list.voters(), node), list.observers());
        });
    }

    private @Nullable String whyNotRemove(MemberList list, String node) {
        if (list.isObserver(node)) {
            return null;
        }
        if (!list.voterIds().contains(node)) {
            return unknown(list, node);
        }
        return node.equals(self)
                ? node + " is the leader: transfer leadership first, with 'dsfm transfer'"
                : MemberRule.whyNotRemove(voters(list), node);
    }

    private CompletableFuture<Void> changeVoters(Current now, List<Member> voters, List<Member> observers) {
        return tracker.onVotersChange()
                .thenComposeAsync(stopped -> awaitCommitted(log.lastEntry().index()), executor)
                .thenComposeAsync(committed -> now.configuration().change(voters, observers), executor)
                .whenCompleteAsync((done, failure) -> tracker.onVotersChanged(), executor);
    }

    /** Completes when {@code index} commits or this node loses leadership, in which case Ratis rejects the change. */
    private CompletableFuture<Void> awaitCommitted(long index) {
        return !log.isLeader() || log.commitIndex() >= index
                ? CompletableFuture.completedFuture(null)
                : pause(COMMIT_PAUSE_MILLIS).thenCompose(passed -> awaitCommitted(index));
    }

    private List<Voter> voters(MemberList list) {
        return list.voterIds().stream()
                .map(voter -> new Voter(voter, isAvailable(voter)))
                .toList();
    }

    private boolean isAvailable(String node) {
        return node.equals(self) || network.isConnected(node) && followers.whyNotCaughtUp(node) == null;
    }

    /** Whether this node is the leader and {@code node} is unreachable or lagging. */
    public boolean isUnavailable(String node) {
        return log.isLeader() && !isAvailable(node);
    }

    private static List<Member> without(List<Member> nodes, String node) {
        return nodes.stream().filter(member -> !member.node().equals(node)).toList();
    }

    private static String unknown(MemberList list, String node) {
        return "no such member: node=" + node + ", accepted: "
                + list.all().map(Member::node).toList();
    }

    /** The members at the start of a change. Ratis rejects the change if they differ when it is submitted. */
    private record Current(Membership configuration, MemberList list) {}

    /**
     * Returns an error if a member may run a version that does not support changes, otherwise null. Such a node
     * computes quorums from its configuration, so it could release results covered by an outdated majority. It also
     * cannot read a version change.
     *
     * @param changed the subject of the change; an unreachable node may be removed whatever it runs
     */
    private @Nullable String whyNotSupported(MemberList list, String changed) {
        for (Member member : list.all().toList()) {
            String node = member.node();
            Optional<Boolean> knows = network.featureLevel(node).map(FeatureLevel::supportsMemberChanges);
            boolean mayBeUnreachable = excludesLegacyNodes.getAsBoolean() || node.equals(changed);
            if (node.equals(self) || knows.orElse(mayBeUnreachable)) {
                continue;
            }
            return knows.isPresent()
                    ? node + " runs an earlier version of dsfm that does not support this change: upgrade it first"
                    : node + " is unreachable and may run an earlier version of dsfm that does not support this change:"
                            + " start it with this version, or remove it first";
        }
        return null;
    }

    private CompletableFuture<Void> begin(
            String what,
            String changed,
            Function<MemberList, @Nullable RefusedException> whyNot,
            Function<Current, CompletableFuture<Void>> change) {
        Current now;
        synchronized (this) {
            Membership configuration = log.membership();
            now = new Current(configuration, configuration.list(members.atStart()));
            RefusedException refusal = whyNot.apply(now.list());
            refusal = refusal == null ? refusalIf(whyNotSupported(now.list(), changed)) : refusal;
            refusal = refusal == null ? whyNotNow(configuration, what) : refusal;
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            inProgress = what;
        }
        LOG.info("membership change started: node={}, change={}", self, what);
        return change.apply(now).handleAsync((done, failure) -> finish(what, failure), executor);
    }

    private @Nullable Void finish(String what, @Nullable Throwable failure) {
        end();
        Throwable cause = failure == null ? null : cause(failure);
        String outcome = cause == null ? "done" : "failed: " + cause;
        LOG.info("membership change finished: node={}, change={}, {}", self, what, outcome);
        if (cause == null) {
            return null;
        }
        throw cause instanceof RefusedException refused
                ? refused
                : new RefusedException(
                        RefusalCause.CHANGE_UNCERTAIN,
                        "it is not certain that the members have changed, since another leader may"
                                + " complete the change: " + cause.getMessage());
    }

    private @Nullable RefusedException whyNotNow(Membership configuration, String what) {
        String busy = "another change of the group is under way: ";
        if (inProgress == null) {
            return configuration.areInForce()
                    ? null
                    : new RefusedException(
                            RefusalCause.INHERITED_CHANGE_IN_PROGRESS,
                            busy + "one of its members that an earlier leader began");
        }
        String hint = adding().isPresent() ? ", which times out within a minute if that node does not answer" : "";
        String detail = busy + inProgress + hint;
        return what.equals(inProgress)
                ? new RefusedException(RefusalCause.SAME_CHANGE_IN_PROGRESS, detail)
                : exception(detail);
    }

    /**
     * Runs another group-wide change that every member must support, and blocks membership changes meanwhile.
     *
     * @param what a description for messages
     */
    public <T> CompletableFuture<T> withMembersFixed(String what, Supplier<CompletableFuture<T>> change) {
        synchronized (this) {
            Membership configuration = log.membership();
            RefusedException refusal = refusalIf(whyNotSupported(configuration.list(members.atStart()), ""));
            refusal = refusal == null ? whyNotNow(configuration, what) : refusal;
            if (refusal != null) {
                return CompletableFuture.failedFuture(refusal);
            }
            inProgress = what;
        }
        return change.get().whenComplete((done, failure) -> end());
    }

    private synchronized void end() {
        inProgress = null;
    }

    private CompletableFuture<Void> pause(long millis) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, executor));
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static CompletableFuture<Void> refused(String detail) {
        return CompletableFuture.failedFuture(exception(detail));
    }

    private static RefusedException exception(String detail) {
        return new RefusedException(RefusalReason.FAILED, detail);
    }

    private static @Nullable RefusedException refusalIf(@Nullable String detail) {
        return detail == null ? null : exception(detail);
    }
}
