package io.dsfm.ratis.bugs;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs the test that the first argument names, and writes its failures to the file that the second names. */
public final class OneTest {

    private OneTest() {}

    public static void main(String[] arguments) throws IOException {
        String test = "io.dsfm.ratis." + arguments[0];
        SummaryGeneratingListener summary = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(
                                        test.contains("#")
                                                ? DiscoverySelectors.selectMethod(test)
                                                : DiscoverySelectors.selectClass(test))
                                .build(),
                        summary);
        try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(Path.of(arguments[1])))) {
            summary.getSummary().printFailuresTo(out);
        }
        System.exit(0); // a bug may have left threads behind
    }
}
