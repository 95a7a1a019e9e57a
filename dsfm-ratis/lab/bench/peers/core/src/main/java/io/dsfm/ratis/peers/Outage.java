package io.dsfm.ratis.peers;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** How a leader is lost. */
enum Outage {
    /** Its process ends, so its host resets the connections. */
    KILL("kill -9 of the leader"),
    /** The same, while one follower has a {@link Lag}. */
    LAG("kill -9 of the leader, with one follower's execution " + Lag.BEHIND.toSeconds() + " s behind,"),
    /** Its process stops, and its host still acknowledges packets. */
    FREEZE("SIGSTOP of the leader"),
    /** Its host answers nothing, as after a power failure. It needs the {@link PrivateNetwork}. */
    VANISH("the loss of the leader's host");

    final String description;

    Outage(String description) {
        this.description = description;
    }

    /** Returns those that the command line names. */
    static List<Outage> selected() {
        return Stream.of(System.getProperty("bench.outages", "kill").split(",", -1))
                .map(name -> valueOf(name.toUpperCase(Locale.ROOT)))
                .toList();
    }

    /** Precedes the rate in the name of a measurement. */
    String prefix() {
        return (this == KILL ? "failover" : name().toLowerCase(Locale.ROOT)) + "-";
    }

    void begin(ServerCluster servers, Node leader) throws IOException, InterruptedException {
        switch (this) {
            case KILL, LAG -> servers.kill(leader);
            case FREEZE -> servers.suspend(leader);
            case VANISH -> PrivateNetwork.unplug(leader.index());
        }
    }

    /** Leaves the node ready for a start. */
    void end(ServerCluster servers, Node leader) throws IOException, InterruptedException {
        if (this == FREEZE || this == VANISH) {
            servers.kill(leader);
        }
        if (this == VANISH) {
            PrivateNetwork.plugIn(leader.index());
        }
    }
}
