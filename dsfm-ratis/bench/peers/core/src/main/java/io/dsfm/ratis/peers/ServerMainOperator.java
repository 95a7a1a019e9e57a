package io.dsfm.ratis.peers;

import io.dsfm.ratis.harness.process.LineProcess;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Operates servers that follow the protocol of {@link ServerMain}. */
final class ServerMainOperator implements Operator {

    @Override
    public ProcessBuilder process(Node node) {
        List<String> arguments = node.cluster().toArguments();
        arguments.add(0, Integer.toString(node.index()));
        return java(node.jvmOptions(), ServerMain.class, arguments);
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

    /** A JVM with the class path of this process, but none of its options. */
    static ProcessBuilder java(List<String> options, Class<?> program, List<String> arguments) {
        List<String> command = new ArrayList<>(options);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }
}
