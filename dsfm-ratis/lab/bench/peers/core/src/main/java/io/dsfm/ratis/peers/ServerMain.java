package io.dsfm.ratis.peers;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The main class of a server process.
 *
 * <p>It prints {@code BENCH ready} once its node has started, possibly before there is a leader. It then answers each
 * {@code state} line on standard input with {@code BENCH state <count> <digest>} in decimal, and each {@code snapshot} line with
 * {@code BENCH snapshot ok} or an error. At the end of the input, it shuts down gracefully. The benchmark ignores all
 * other output.
 */
public final class ServerMain {

    static final String READY = "BENCH ready";
    static final String STATE = "BENCH state ";
    static final String SNAPSHOT = "BENCH snapshot ";

    private ServerMain() {}

    static List<String> commandFor(Node node) {
        List<String> arguments = node.cluster().toArguments();
        arguments.add(0, Integer.toString(node.index()));
        return java(node.jvmOptions(), ServerMain.class, arguments);
    }

    /** A JVM with the class path of this process, but none of its options. */
    static List<String> java(List<String> options, Class<?> program, List<String> arguments) {
        List<String> command = new ArrayList<>(options);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), program.getName()));
        command.addAll(arguments);
        return command;
    }

    public static void main(String[] args) throws Exception {
        Cluster cluster = Cluster.fromArguments(Arrays.copyOfRange(args, 1, args.length));
        Node node = new Node(cluster, Integer.parseInt(args[0]));
        CountingStateMachine machine = new CountingStateMachine();
        AutoCloseable server;
        try {
            server = SystemUnderTest.named(cluster.system()).startServer(node, machine);
        } catch (Throwable e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
            return;
        }
        System.out.println(READY);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = commands.readLine(); command != null; command = commands.readLine()) {
            if (command.equals("state")) {
                CountingStateMachine.State state = machine.state();
                System.out.println(STATE + state.count() + " " + state.digest());
            } else if (command.equals("snapshot")) {
                System.out.println(SNAPSHOT + snapshot(server));
            }
        }
        server.close();
        System.exit(0);
    }

    private static String snapshot(AutoCloseable handle) {
        if (!(handle instanceof Server server)) {
            return "this system takes no snapshots";
        }
        try {
            server.snapshot();
            return "ok";
        } catch (Exception e) {
            return e.toString();
        }
    }
}
