package io.dsfm.ratis.core;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The core is pure, and its packages form layers. */
@AnalyzeClasses(packages = ArchitectureTest.CORE, importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

    static final String CORE = "io.dsfm.ratis.core";

    @ArchTest
    static final ArchRule coreDependsOnLittle = classes()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    CORE + "..",
                    "io.dsfm.statemachine",
                    "io.dsfm.statemachine.internal",
                    "org.agrona",
                    "org.agrona.collections",
                    "org.HdrHistogram",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule coreIsPure = noClasses()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "java.util.concurrent..",
                            "java.time..",
                            "java.net..",
                            "java.nio.file..",
                            "java.nio.channels..",
                            "org.slf4j..")
                    .or(com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf(
                            Thread.class,
                            ThreadLocal.class,
                            java.io.File.class,
                            java.io.FileInputStream.class,
                            java.io.FileOutputStream.class,
                            java.io.RandomAccessFile.class,
                            java.util.Random.class,
                            java.util.Date.class,
                            java.util.Timer.class,
                            java.util.UUID.class)));

    @ArchTest
    static final ArchRule coreReadsNoClockAndNoDice = noClasses()
            .that()
            .resideInAPackage(CORE + "..")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(Math.class, "random");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching(CORE + ".(**)").should().beFreeOfCycles();

    @ArchTest
    static void eachLayerUsesOnlyThoseAfterIt(JavaClasses classes) {
        String[] layers = Stream.of("election", "release", "fault", "race", "base")
                .map(name -> CORE + "." + name + "..")
                .toArray(String[]::new);
        classes()
                .that()
                .doNotHaveSimpleName("package-info")
                .should()
                .resideInAnyPackage(layers)
                .check(classes);
        for (int layer = 1; layer < layers.length; layer++) {
            noClasses()
                    .that()
                    .resideInAPackage(layers[layer])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(Arrays.copyOf(layers, layer)))
                    .check(classes);
        }
    }

    @Test
    void theRulesFailWhereTheyAreBroken() {
        JavaClasses impure = new ClassFileImporter().importClasses(Impure.class);

        assertThat(List.of(coreDependsOnLittle, coreIsPure, coreReadsNoClockAndNoDice))
                .allMatch(rule -> rule.evaluate(impure).hasViolation());
    }

    /** Uses a concurrent queue, a clock and a library. */
    static final class Impure {
        void readClock(ConcurrentLinkedQueue<Long> times) {
            assertThat(times.add(System.nanoTime())).isTrue();
        }
    }
}
