package io.dsfm.ratis.application.version;

import static java.lang.Integer.parseInt;

import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of a process that loads both versions and searches for a minimal counterexample. It reads a
 * {@link #request} from standard input and writes a recording to standard output.
 */
public final class SearchMain {

    /** After this long, the search returns the best counterexample so far. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SearchMain() {}

    /** Encodes a search as one value per line, followed by the recording. A null jar stands for the class path. */
    public static String request(
            MinimalCounterexample search, @Nullable Path earlierJar, @Nullable Path laterJar, List<String> recording) {
        ComparedVersions versions = search.versions();
        return String.join(
                "\n",
                write(versions.earlier(), earlierJar),
                Integer.toString(versions.earlierVersion()),
                write(versions.later(), laterJar),
                Integer.toString(search.outputBytesMax()),
                search.kind(),
                String.join("\n", recording));
    }

    private static String write(StateMachineProvider build, @Nullable Path jar) {
        return build.application() + "\n" + build.variant() + "\n" + (jar == null ? "" : jar.toAbsolutePath());
    }

    private static StateMachineProvider read(BufferedReader in) throws IOException {
        String application = in.readLine();
        String variant = in.readLine();
        String jar = in.readLine();
        return Variants.find(application, variant, jar);
    }

    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        System.setOut(System.err); // keep the application's output off the protocol stream
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        StateMachineProvider earlier = read(in);
        int earlierVersion = parseInt(in.readLine());
        StateMachineProvider later = read(in);
        int outputBytesMax = parseInt(in.readLine());
        String kind = in.readLine();
        List<String> recording = in.lines().toList();

        ComparedVersions versions = new ComparedVersions(earlier, "earlier", earlierVersion, later, "later");
        MinimalCounterexample.find(versions, outputBytesMax, kind, recording, TIMEOUT)
                .forEach(out::println);
        out.flush();
        Runtime.getRuntime().halt(0); // even if the application started non-daemon threads
    }
}
