package io.dsfm.ratis;

import io.dsfm.ratis.cluster.FreePorts;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Free ports that no parallel test JVM takes, even while the node that uses them is stopped. A JVM claims a block of TCP
 * ports for its lifetime by binding the UDP port at the start of the block.
 */
public final class TestPorts {

    private static final int BLOCK = 50;
    private static final int TRIES_MAX = 12_000;
    private static final Map<Integer, DatagramSocket> CLAIMS = new HashMap<>();

    private TestPorts() {}

    /** Returns {@code count} distinct ports. */
    public static synchronized List<Integer> find(int count) {
        List<Integer> found = new ArrayList<>();
        for (int tries = 0; found.size() < count; tries++) {
            if (tries == TRIES_MAX) {
                throw new AssertionError("other processes have claimed all ports");
            }
            int port = FreePorts.find(1).get(0);
            if (CLAIMS.containsKey(port / BLOCK) || tryClaim(port / BLOCK)) {
                found.add(port);
            }
        }
        return found;
    }

    private static boolean tryClaim(int block) {
        try {
            CLAIMS.put(block, new DatagramSocket(block * BLOCK, InetAddress.getLoopbackAddress()));
            return true;
        } catch (SocketException e) {
            return false;
        }
    }
}
