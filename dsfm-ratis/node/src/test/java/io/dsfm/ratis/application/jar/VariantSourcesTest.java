package io.dsfm.ratis.application.jar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceConfigurationError;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VariantSourcesTest {

    /** Supplies the variants named in a resource, and insists on its own context class loader. */
    private static final String SOURCE = """
            import io.dsfm.statemachine.*;
            import java.util.*;

            public class Listed implements VariantSource {
                record Variant(String application, String variant, int specificationVersion) implements StateMachineProvider {
                    public StateMachine create() {
                        throw new UnsupportedOperationException(Thread.currentThread().getContextClassLoader().getName());
                    }
                }

                public List<StateMachineProvider> variants(ClassLoader loader) {
                    if (loader != Listed.class.getClassLoader() || loader != Thread.currentThread().getContextClassLoader()) {
                        throw new AssertionError("wrong class loader");
                    }
                    List<StateMachineProvider> variants = new ArrayList<>();
                    try (Scanner names = new Scanner(loader.getResourceAsStream("names"))) {
                        names.forEachRemaining(name -> variants.add(switch (name) {
                            case "invalid" -> throw new IllegalArgumentException("no handler for Transfer");
                            case "bug" -> throw new IllegalStateException("a bug");
                            default -> new Variant("listed", name, 1);
                        }));
                    }
                    return variants;
                }
            }
            """;

    @TempDir
    private static Path classes;

    @BeforeAll
    static void compile() throws Exception {
        Path api = Path.of(VariantSource.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path file = Files.writeString(classes.resolve("Listed.java"), SOURCE);
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", api.toString(), file.toString()))
                .isZero();
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(VariantSource.class.getName()), "Listed");
    }

    @BeforeEach
    void listTwoVariants() throws IOException {
        list("heap disk");
    }

    @Test
    void variantsOnTheApplicationsClassPathRunWithItsLoader() {
        List<StateMachineProvider> found = onApplicationClassPath();

        assertThat(found).extracting(StateMachineProvider::variant).containsExactly("heap", "disk");
        assertThat(found).allMatch(Variants::isFromSource);
        assertThatThrownBy(found.get(0)::create).hasMessage("application");
    }

    @Test
    void variantsOnTheProgramsClassPathAreFoundAndYieldToTheApplications() throws Exception {
        URL[] urls = {classes.toUri().toURL()};
        try (URLClassLoader program = new URLClassLoader(urls, getClass().getClassLoader())) {
            ContextLoader context = new ContextLoader(program);

            assertThat(context.call(() -> Variants.all(new ApplicationClassPath(""))))
                    .extracting(Variants::nameOf)
                    .containsOnlyOnce("listed/heap", "listed/disk");
            assertThat(context.call(VariantSourcesTest::onApplicationClassPath))
                    .hasSize(2)
                    .allMatch(Variants::isFromSource);
        }
    }

    @Test
    void aJarOpensByVariantNameOrWithItsFirstVariant() throws Exception {
        assertThat(VariantJar.open(classes, "listed", "disk").variant()).isEqualTo("disk");
        assertThat(VariantJar.open(classes, "listed", "").variant()).isEqualTo("heap");
        assertThatThrownBy(() -> VariantJar.open(classes, "listed", "tape"))
                .hasMessageEndingWith("has=listed/heap, listed/disk");
    }

    @Test
    void anInvalidVariantIsReportedInTheSourcesWords() throws Exception {
        list("heap invalid");

        assertThatThrownBy(VariantSourcesTest::onApplicationClassPath)
                .isInstanceOf(ServiceConfigurationError.class)
                .hasMessage("no handler for Transfer");
        assertThatThrownBy(() -> VariantJar.open(classes, "listed", "heap"))
                .isInstanceOf(IOException.class)
                .hasMessage("the jar has an invalid variant: jar=" + classes + ", no handler for Transfer");
    }

    @Test
    void aSourceThatFailsIsNamed() throws Exception {
        list("bug");

        assertThatThrownBy(VariantSourcesTest::onApplicationClassPath)
                .isInstanceOf(ServiceConfigurationError.class)
                .hasMessage("Listed failed: java.lang.IllegalStateException: a bug");
    }

    private static void list(String names) throws IOException {
        Files.writeString(classes.resolve("names"), names);
    }

    private static List<StateMachineProvider> onApplicationClassPath() {
        return Variants.all(new ApplicationClassPath(classes.toString())).stream()
                .filter(provider -> provider.application().equals("listed"))
                .toList();
    }
}
