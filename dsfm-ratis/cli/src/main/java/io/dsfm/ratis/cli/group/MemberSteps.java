package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.connect.TransferAttempt;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The membership operations. Each blocks until it is complete.
 *
 * <p>Threading: the main thread.
 */
final class MemberSteps {

    private static final long SPREAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final GroupOptions group;

    MemberSteps(GroupOptions group) {
        this.group = group;
    }

    /** Returns all members, as known to the leader. */
    List<MemberStatus> members() throws Exception {
        Status leader = GroupLeader.status(group);
        GroupLeader.members(leader); // fails if the leader is too old to report them
        return leader.getMembersList();
    }

    /**
     * Adds a learner or observer.
     *
     * @return the existing member with this id; empty if the node was added
     */
    Optional<MemberStatus> add(String node, MemberAddresses addresses, boolean isObserver) throws Exception {
        Optional<MemberStatus> existing = find(members(), node);
        if (existing.isPresent()) {
            requireSame(existing.get(), addresses, isObserver);
            return existing;
        }
        // Tunnels lead only to members, so from outside the group's network the check has to follow the change.
        boolean isInside = group.connector().isInsideNetwork();
        if (isInside) {
            requireReachable(node, addresses.client);
        }
        var request = request(MemberAction.ADD_MEMBER, node, addresses.raft, addresses.client, addresses.http);
        new MemberChange(group, request.setObserver(isObserver).build(), Objects::nonNull).make();
        String problem = isInside ? "" : reachPatiently(node, addresses.client);
        if (!problem.isEmpty()) {
            throw CommandException.failed(node + " was added without a vote, but does not answer at client-address "
                    + addresses.client + ": " + problem + "; correct the address with 'dsfm member set'");
        }
        return Optional.empty();
    }

    /** Like {@link #reach}, but allows the node that opens the tunnel some time to learn the address. */
    private String reachPatiently(String node, HostPort client) throws Exception {
        long endNanos = System.nanoTime() + SPREAD_NANOS;
        String problem = reach(node, client);
        while (!problem.isEmpty() && System.nanoTime() - endNanos < 0) {
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
            problem = reach(node, client);
        }
        return problem;
    }

    private static void requireSame(MemberStatus existing, MemberAddresses addresses, boolean isObserver)
            throws CommandException {
        String is = existing.getNode() + " is already a member, so nothing was changed: ";
        if (!isAt(addresses.raft, existing.getRaftAddress()) || !isAt(addresses.client, existing.getClientAddress())) {
            throw CommandException.failed(is + "raft-address=" + existing.getRaftAddress() + ", client-address="
                    + existing.getClientAddress() + "; if it has moved, use 'dsfm member set'");
        }
        if (existing.getObserver() != isObserver) {
            throw CommandException.failed(is + (isObserver ? "it is not an observer" : "it is an observer")
                    + "; to change that, remove it, delete its data, and add it again");
        }
    }

    /**
     * Changes a member's addresses; null keeps an address.
     *
     * @return false if the addresses were already as given
     */
    boolean set(String node, @Nullable HostPort raft, @Nullable HostPort client, @Nullable HostPort http)
            throws Exception {
        if (client != null) {
            requireReachable(node, client);
        }
        var request = request(MemberAction.SET_MEMBER, node, raft, client, http).build();
        Predicate<@Nullable MemberStatus> hasMoved = member -> member != null
                && isAt(raft, member.getRaftAddress())
                && isAt(client, member.getClientAddress())
                && isAt(http, member.getHttpAddress());
        return new MemberChange(group, request, hasMoved).make();
    }

    private static boolean isAt(@Nullable HostPort wanted, String address) {
        return wanted == null || wanted.toString().equals(address);
    }

    /** Checks that the node answers at the client address, because clients will be redirected there. */
    private void requireReachable(String node, HostPort client) throws Exception {
        String problem = reach(node, client);
        if (!problem.isEmpty()) {
            NodeRequests.application(group); // any answer shows whether this command is inside the group's network
            problem = group.connector().isInsideNetwork() ? problem : reachPatiently(node, client);
        }
        if (!problem.isEmpty()) {
            throw CommandException.failed(
                    node + " does not answer at client-address " + client + ", so nothing was changed: " + problem);
        }
    }

    /** Returns why the node does not answer at this address; empty if it does. */
    private String reach(String node, HostPort client) throws Exception {
        group.connector().addMember(node, client, null);
        NodeAnswer<?> answer = NodeRequests.ask(new NodeAddress(node, client), group, NodeRequests.WELCOME);
        if (answer.value() == null) {
            return answer.reason();
        }
        return answer.address().node().equals(node)
                ? ""
                : "the address belongs to " + answer.address().node();
    }

    /**
     * Promotes a learner as soon as it has caught up.
     *
     * @return false if it was already a voter
     */
    boolean promote(String node) throws Exception {
        Optional<Boolean> promoted;
        do {
            promoted = tryPromote(node, List.of(RefusalCause.TARGET_BEHIND));
        } while (promoted.isEmpty());
        return promoted.get();
    }

    /** Tries a promotion. Pauses and returns empty if it is refused for one of the given transient reasons. */
    private Optional<Boolean> tryPromote(String node, List<RefusalCause> transientReasons) throws Exception {
        MemberRequest request = request(MemberAction.PROMOTE_MEMBER, node).build();
        MemberChange change = new MemberChange(group, request, member -> member != null && member.getVotes());
        try {
            return Optional.of(change.make());
        } catch (CommandException e) {
            boolean isTransient = transientReasons.contains(change.lastCause());
            if (!isTransient || GroupLeader.isOver(group)) {
                throw e;
            }
            Thread.sleep(GroupLeader.PAUSE_MILLIS);
            return Optional.empty();
        }
    }

    /**
     * Removes a node, transferring leadership first if it is the leader.
     *
     * @return false if it was not a member
     */
    boolean remove(String node) throws Exception {
        Status leader = GroupLeader.status(group);
        if (leader.getNode().equals(node)) {
            transferLeadership(leader);
        }
        return new MemberChange(group, request(MemberAction.REMOVE_MEMBER, node).build(), Objects::isNull).make();
    }

    private void transferLeadership(Status leader) throws Exception {
        NodeAddress address = GroupLeader.await(group).address();
        String reason = "there is no other voter";
        ExitCode exitCode = ExitCode.FAILED;
        Deque<NodeAddress> targets = leader.getMembersList().stream()
                .filter(member -> member.getVotes() && !member.getNode().equals(leader.getNode()))
                .map(NodeAddress::of)
                .collect(Collectors.toCollection(ArrayDeque::new));
        for (int attempts = 0; !targets.isEmpty(); attempts++) {
            NodeAddress target = targets.remove();
            TransferAttempt attempt = TransferAttempt.make(group, address, target, attempts);
            NodeAnswer<Void> answer = attempt.answer();
            if (answer.isOk()) {
                return;
            }
            reason = answer.reason();
            exitCode = answer.exitCode();
            if (attempt.isTooEarly() && !GroupLeader.isOver(group)) {
                targets.add(target);
                Thread.sleep(GroupLeader.PAUSE_MILLIS);
            }
        }
        if (!GroupLeader.status(group).getNode().equals(leader.getNode())) {
            return; // an election intervened, or the transfer succeeded after its timeout
        }
        throw new CommandException(
                exitCode,
                leader.getNode() + " is the leader and could not transfer leadership, so it was not removed: "
                        + reason);
    }

    /**
     * Replaces a member with a new node, skipping any steps that an earlier call has completed.
     *
     * @return false if there was nothing left to do
     */
    boolean replace(String old, String node, MemberAddresses addresses) throws Exception {
        if (old.equals(node)) {
            throw CommandException.usage(
                    "a node cannot replace itself: node=" + node
                            + "; to keep the id, start the node with an empty data directory, and run 'dsfm member set' if its address has changed");
        }
        List<MemberStatus> members = members();
        MemberStatus either = find(members, old)
                .or(() -> find(members, node))
                .orElseThrow(() -> CommandException.failed(
                        "no such member, so nothing was changed: node=" + old + ", accepted: " + names(members)
                                + "; if it is already removed, use 'dsfm member add' and 'dsfm member promote'"));
        boolean isObserver = either.getObserver();
        boolean votes = either.getNode().equals(old) ? either.getVotes() : !isObserver;
        Optional<MemberStatus> existing = find(members, node);
        if (existing.isPresent()) {
            requireSame(existing.get(), addresses, isObserver);
        } else if (holdsAddress(either, addresses)) {
            vacate(old, node, addresses, isObserver);
        }
        for (boolean isChanged = existing.isEmpty(); ; isChanged = true) {
            List<MemberStatus> now = members();
            switch (ReplacementStep.next(find(now, old), find(now, node), votes)) {
                case ADD -> add(node, addresses, isObserver);
                // The leader soon marks a voter that has just failed as away, and it is then removed first.
                case PROMOTE -> tryPromote(node, List.of(RefusalCause.TARGET_BEHIND, RefusalCause.TOO_FEW_VOTERS));
                case REMOVE -> remove(old);
                case NONE -> {
                    return isChanged;
                }
            }
        }
    }

    /** Whether the new node has taken over an address of an old node that is gone. */
    private static boolean holdsAddress(MemberStatus old, MemberAddresses addresses) {
        // A shared client address needs no further evidence, because the new node must answer there.
        return isAt(addresses.client, old.getClientAddress())
                || old.getAway() && isAt(addresses.raft, old.getRaftAddress());
    }

    /** Removes the old node before adding the new one, since two members cannot share an address. */
    private void vacate(String old, String node, MemberAddresses addresses, boolean isObserver) throws Exception {
        boolean isMemberAddress =
                members().stream().anyMatch(member -> isAt(addresses.client, member.getClientAddress()));
        if (isMemberAddress || group.connector().isInsideNetwork()) {
            requireReachable(node, addresses.client);
        }
        remove(old);
        try {
            add(node, addresses, isObserver);
        } catch (CommandException e) {
            throw new CommandException(
                    e.exitCode(),
                    old + " was removed, but " + node + " was not added: " + e.getMessage()
                            + "; finish with 'dsfm member add'" + (isObserver ? "" : " and 'dsfm member promote'"),
                    e);
        }
    }

    static List<String> names(List<MemberStatus> members) {
        return members.stream().map(MemberStatus::getNode).toList();
    }

    static Optional<MemberStatus> find(List<MemberStatus> members, String node) {
        return members.stream().filter(member -> member.getNode().equals(node)).findFirst();
    }

    private static MemberRequest.Builder request(MemberAction action, String node) {
        return MemberRequest.newBuilder().setAction(action).setNode(node);
    }

    private static MemberRequest.Builder request(
            MemberAction action,
            String node,
            @Nullable HostPort raft,
            @Nullable HostPort client,
            @Nullable HostPort http) {
        return request(action, node)
                .setRaftAddress(Objects.toString(raft, ""))
                .setClientAddress(Objects.toString(client, ""))
                .setHttpAddress(Objects.toString(http, ""));
    }
}
