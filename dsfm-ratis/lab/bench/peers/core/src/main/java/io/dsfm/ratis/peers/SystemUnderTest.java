package io.dsfm.ratis.peers;

import java.util.List;
import java.util.ServiceLoader;

/**
 * A replicated state machine product to measure. Implementations are loaded with {@link ServiceLoader}.
 *
 * <p>The benchmark starts each server through {@link #operator}, and calls {@link #connect} in its own process.
 */
public interface SystemUnderTest {

    /** Finds a system on the class path. */
    static SystemUnderTest named(String name) {
        return ServiceLoader.load(SystemUnderTest.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(system -> system.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such system on the class path: name=" + name));
    }

    /** The name on the command line and in results. */
    String name();

    /** The configurations to measure, in order. */
    List<Setup> setups();

    /**
     * Starts a node in the current process. Called by {@link ServerMain}.
     *
     * @param machine the service to replicate: apply each committed request once, in log order, and return its output
     *     to the client
     * @return a handle that stops the node; a {@link Server} if the system has an operations setup
     */
    default AutoCloseable startServer(Node node, CountingStateMachine machine) throws Exception {
        throw new UnsupportedOperationException("a system must implement startServer or operator: name=" + name());
    }

    /** Operates the servers. Override this for a system that has its own server program. */
    default Operator operator(Cluster cluster) {
        return new ServerMainOperator(this);
    }

    /** Connects a client. May block until the cluster has a leader. */
    ClusterClient connect(Cluster cluster) throws Exception;

    /** The command line of a server. A different main class must follow the protocol of {@link ServerMain}. */
    default List<String> serverCommand(Node node) {
        return ServerMain.commandFor(node);
    }
}
