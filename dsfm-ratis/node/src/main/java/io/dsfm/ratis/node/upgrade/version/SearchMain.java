package io.dsfm.ratis.node.upgrade.version;

import io.dsfm.ratis.jar.Variants;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The entry point of a process that loads both versions and searches for a minimal counterexample. It reads a
 * {@link SearchRequest} from standard input and writes a recording to standard output.
 */
public final class SearchMain {

    /** After this long, the search returns the best counterexample so far. */
    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    private SearchMain() {}

    /** Runs one search. There are no arguments. */
    public static void main(String[] arguments) throws IOException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
        System.setOut(System.err); // keep the application's output off the protocol stream
        SearchRequest request;
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            request = SearchRequest.read(in);
        }
        ComparedVersions versions = new ComparedVersions(
                Variants.find(request.application(), request.earlierVariant(), request.earlierJar()),
                "earlier",
                request.earlierVersion(),
                Variants.find(request.application(), request.laterVariant(), request.laterJar()),
                "later");
        MinimalCounterexample.find(versions, request.outputBytesMax(), request.kind(), request.recording(), TIMEOUT)
                .forEach(out::println);
        out.flush();
        Runtime.getRuntime().halt(0); // even if the application started non-daemon threads
    }
}
