package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.system.Workspace.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs CI's check on the real reports of a module whose tests fail and skip themselves in every way. */
@Timeout(600)
final class CheckReportsIT {

    private static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path CHECK =
            Path.of("src/test/java/io/dsfm/system/CheckReports.java").toAbsolutePath();
    private static final String POM = """
            <project>
                <modelVersion>4.0.0</modelVersion>
                <parent>
                    <groupId>io.dsfm</groupId>
                    <artifactId>dsfm-parent</artifactId>
                    <version>${revision}</version>
                    <relativePath>%s</relativePath>
                </parent>
                <artifactId>skips</artifactId>
                <dependencies>
                    <dependency>
                        <groupId>org.junit.jupiter</groupId>
                        <artifactId>junit-jupiter</artifactId>
                    </dependency>
                </dependencies>
            </project>
            """;
    private static final String IMPORTS = """
            import static org.junit.jupiter.api.Assumptions.abort;
            import java.util.List;
            import org.junit.jupiter.api.*;
            import org.junit.jupiter.params.ParameterizedTest;
            import org.junit.jupiter.params.provider.*;
            """;
    private static final Map<String, String> SKIPPING =
            Map.of("MethodsTest", """
            @Test void runs() {}
            @Test void assumed() { abort(); }
            @Test @Disabled void disabled() {}
            @Test @Tag("slow") void notSelected() {}
            @ParameterizedTest @ValueSource(ints = {1, 2}) void oneCase(int i) { if (i == 2) abort(); }
            @ParameterizedTest @MethodSource("source") void noCases(int i) {}
            static List<Integer> source() { return abort(); }
            @TestFactory List<DynamicTest> factory() { return abort(); }
            @Nested @Disabled class Inner {
                @Test void nested() {}
            }

            @Test @Tag("slow") @Tag("extended") void extended() {}
            """, "SetUpTest", """
            @BeforeAll static void setUp() { abort(); }
            @Test void afterSetUp() {}
            """, "MisnamedTests", """
            @Test void neverFound() {}
            """);
    private static final Map<String, String> FAILING = Map.of("FailingTest", """
            @Test void fails() { Assertions.fail(); }
            @Test void throwsException() { throw new IllegalStateException(); }
            """, "TearDownTest", """
            @Test void beforeTearDown() {}
            @AfterAll static void tearDown() { Assertions.fail(); }
            """);

    @TempDir
    private Path directory;

    @Test
    @Tag("extended")
    void rejectsFailedTestsAndSkippedOnesThatAreNotListed() throws Exception {
        Workspace module = new Workspace(directory.toRealPath());
        Path parent = ROOT.resolve("pom.xml");
        module.write("pom.xml", POM.formatted(module.directory().relativize(parent)));
        runTests(module, SKIPPING);

        assertThat(problems(module, "# nothing"))
                .containsExactly(
                        "MethodsTest#assumed",
                        "MethodsTest#disabled",
                        "MethodsTest#factory",
                        "MethodsTest#nested",
                        "MethodsTest#noCases",
                        "MethodsTest#notSelected",
                        "MethodsTest#oneCase",
                        "MisnamedTests#neverFound",
                        "SetUpTest#afterSetUp");

        assertThat(problems(module, "# nothing", "all")).contains("MethodsTest#extended");
        assertThat(problems(module, "# nothing", "any"))
                .contains("MethodsTest#assumed")
                .doesNotContain("MethodsTest#notSelected");

        String allowed = """
                MethodsTest: a whole class
                MisnamedTests#neverFound: one method
                SetUpTest without data: external data
                """;
        assertThat(problems(module, allowed)).isEmpty();

        module.write("data", "");
        assertThat(problems(module, allowed)).containsExactly("SetUpTest#afterSetUp");

        runTests(module, FAILING);
        assertThat(problems(module, allowed + "SetUpTest: listed\nFailingTest: listed\nTearDownTest: listed"))
                .map(test -> test.replaceAll("TearDownTest#.*", "TearDownTest"))
                .containsExactly("FailingTest#fails", "FailingTest#throwsException", "TearDownTest");
    }

    /** Adds classes to the module, and runs Maven as CI does. */
    private static void runTests(Workspace module, Map<String, String> classes)
            throws IOException, InterruptedException {
        for (Map.Entry<String, String> each : classes.entrySet()) {
            String name = each.getKey();
            module.write("src/test/java/" + name + ".java", IMPORTS + "class " + name + " {\n" + each.getValue() + "}");
        }
        Map<String, String> environment = Map.of("MAVEN_OPTS", "-XX:TieredStopAtLevel=1");
        module.start(environment, "mvn", "-B", "-ntp", "-P!checks", "-Dmaven.test.failure.ignore", "test")
                .finish();
    }

    private static List<String> problems(Workspace module, String allowed) throws IOException, InterruptedException {
        return problems(module, allowed, "default");
    }

    /** Returns the tests that the check rejects, and requires an exit code to match. */
    private static List<String> problems(Workspace module, String allowed, String required)
            throws IOException, InterruptedException {
        module.write(".ci/allowed-skips", allowed);
        String java = System.getProperty("java.home") + "/bin/java";
        try (Program check = module.start(Map.of(), java, "-XX:TieredStopAtLevel=1", CHECK.toString(), required)) {
            int exitCode = check.process().waitFor();
            List<String> tests = check.output()
                    .lines()
                    .filter(line -> line.startsWith("skipped: ") || line.startsWith("failed: "))
                    .map(line -> line.split(": ", -1)[1])
                    .toList();
            assertThat(exitCode).as(check.output()).isEqualTo(tests.isEmpty() ? 0 : 1);
            return tests;
        }
    }
}
