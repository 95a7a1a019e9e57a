package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import java.io.IOException;
import java.util.Map;

/** Operates servers that follow the protocol of {@link ServerMain}. */
record ServerMainOperator(SystemUnderTest system) implements Operator {

    @Override
    public ProcessBuilder process(Node node) {
        return new ProcessBuilder(system.serverCommand(node));
    }

    @Override
    public String startedLine(Node node) {
        return ServerMain.READY;
    }

    @Override
    public State state(Node node, LineProcess server) throws IOException, InterruptedException {
        server.send("state");
        String[] numbers = server.awaitLine(ServerMain.STATE, TIMEOUT).split(" ", -1);
        return new State(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }

    @Override
    public void snapshot(Map<Node, LineProcess> servers) throws IOException, InterruptedException {
        for (LineProcess server : servers.values()) {
            server.send("snapshot");
            String outcome = server.awaitLine(ServerMain.SNAPSHOT, TIMEOUT);
            if (!outcome.equals("ok")) {
                throw new IOException("a snapshot failed: " + outcome);
            }
        }
    }

    @Override
    public boolean stop(Node node, LineProcess server) throws IOException, InterruptedException {
        return server.stop(TIMEOUT);
    }
}
