package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/** A checksum of the classes in builds' jars. It ignores paths and timestamps, and anything that is not a jar. */
public final class Fingerprint {

    private static final Pattern BUILD_RECORD = Pattern.compile(".*/|META-INF/(MANIFEST\\.MF|maven/.*)");

    /** Remembered, because a build tool may overwrite a jar that a node has loaded. */
    private static final Map<StateMachineProvider, Map<Path, Long>> LOADED =
            Collections.synchronizedMap(new WeakHashMap<>());

    private Fingerprint() {}

    /** Returns the {@linkplain #ofContent fingerprint} of each location of a build, as it was at the first call. */
    public static Map<Path, Long> ofContents(StateMachineProvider build) {
        return LOADED.computeIfAbsent(
                build, key -> files(key).collect(Collectors.toMap(path -> path, Fingerprint::ofContent)));
    }

    /** Returns the jars and class directories of a build. */
    static Stream<Path> files(StateMachineProvider build) {
        return locations(build)
                .filter(url -> url.getProtocol().equals("file"))
                .map(Fingerprint::pathOf)
                .distinct();
    }

    static Path pathOf(URL location) {
        try {
            return Path.of(URI.create(location.toString()));
        } catch (IllegalArgumentException e) {
            return new File(location.getPath()).toPath(); // some class loaders do not escape their URLs
        }
    }

    /**
     * Returns a checksum of a jar's classes and resources, or 0 if it is not a jar. A rebuild of the same content has the
     * same checksum. The log stores it, so the formula must not change.
     */
    public static long ofContent(Path file) {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            return 1
                    | jar.stream()
                            .filter(entry ->
                                    !BUILD_RECORD.matcher(entry.getName()).matches())
                            .mapToLong(entry -> Digest64.append(
                                    Digest64.of(entry.getName().getBytes(StandardCharsets.UTF_8)),
                                    entry.getSize() << 32 | entry.getCrc()))
                            .sum();
        } catch (IOException | IllegalArgumentException e) {
            return 0;
        }
    }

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
        if (build instanceof VariantJar jar) {
            return Stream.of(jar.loader().getURLs());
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
