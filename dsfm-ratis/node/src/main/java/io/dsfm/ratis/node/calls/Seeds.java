package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.config.HostPort;
import java.util.List;

/**
 * The addresses with which the next client of a peer starts. If the configured ones lead to two groups of one name, the wrong
 * group might always answer first. So after a refusal, each address is tried alone. The client learns the other members from it.
 *
 * <p>Threading: one thread.
 */
final class Seeds {
    private static final int ALL = -1;

    private final List<HostPort> addresses;
    private int current = ALL;

    Seeds(List<HostPort> addresses) {
        this.addresses = addresses;
    }

    List<HostPort> current() {
        return current == ALL ? addresses : List.of(addresses.get(current));
    }

    void onWrongGroup() {
        advance();
    }

    void onNoAnswer() {
        if (current != ALL) {
            advance();
        }
    }

    private void advance() {
        current = current + 1 < addresses.size() ? current + 1 : ALL;
    }
}
