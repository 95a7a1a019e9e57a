package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.testkit.ChildJvm.Observation;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TimeZone;
import java.util.stream.Stream;

/** The main class of an {@link ChildJvm}: executes requests from standard input until it is closed. */
final class ChildJvmMain {

    /** Reported by a JVM that has Flight Recorder. */
    static final String WATCHES = "with flight recorder";

    private static final int MAX_TEXT = 10_000;

    private final DataInputStream in = new DataInputStream(System.in);
    private final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(System.out));
    private final List<StateMachineProvider> providers = new ArrayList<>();
    /** Files that do not count as left behind. */
    private final Set<Path> excusedFiles = new HashSet<>();

    private boolean hasAllowedFiles;

    public static void main(String[] arguments) throws IOException {
        ChildJvmMain main = new ChildJvmMain();
        // Keep anything that the state machine prints out of the protocol stream.
        System.setOut(System.err);
        try {
            main.introduce();
            while (true) {
                main.run(main.in.readInt());
            }
        } catch (EOFException e) {
            // Exit even if the state machine has left threads running.
            System.exit(0);
        }
    }

    /** A logging backend may create its files at startup and never write to them, so that no recording shows whose they are. */
    private void startLogging() throws IOException {
        try {
            Class.forName("org.slf4j.LoggerFactory")
                    .getMethod("getILoggerFactory")
                    .invoke(null);
        } catch (ReflectiveOperationException | LinkageError e) {
            return; // the application does not use SLF4J, or will report the failure itself
        }
        excuseExistingFiles();
    }

    private void excuseExistingFiles() throws IOException {
        for (String directory : List.of("", System.getProperty("java.io.tmpdir"))) {
            try (Stream<Path> files = Files.walk(Path.of(directory).toAbsolutePath())) {
                files.forEach(excusedFiles::add);
            }
        }
    }

    private void introduce() throws IOException {
        startLogging();
        for (int left = in.readInt(); left > 0; left--) {
            ProviderName name = ProviderName.readFrom(in);
            providers.add(name.find().orElseThrow(() -> new IllegalArgumentException("not found: " + name)));
        }
        out.write(ChildJvm.MAGIC);
        out.writeUTF("locale " + Locale.getDefault().toLanguageTag() + ", time zone "
                + TimeZone.getDefault().getID() + ", charset " + Charset.defaultCharset() + ", "
                + (canWatch() ? WATCHES : "without flight recorder"));
        out.flush();
    }

    private void run(int variant) throws IOException {
        boolean isWatched = in.readBoolean();
        List<String> allowed = ChildJvm.readTexts(in);
        List<Step> steps = ChildJvm.readTexts(in).stream().map(StepText::parse).toList();
        StateMachineProvider provider = providers.get(variant);
        Variant named = new Variant(provider);
        if (isWatched && canWatch()) {
            try (IoRecorder watch = new IoRecorder(provider, allowed)) {
                // A text format may use files, so it must not run during the recording.
                write(Trace.of(named, steps, SafeText.HEXADECIMAL, watch));
                write(watch.observations());
                excusedFiles.addAll(watch.excusedFiles());
                hasAllowedFiles |= watch.hasAllowedFiles();
            }
            if (hasAllowedFiles) { // no recording shows its empty files, or those that its native code writes
                excuseExistingFiles();
            }
        } else {
            write(Trace.of(named, steps));
            write(List.of());
        }
        ChildJvm.writeTexts(out, excusedFiles);
        out.flush();
    }

    private static boolean canWatch() {
        return ModuleLayer.boot().findModule("jdk.jfr").isPresent();
    }

    private void write(Trace trace) throws IOException {
        out.writeInt(trace.digests().length);
        for (long digest : trace.digests()) {
            out.writeLong(digest);
        }
        out.writeUTF(shortened(trace.failure()));
        out.writeUTF(shortened(trace.last()));
        out.writeUTF(shortened(trace.lastBytes()));
    }

    private void write(List<Observation> observations) throws IOException {
        out.writeInt(observations.size());
        for (Observation observation : observations) {
            out.writeUTF(observation.check().name());
            out.writeInt(observation.step());
            out.writeUTF(shortened(observation.text()));
        }
    }

    private static String shortened(String text) {
        return text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + " ...";
    }
}
