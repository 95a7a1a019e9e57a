package io.dsfm.ratis.cluster;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Finds unused ports on the loopback interface.
 *
 * <p>The ports are below the ephemeral range (from 32,768 on Linux, from 49,152 elsewhere). Inside that range, an
 * outgoing connection could take the port of a node that is down, or a connection attempt could connect to itself.
 *
 * <p>Processes that use this class get different ports, even while the node that uses a port is down: a process claims a
 * block of TCP ports until it exits, by binding the UDP port at the start of the block. Only if no block is left do
 * they share. Any other program may bind a port before the caller does, so callers must be prepared to retry.
 */
public final class FreePorts {

    private static final int LOWEST = 20_000;
    private static final int COUNT = 12_000;
    private static final int SPREAD = 7_919;
    private static final int BLOCK = 50;

    /** By the first port of their block. They are never closed. */
    private static final Map<Integer, DatagramSocket> CLAIMS = new HashMap<>();

    /** Where the next search starts. Seeded from the pid, so that concurrent processes search different ranges. */
    private static int next = (int) (ProcessHandle.current().pid() * SPREAD % COUNT);

    private FreePorts() {}

    /** Returns {@code count} distinct free ports. */
    public static synchronized List<Integer> find(int count) {
        List<Integer> found = new ArrayList<>();
        addFree(found, count, FreePorts::tryClaim);
        addFree(found, count, port -> !found.contains(port));
        if (found.size() < count) {
            throw new ClusterException("not enough free ports: wanted=" + count + ", found=" + found.size() + ", from="
                    + LOWEST + ", to=" + (LOWEST + COUNT - 1));
        }
        return found;
    }

    /** Tries each port at most once, until there are {@code count}. */
    private static void addFree(List<Integer> found, int count, IntPredicate isAllowed) {
        for (int tried = 0; tried < COUNT && found.size() < count; tried++) {
            int port = LOWEST + next;
            next = (next + 1) % COUNT;
            if (isAllowed.test(port) && free(port)) {
                found.add(port);
            }
        }
    }

    /** Claims the port's block. Returns whether this process has it. */
    private static boolean tryClaim(int port) {
        int first = port - port % BLOCK;
        try {
            if (!CLAIMS.containsKey(first)) {
                CLAIMS.put(first, new DatagramSocket(first, InetAddress.getLoopbackAddress()));
            }
            return true;
        } catch (SocketException e) {
            return false;
        }
    }

    private static boolean free(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
