package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import io.dsfm.check.observed.JvmDefaults;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Build;
import io.dsfm.check.project.Project;
import io.dsfm.ratis.application.jar.ApplicationClassPath;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A replay of every variant, with queries and restores, in a JVM with other defaults. A running JVM cannot change its
 * default charset. The request and the result are files in a private directory.
 *
 * @param classPaths those of the builds that the log needs, in the order of their use
 */
record ChildReplay(
        Logs.Log log,
        List<String> classPaths,
        String application,
        List<String> variants,
        List<Query> queries,
        Duration callTimeout)
        implements Serializable {

    private static final String REQUEST = "request";
    private static final String RESULT = "result";

    /** Only a backstop, since the child times each call itself. */
    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    /** A client's query, to be asked after the step with this sequence. */
    record Query(int call, long sequence, String caller, byte[] bytes) implements Serializable {}

    /**
     * Something that a replay has produced at or after the step with this sequence.
     *
     * @param call the number of the query that an answer belongs to, and otherwise 0
     */
    record Value(String variant, Kind kind, long sequence, int call, byte[] bytes) implements Serializable {

        /** Failures agree whatever their messages, which may be localized. */
        boolean agreesWith(Value other) {
            return kind == other.kind && (kind == Kind.FAILURE || Arrays.equals(bytes, other.bytes));
        }
    }

    enum Kind {
        /** The reply, events and timer changes of a step. */
        OUTPUT,
        /** The state's digest. */
        STATE,
        /** The answer to a query. */
        ANSWER,
        /** The description of an exception or a hang, in UTF-8. */
        FAILURE,
        /** A hash of the snapshot's bytes. */
        SNAPSHOT
    }

    static ChildReplay of(Application application, Replays replays) {
        List<String> classPaths = Stream.concat(
                        Stream.ofNullable(application.earlier()), Stream.of(application.current()))
                .map(build -> Project.join(build.classPath()))
                .toList();
        List<Query> queries = new ArrayList<>();
        for (QueryWindow window : replays.queries()) {
            Call call = window.query();
            queries.add(new Query(
                    call.number(),
                    window.firstSequence(),
                    call.request().caller(),
                    call.request().bytes()));
        }
        Build current = application.current();
        return new ChildReplay(
                replays.log(),
                classPaths,
                current.first().application(),
                current.names(),
                queries,
                replays.callTimeout());
    }

    /** Runs the child, and returns its values. */
    List<Value> run(JvmDefaults defaults) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("dsfm-check-replay");
        try {
            write(directory.resolve(REQUEST), this);
            int heapMegabytes = (int) (Runtime.getRuntime().maxMemory() >> 20);
            List<String> flags = new ArrayList<>(defaults.flags());
            flags.add("-XX:-CrashOnOutOfMemoryError"); // as on a node, an impossible allocation fails only its call
            Path output = directory.resolve("output");
            Process child = new ProcessBuilder(
                            NodeCommandLine.of(ChildReplay.class, heapMegabytes, flags, List.of(directory.toString())))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                if (!child.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || child.exitValue() != 0) {
                    Files.copy(output, System.err);
                    throw new IOException("the replay with " + defaults + " failed, and check.log has its output");
                }
            } finally {
                child.destroyForcibly();
            }
            return List.of((Value[]) read(directory.resolve(RESULT)));
        } finally {
            FileTree.delete(directory);
        }
    }

    /** The child's entry point. Its argument is the directory. */
    public static void main(String[] arguments) {
        // Blocks an application's System.exit, so that the recorder can report it.
        Runtime.getRuntime().addShutdownHook(new Thread(new Semaphore(0)::acquireUninterruptibly));
        int exitCode = 1;
        try {
            ChildReplay request = (ChildReplay) read(Path.of(arguments[0], REQUEST));
            write(Path.of(arguments[0], RESULT), request.replayAll());
            exitCode = 0;
        } catch (Exception | Error e) {
            e.printStackTrace(System.err);
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private Value[] replayAll() throws CommandException, IOException, InterruptedException {
        List<Value> values = new ArrayList<>();
        for (String variant : variants) {
            List<StateMachineProvider> builds = new ArrayList<>();
            for (String classPath : classPaths) {
                builds.add(Build.load(new ApplicationClassPath(classPath).entries())
                        .select(application, List.of(variant))
                        .first());
            }
            ValueProbe probe = new ValueProbe(variant, queries, new Restores(List.of(builds), null));
            values.addAll(probe.values(new Recorder(log, builds, List.of(), probe).run(callTimeout)));
        }
        // Snapshots come last, since one whose bytes differ in every JVM would hide the differences after it.
        values.sort(Comparator.comparing(value -> value.kind() == Kind.SNAPSHOT));
        return values.toArray(Value[]::new);
    }

    private static void write(Path file, Object content) throws IOException {
        try (ObjectOutputStream out = new ObjectOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.writeObject(content);
        }
    }

    private static Object read(Path file) throws IOException {
        try (ObjectInputStream in = new ObjectInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            return in.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException("cannot read " + file, e);
        }
    }
}
