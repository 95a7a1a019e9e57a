package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Ties a client to one group id, so that it never mixes the results of two groups of the same name. The id is either
 * given, or that of the first node that serves the client. A mere welcome does not pin, since it may come from a node
 * with stale data. Links to nodes with another id, or with none yet, are closed before their frames are handled.
 * Older nodes do not state an id, and are accepted.
 *
 * <p>Threading: the client's event loop.
 */
final class GroupPin {

    private volatile String id;
    /** While there is no id: the link that has served the client. Its node sends a new welcome once it has an id. */
    private @Nullable NodeLink serving;
    /** The last welcome that was accepted with the id known, so that most frames need no further check. */
    private @Nullable Welcome accepted;

    /** Creates the pin; {@code id} is empty if it is not known in advance. */
    GroupPin(String id) {
        this.id = id;
    }

    /** Returns the group id, or an empty string while it is not known. Any thread. */
    String id() {
        return id;
    }

    /** Validates a group id from the options, and returns it in lower case. */
    static String parse(String id) {
        if (!id.matches("|[0-9a-fA-F]{16}")) {
            throw new IllegalArgumentException("invalid group id: groupId=" + id
                    + ", accepted: 16 hexadecimal digits, as 'dsfm status' shows them");
        }
        return id.toLowerCase(Locale.ROOT);
    }

    boolean admits(NodeLink link, NodeFrame frame) {
        return admits(link, frame.hasSessionOpened() || frame.hasAnswer() || frame.hasSubscribed());
    }

    /** Whether to handle a frame. {@code isService} means that the frame serves a request of the client. */
    @SuppressWarnings("ReferenceEquality") // comparing the messages' contents would slow down every frame
    boolean admits(NodeLink link, boolean isService) {
        Welcome welcome = link.welcome();
        if (welcome == null || welcome == accepted) {
            return true;
        }
        String found = welcome.getGroupIdentity();
        if (id.isEmpty()) {
            if (link == serving || isService) {
                serving = link;
                id = found;
            }
        } else if (!welcome.hasGroupIdentity() || found.equals(id)) {
            accepted = welcome;
        } else if (found.isEmpty()) {
            link.close("has no data yet");
            return false;
        } else {
            link.reject("belongs to another group of this name: groupId=" + found + ", accepted: " + id);
            return false;
        }
        return true;
    }
}
