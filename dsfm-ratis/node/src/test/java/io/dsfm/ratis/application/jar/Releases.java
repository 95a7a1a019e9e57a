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

    private Releases() {}

    /**
     * Makes a jar.
     *
     * @param provider the name of the provider's class
     * @param sources each with one top-level class
     */
    public static Path compile(Path jar, String provider, String... sources) {
        try {
            Path work = Files.createTempDirectory(jar.toAbsolutePath().getParent(), "release");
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
            pack(work.resolve("classes"), jar, provider);
            return jar;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (java.net.URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void pack(Path classes, Path jar, String provider) throws IOException {
        try (OutputStream file = Files.newOutputStream(jar);
                JarOutputStream out = new JarOutputStream(file);
                Stream<Path> all = Files.walk(classes)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(
                        new JarEntry(classes.relativize(each).toString().replace('\\', '/')));
                Files.copy(each, out);
            }
            out.putNextEntry(new JarEntry("META-INF/services/" + StateMachineProvider.class.getName()));
            out.write(provider.getBytes(java.nio.charset.StandardCharsets.UTF_8));
        }
    }
}
