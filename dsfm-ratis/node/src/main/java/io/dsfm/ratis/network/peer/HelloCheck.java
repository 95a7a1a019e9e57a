package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerReceiver;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks whether a peer's hello is compatible with this node. A rejection has the same text on both nodes and in both
 * directions, so that each node logs it once per peer.
 */
record HelloCheck(
        String group, String self, String membersDigest, Supplier<Introduction> introduction, Set<String> others) {

    /** Returns this node's group id if the peer names the same group, otherwise {@link Introduction#NONE}. */
    long groupIdFor(Hello received) {
        return received.group().equals(group) ? introduction.get().identity().getAsLong() : Introduction.NONE;
    }

    /** Reports a peer that has data for a group of this name, even if it is incompatible. */
    void reportData(Hello received, PeerReceiver receiver) {
        if (received.group().equals(group) && received.identity() != Introduction.NONE) {
            receiver.onData(received.from());
            if (received.to().equals(self)) {
                introduction.get().claims().onClaim(received.from(), received.identity(), received.claim());
            }
        }
    }

    /** Throws an exception with the reason if the nodes are incompatible. */
    void require(Hello received) throws IOException {
        Hello own = new Hello(group, self, received.from(), membersDigest)
                .with(introduction.get(), ClientAddresses.UNKNOWN, Hello.UNKNOWN);
        if (!received.group().equals(own.group()) || !received.to().equals(own.from())) {
            throw new IOException("wrong group or node; 'members' must be the same in every node's configuration:"
                    + " found group=" + received.group() + ", from=" + received.from() + ", to=" + received.to()
                    + "; accepted: group=" + own.group() + ", to=" + own.from());
        }
        boolean isFirst = own.from().compareTo(received.from()) < 0;
        Hello first = isFirst ? own : received;
        Hello second = isFirst ? received : own;
        String nodes = ": group=" + own.group() + ", nodes=" + first.from() + " and " + second.from();
        // A node with this group's data may be a member, even the leader, that this node does not know about yet.
        boolean hasData = own.identity() != Introduction.NONE && received.identity() == own.identity();
        boolean isKnown = others.contains(received.from()) || hasData;
        if (!isKnown || !received.hasMembers(own.membersDigest())) {
            throw new IOException("member list mismatch" + nodes
                    + "; 'members' in both files must list the same nodes in the same order, with the same"
                    + " raft-address and client-address. Fix the wrong file and restart that node. To add a node"
                    + " to a running group, use 'dsfm member add'");
        }
        if (!received.hasApplication(own)) {
            throw new IOException("application mismatch" + nodes + "; "
                    + each(first, second, HelloCheck::application)
                    + "; all nodes of a group must run the same application with the same specification version");
        }
        if (!received.hasIdentity(own)) {
            throw new IOException("group id mismatch" + nodes + "; "
                    + each(first, second, hello -> "group id " + HexFormat.of().toHexDigits(hello.identity()))
                    + "; one node was restored from a backup, or the group was re-created without its data. Find out"
                    + " which data holds the results that clients have seen before you delete any");
        }
    }

    private static String each(Hello first, Hello second, Function<Hello, String> property) {
        return first.from() + " has " + property.apply(first) + ", " + second.from() + " has " + property.apply(second);
    }

    private static String application(Hello hello) {
        return "application " + hello.application() + " with specification version " + hello.specificationVersion();
    }
}
