package io.dsfm.ratis.network.http;

import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Tracks the connections of an HTTP port. At {@link #MAX}, a new connection evicts the longest idle one, so that idle
 * connections cannot lock out a health check.
 *
 * <p>Threading: the HTTP thread.
 */
final class HttpConnections {

    static final int MAX = 64;
    /** Event subscribers are never idle, so they have a separate limit. */
    static final int LISTENERS_MAX = 16;

    /** Ordered by the time they became idle. */
    private final Set<Channel> idle = new LinkedHashSet<>();

    private final Set<Channel> busy = new HashSet<>();
    private final Set<Channel> listeners = new HashSet<>();

    /** Adds a connection as idle, or returns false if all slots are busy. */
    boolean tryAdd(Channel channel) {
        if (idle.size() + busy.size() >= MAX) {
            if (idle.isEmpty()) {
                return false;
            }
            Channel oldest = idle.iterator().next();
            idle.remove(oldest);
            oldest.close();
        }
        idle.add(channel);
        return true;
    }

    void onBusy(Channel channel) {
        idle.remove(channel);
        busy.add(channel);
    }

    void onIdle(Channel channel) {
        if (busy.remove(channel)) {
            idle.add(channel);
        }
    }

    /** Takes a subscriber slot, if one is free. */
    boolean tryListen(Channel channel) {
        return listeners.size() < LISTENERS_MAX && listeners.add(channel);
    }

    void onClosed(Channel channel) {
        listeners.remove(channel);
        idle.remove(channel);
        busy.remove(channel);
    }

    void closeAll() {
        new ArrayList<>(idle).forEach(Channel::close);
        new ArrayList<>(busy).forEach(Channel::close);
    }
}
