package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** Compiles sources into the jar of a release. */
public final class Releases {

    private static final Pattern NAME = Pattern.compile("(?s).*?package ([\\w.]+);.*?class (\\w+).*");

    /** Class files by name, for each list of sources. Many tests need the same ones, and javac would take most of their time. */
    private static final Map<List<String>, Map<String, byte[]>> COMPILED = new ConcurrentHashMap<>();

    private Releases() {}

    /**
     * Makes a jar.
     *
     * @param provider the name of the provider's class
     * @param sources each with one top-level class
     */
    public static Path compile(Path jar, String provider, String... sources) {
        Path directory = jar.toAbsolutePath().getParent();
        pack(COMPILED.computeIfAbsent(List.of(sources), texts -> javac(texts, directory)), jar, provider);
        return jar;
    }

    private static Map<String, byte[]> javac(List<String> sources, Path directory) {
        try {
            Path work = Files.createTempDirectory(directory, "release");
            List<String> arguments = new ArrayList<>(List.of(
                    "-d",
                    work.resolve("classes").toString(),
                    "-proc:none",
                    "-cp",
                    Path.of(StateMachineProvider.class
                                    .getProtectionDomain()
                                    .getCodeSource()
                                    .getLocation()
                                    .toURI())
                            .toString()));
            for (String source : sources) {
                Matcher name = NAME.matcher(source);
                assertThat(name.matches()).isTrue();
                Path file = work.resolve(name.group(2) + ".java");
                arguments.add(Files.writeString(file, source).toString());
            }
            JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
            assertThat(compiler.run(null, null, null, arguments.toArray(String[]::new)))
                    .isZero();
            return read(work.resolve("classes"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (java.net.URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Map<String, byte[]> read(Path classes) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(classes)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                files.put(classes.relativize(each).toString().replace('\\', '/'), Files.readAllBytes(each));
            }
        }
        return files;
    }

    private static void pack(Map<String, byte[]> classes, Path jar, String provider) {
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(file)) {
            for (Map.Entry<String, byte[]> each : classes.entrySet()) {
                out.putNextEntry(new JarEntry(each.getKey()));
                out.write(each.getValue());
            }
            out.putNextEntry(new JarEntry("META-INF/services/" + StateMachineProvider.class.getName()));
            out.write(provider.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
