package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.OnDiskProvider;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.MachineDirectories;
import io.dsfm.statemachine.testkit.ChildJvm.Observation;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import jdk.jfr.Category;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.Recording;
import jdk.jfr.StackTrace;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedMethod;
import jdk.jfr.consumer.RecordingFile;

/** Uses Flight Recorder to detect a state machine's use of files, sockets and threads. */
final class IoRecorder implements Trace.StepListener, AutoCloseable {

    private static final String STEP = "io.dsfm.testkit.Step";
    private static final Map<String, Check> EVENTS = Map.of(
            "jdk.FileRead", Check.FILE,
            "jdk.FileWrite", Check.FILE,
            "jdk.FileForce", Check.FILE,
            "jdk.SocketRead", Check.NETWORK,
            "jdk.SocketWrite", Check.NETWORK,
            "jdk.ProcessStart", Check.NETWORK,
            "jdk.ThreadStart", Check.THREAD);

    private final Recording recording = new Recording();
    private final StateMachineProvider provider;
    private final Libraries libraries;
    private final List<String> allowed;
    private final List<Path> classPath = Stream.of(
                    System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .flatMap(entry -> parse(entry).stream())
            .toList();
    private final Set<Path> excusedFiles = new HashSet<>();
    private boolean hasAllowedFiles;
    private StepEvent event = new StepEvent();

    /** Starts recording. {@code allowed} has prefixes of the names of methods, outside the JDK, that may do anything. */
    IoRecorder(StateMachineProvider provider, List<String> allowed) {
        this.provider = provider;
        this.libraries = new Libraries(List.of(provider.hostedClass()));
        this.allowed = allowed;
        EVENTS.keySet()
                .forEach(name -> recording.enable(name).withoutThreshold().withStackTrace());
        recording.enable(StepEvent.class).withoutThreshold().withoutStackTrace();
        recording.start();
    }

    @Override
    public void before(int step) {
        event = new StepEvent();
        event.step = step;
        event.begin();
    }

    @Override
    public void after() {
        event.commit();
    }

    /** Stops recording, and returns each distinct banned action. */
    List<Observation> observations() throws IOException {
        Path file = Files.createTempFile("watch", ".jfr");
        try {
            recording.stop();
            recording.dump(file);
            return observations(RecordingFile.readAllEvents(file));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private List<Observation> observations(List<RecordedEvent> events) {
        TreeMap<Instant, RecordedEvent> steps = new TreeMap<>();
        events.stream()
                .filter(event -> event.getEventType().getName().equals(STEP))
                .forEach(event -> steps.put(event.getStartTime(), event));
        List<Observation> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (RecordedEvent event : events) {
            Check check = EVENTS.get(event.getEventType().getName());
            if (check == null) {
                continue;
            }
            List<RecordedMethod> stack = stack(event);
            if (isExcused(event, stack)) {
                path(event).ifPresent(excusedFiles::add);
                hasAllowedFiles |= event.getEventType().getName().equals("jdk.FileWrite")
                        && stack.stream().anyMatch(this::isAllowed);
            } else if (isInCall(stack)) {
                Map.Entry<Instant, RecordedEvent> step = steps.floorEntry(event.getStartTime());
                String text = event.getEventType().getName() + " in " + culprit(event) + subject(event);
                if (seen.add(text)) {
                    found.add(new Observation(
                            check, step == null ? -1 : step.getValue().getInt("step"), text));
                }
            }
        }
        return found;
    }

    private static List<RecordedMethod> stack(RecordedEvent event) {
        return event.getStackTrace() == null
                ? List.of()
                : event.getStackTrace().getFrames().stream()
                        .map(RecordedFrame::getMethod)
                        .toList();
    }

    private static boolean isInCall(List<RecordedMethod> stack) {
        return stack.stream().anyMatch(method -> method.getType().getName().equals(TestInstance.class.getName()));
    }

    /** Whether the event is due to class loading, logging, allowed code, or a library that sets itself up. */
    private boolean isExcused(RecordedEvent event, List<RecordedMethod> stack) {
        if (Providers.isHost(provider) && isByHost(stack)) {
            return true;
        }
        if (provider instanceof OnDiskProvider && isOfPrivateDirectory(event, stack)) {
            return true;
        }
        boolean isBelowApplication = true;
        for (RecordedMethod method : stack) { // innermost first
            String type = method.getType().getName();
            if (type.equals(TestInstance.class.getName())) {
                return false;
            }
            if (type.equals("java.lang.ClassLoader")
                    || type.startsWith("jdk.internal.loader.")
                    || Libraries.isLogging(type)) {
                return true;
            }
            if (isAllowed(method)) {
                return true;
            }
            isBelowApplication &= !libraries.isApplication(type);
            if (isBelowApplication
                    && (method.getName().equals("<clinit>") || (!Libraries.isJdk(type) && readsClassPath(event)))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isOfPrivateDirectory(RecordedEvent event, List<RecordedMethod> stack) {
        boolean isByWrapper = stack.stream()
                .map(method -> method.getType().getName())
                .filter(type -> !Libraries.isJdk(type))
                .findFirst()
                .filter(Libraries::isOnDiskWrapper)
                .isPresent();
        String inPath = File.separator + MachineDirectories.PREFIX;
        return isByWrapper
                || path(event).filter(file -> file.toString().contains(inPath)).isPresent();
    }

    private boolean isAllowed(RecordedMethod method) {
        String type = method.getType().getName();
        return !Libraries.isJdk(type) && allowed.stream().anyMatch((type + "." + method.getName())::startsWith);
    }

    /** Whether the event is due to the library that hosts the application, which may keep the state in files. */
    private boolean isByHost(List<RecordedMethod> stack) {
        for (RecordedMethod method : stack) { // innermost first
            String type = method.getType().getName();
            for (Class<?> hosted = provider.hostedClass(); hosted != null; hosted = hosted.getSuperclass()) {
                if (type.equals(hosted.getName()) && !Libraries.isJdk(type)) {
                    return false;
                }
            }
            if (type.startsWith(provider.getClass().getPackageName() + ".")) {
                return true;
            }
        }
        return false;
    }

    /** Libraries look up their resources and services on first use. */
    private boolean readsClassPath(RecordedEvent event) {
        return event.getEventType().getName().equals("jdk.FileRead")
                && path(event)
                        .filter(file -> classPath.stream().anyMatch(file::startsWith))
                        .isPresent();
    }

    private static Optional<Path> path(RecordedEvent event) {
        return Optional.ofNullable(event.hasField("path") ? event.getString("path") : null)
                .map(name -> new File(name).getAbsolutePath())
                .flatMap(IoRecorder::parse);
    }

    private static Optional<Path> parse(String name) {
        try {
            return Optional.of(Path.of(name).normalize());
        } catch (InvalidPathException e) {
            return Optional.empty(); // not in this JVM's charset
        }
    }

    /** Returns the files that excused code has used. Call it after {@link #observations}. */
    Set<Path> excusedFiles() {
        return excusedFiles;
    }

    /** Whether allowed code has written files. Call it after {@link #observations}. */
    boolean hasAllowedFiles() {
        return hasAllowedFiles;
    }

    private static String culprit(RecordedEvent event) {
        for (RecordedFrame frame : event.getStackTrace().getFrames()) {
            String type = frame.getMethod().getType().getName();
            if (!Libraries.isJdk(type)) {
                return type + "." + frame.getMethod().getName() + ", line " + frame.getLineNumber();
            }
        }
        return "an unknown method";
    }

    private static String subject(RecordedEvent event) {
        for (String field : List.of("path", "host", "command")) {
            if (event.hasField(field)) {
                return ": " + event.getString(field);
            }
        }
        return event.hasField("thread") && event.getThread("thread") != null
                ? ": " + event.getThread("thread").getJavaName()
                : "";
    }

    @Override
    public void close() {
        recording.close();
    }

    /** Spans one step. */
    @Name(STEP)
    @Label("Step")
    @Category("DSFM test kit")
    @StackTrace(false)
    static final class StepEvent extends Event {
        @Label("Step")
        int step;
    }
}
