package io.dsfm.ratis.application.jar;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * A checksum of all that a configured build's outputs can depend on: its classes, resources and libraries, its variant and
 * its settings. The version does not identify a build, because nothing forces its author to raise it.
 *
 * <p>Threading: any thread.
 */
public final class BuildIdentity {
    /** The checksums of files as each loader first saw them, because a build tool may overwrite them later. */
    private static final Map<ClassLoader, Map<Path, Long>> LOADED = new WeakHashMap<>();

    private BuildIdentity() {}

    /** Returns the checksum, which ignores paths and timestamps. */
    public static synchronized long of(Build build, Path dataDirectory) {
        Class<?> hosted = Variants.unwrap(build.provider()).hostedClass();
        Map<Path, Long> known = LOADED.computeIfAbsent(hosted.getClassLoader(), loader -> new HashMap<>());
        long code = files(build.provider())
                .map(file -> file.toAbsolutePath().normalize())
                .distinct()
                .mapToLong(file -> known.computeIfAbsent(file, unused -> checksum(file, hosted, dataDirectory)))
                .sum();
        String options = optionsOf(build) + OlderBudgets.jvmOptions();
        return Digest64.append(Digest64.of(options.getBytes(StandardCharsets.UTF_8)), code);
    }

    /** Returns a checksum of an instance's variant and settings, and of its program's command and the files that this names. */
    public static long ofProfile(Build build) {
        var process = build.profile().process();
        List<String> command = process == null ? List.of() : process.command();
        long files = command.stream()
                .map(File::new)
                .filter(file -> file.isFile() && file.canRead())
                .mapToLong(file -> ofFile("", file.toPath()))
                .sum();
        return Digest64.append(Digest64.of((optionsOf(build) + command).getBytes(StandardCharsets.UTF_8)), files);
    }

    private static String optionsOf(Build build) {
        // The disk engine's settings never reach the application.
        Map<String, String> settings = build.usesDiskEngine()
                ? Map.of()
                : new TreeMap<>(build.profile().settings());
        return build.profile().variant() + settings;
    }

    private static Stream<Path> files(StateMachineProvider provider) {
        Stream<Path> own = Fingerprint.files(provider);
        boolean isBuiltIn = provider.hostedClass().getName().startsWith("io.dsfm.");
        if (provider instanceof VariantJar || isBuiltIn) {
            return own;
        }
        // An embedded application can use any jar of its program.
        List<Path> classPath = new ApplicationClassPath(System.getProperty("java.class.path", "")).entries();
        return Stream.concat(own, classPath.stream().filter(Files::isRegularFile));
    }

    private static long checksum(Path location, Class<?> hosted, Path dataDirectory) {
        if (!Files.isDirectory(location)) {
            return Fingerprint.ofContent(location);
        }
        boolean hasUnrelatedFiles = Stream.of(Path.of(""), dataDirectory)
                .anyMatch(inner -> inner.toAbsolutePath().normalize().startsWith(location));
        if (!hasUnrelatedFiles) {
            return ofTree(location, Integer.MAX_VALUE, "");
        }
        // A class path such as "." also has logs and data, so only the application's classes count.
        String topPackage = hosted.getPackageName().replaceFirst("\\..*", "");
        return ofTree(location.resolve(topPackage), topPackage.isEmpty() ? 1 : Integer.MAX_VALUE, ".class");
    }

    private static long ofTree(Path root, int depth, String suffix) {
        if (!Files.isDirectory(root)) {
            return 0;
        }
        try (Stream<Path> all = Files.walk(root, depth, FileVisitOption.FOLLOW_LINKS)) {
            return all.filter(file -> file.toString().endsWith(suffix) && Files.isRegularFile(file))
                    .mapToLong(file -> ofFile(root.relativize(file).toString(), file))
                    .sum();
        } catch (IOException | UncheckedIOException e) {
            return ThreadLocalRandom.current().nextLong(); // a build that cannot be read counts as changed
        }
    }

    private static long ofFile(String name, Path file) {
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return Digest64.append(
                    Digest64.of(name.getBytes(StandardCharsets.UTF_8)),
                    in.getChecksum().getValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
