package io.dsfm.ratis.jar;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** A checksum of the classes in builds' jars. It ignores paths and timestamps, and anything that is not a jar. */
public final class Fingerprint {

    private Fingerprint() {}

    /** Returns the checksum, which does not depend on the order of the builds. */
    public static long of(List<StateMachineProvider> builds) {
        return builds.stream()
                .flatMap(Fingerprint::locations)
                .map(URL::toString)
                .distinct()
                .mapToLong(Fingerprint::ofJar)
                .distinct()
                .sum();
    }

    private static Stream<URL> locations(StateMachineProvider build) {
        if (build instanceof VariantJar jar && jar.loader() instanceof BuildLoader loader) {
            return Stream.of(loader.getURLs());
        }
        CodeSource source = build.hostedClass().getProtectionDomain().getCodeSource();
        return Stream.ofNullable(source == null ? null : source.getLocation());
    }

    private static long ofJar(String location) {
        try (ZipFile jar = new ZipFile(new File(new URI(location)))) {
            return jar.stream()
                    .filter(entry -> entry.getName().endsWith(".class"))
                    .mapToLong(entry -> Digest64.mix(entry.getCrc()))
                    .sum();
        } catch (IOException | URISyntaxException | IllegalArgumentException e) {
            return 0;
        }
    }
}
