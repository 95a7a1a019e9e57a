package io.dsfm.ratis.node.group.membership;

import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.node.group.join.JoinCoordinator;
import io.dsfm.ratis.raft.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node with incomplete data poll the current voters, if they have changed while it was down. Replies carry only a
 * digest of the voters, so the node looks for a match among the nodes in its data and its configuration. It then rejoins
 * like an empty node whose configuration lists those voters. Nothing is persisted until its log confirms them.
 *
 * <p>Threading: {@link #onReported} on any thread; {@link #adopt} on the thread that sends the join polls.
 */
public final class ReportedVoters {

    /** Bounds the search, which tries every subset. */
    private static final int KNOWN_MAX = 10;

    private final String self;
    private final Members members;
    private final MembershipTracker tracker;
    private final JoinCoordinator join;
    private final AtomicReference<@Nullable MemberList> recognized = new AtomicReference<>();

    public ReportedVoters(String self, Members members, MembershipTracker tracker, JoinCoordinator join) {
        this.self = self;
        this.members = members;
        this.tracker = tracker;
        this.join = join;
    }

    /** Processes a version that is newer than this node's. */
    public void onReported(MembershipVersion version) {
        MemberList list = join.isRejoining() ? find(version) : null;
        // A node whose own role has changed has been removed, or has started Ratis in the wrong role.
        if (list != null && list.voterIds().contains(self) != members.list().isObserver(self)) {
            recognized.set(list);
        }
    }

    /** Switches to the recognized voters. Call it between polls, so that no reply is judged against half a switch. */
    public void adopt() {
        MemberList list = recognized.getAndSet(null);
        if (list == null || list.index() <= members.list().index()) {
            return;
        }

        List<String> polled = new ArrayList<>(list.voterIds());
        if (!polled.contains(self)) {
            polled.add(self);
        }
        if (join.tryChangeMembers(polled)) {
            tracker.onReported(list);
        }
    }

    /** Of the changes in progress, this matches only a removal, and yields the old voters. */
    private @Nullable MemberList find(MembershipVersion version) {
        Map<String, Member> byId = new TreeMap<>();
        members.allKnown()
                .filter(member -> member.role() == Role.VOTER)
                .forEach(member -> byId.putIfAbsent(member.node(), member));
        List<Member> known = List.copyOf(byId.values());
        if (known.size() > KNOWN_MAX) {
            return null;
        }

        for (int bits = 1; bits < (1 << known.size()); bits++) {
            List<Member> voters = subset(known, bits);
            List<String> ids = voters.stream().map(Member::node).toList();
            if (version.equals(MembershipVersion.of(version.index(), ids, ids))) {
                List<Member> observers = members.list().observers().stream()
                        .filter(member -> !ids.contains(member.node()))
                        .toList();
                return new MemberList(version.index(), voters, observers);
            }
        }
        return null;
    }

    private static List<Member> subset(List<Member> all, int bits) {
        return IntStream.range(0, all.size())
                .filter(index -> (bits & (1 << index)) != 0)
                .mapToObj(all::get)
                .toList();
    }
}
