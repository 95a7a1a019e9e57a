package io.dsfm.ratis;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.dsfm.ratis.stored.history.WritingFixture;
import io.dsfm.ratis.wire.RatisFixture;
import io.netty.bootstrap.Bootstrap;
import java.io.File;
import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.ratis.server.storage.RaftStorage;
import org.junit.jupiter.api.Test;

/** Which package may know which: what the packages' descriptions promise. */
@AnalyzeClasses(
        packages = {"io.dsfm.ratis", "io.dsfm.statemachine", "io.dsfm.export"},
        importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {

    private static final String RATIS = "io.dsfm.ratis.";
    private static final String EXPORT = "io.dsfm.export";

    @ArchTest
    static final ArchRule apiDependsOnNothing = classes()
            .that()
            .resideInAPackage("io.dsfm.statemachine")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "io.dsfm.statemachine", "io.dsfm.statemachine.internal");

    /** It runs beside the application, so it brings little with it. */
    @ArchTest
    static final ArchRule theHostProgramKnowsNoLibraryAndNoNode = noClasses()
            .that()
            .haveSimpleName("HostMain")
            .should()
            .transitivelyDependOnClassesThat(resideOutsideOfPackages(
                    "java..",
                    RATIS + "application.host",
                    RATIS + "application.jar..",
                    RATIS + "core..",
                    RATIS + "support.disk",
                    RATIS + "support.memory",
                    "io.dsfm.statemachine",
                    "io.dsfm.statemachine.internal",
                    "org.agrona..",
                    "org.jspecify..",
                    "",
                    "com.sun.management",
                    "javax..",
                    "jdk..",
                    "sun.."));

    @ArchTest
    static final ArchRule backupIsAFormatOnly = classes()
            .that()
            .resideInAPackage(RATIS + "stored.backup.format")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "stored.backup.format", "org.jspecify..");

    /** The benchmark runs plain Ratis for comparison, and is not part of a node. */
    @ArchTest
    static final ArchRule onlyTheWallKnowsApacheRatis = noClasses()
            .that()
            .resideOutsideOfPackages(
                    RATIS + "raft.server",
                    RATIS + "raft.rpc",
                    RATIS + "raft.storage",
                    RATIS + "raft.log",
                    RATIS + "raft.segment",
                    RATIS + "bench..")
            .should()
            .dependOnClassesThat(resideInAPackage("org.apache.ratis.."));

    /** Everything else uses the interfaces in {@code raft}. */
    @ArchTest
    static final ArchRule onlyTheWiringKnowsTheRatisServer = noClasses()
            .that()
            .resideOutsideOfPackages(RATIS + "raft.server", RATIS + "node", RATIS + "embedded", RATIS + "bench..")
            .should()
            .dependOnClassesThat(resideInAPackage(RATIS + "raft.server"));

    @ArchTest
    static final ArchRule onlyTheRatisServerKnowsItsRpc = noClasses()
            .that()
            .resideOutsideOfPackages(RATIS + "raft.server", RATIS + "raft.rpc", RATIS + "bench..")
            .should()
            .dependOnClassesThat(resideInAPackage(RATIS + "raft.rpc"));

    @ArchTest
    static final ArchRule theWallKnowsNoNode = knowsNothingOf(
            "raft", "node..", "client..", "network.gateway..", "proto..", "network.peer", "cli..", "bench..");

    /** Elsewhere a name that cannot be looked up would hold up an event loop. */
    @ArchTest
    static final ArchRule connectionsAreMadeByTheTransport =
            noClasses().that().resideOutsideOfPackage(RATIS + "wire").should().callConstructor(Bootstrap.class);

    @ArchTest
    static final ArchRule storedDataIsOnlyRead = noClasses()
            .that()
            .resideInAnyPackage(RATIS + "stored.history", RATIS + "raft.segment", RATIS + "stored.verify")
            .should()
            .callMethodWhere(target(nameMatching("(write|create|delete|move|copy|truncate|set|force|tryLock|lock).*"))
                    .and(target(owner(assignableTo(Files.class).or(assignableTo(FileChannel.class))))))
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(File.class, FileOutputStream.class, RandomAccessFile.class, RaftStorage.class)
            .orShould()
            .accessField(StandardOpenOption.class, "WRITE")
            .orShould()
            .accessField(StandardOpenOption.class, "APPEND");

    @ArchTest
    static final ArchRule storedDataKnowsFormatsOnly = knowsNothingOf(
            "stored.history", "client..", "network.gateway..", "wire..", "proto..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule replayKnowsNoNetworkAndNoPicture = knowsNothingOf(
            "stored.replay", "client..", "network.gateway..", "wire..", "proto..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule loaderConnectsToNoGroup =
            knowsNothingOf("loader", "client..", "wire..", "node..", "stored..");

    @ArchTest
    static final ArchRule nobodyUsesWhatRatisRelocated =
            noClasses().should().dependOnClassesThat(resideInAPackage("org.apache.ratis.thirdparty.io.."));

    @ArchTest
    static final ArchRule clientKnowsNoServer =
            knowsNothingOf("client", "network.gateway..", "node..", "core..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule gatewayKnowsOnlyTheProtocolAndTheConfiguration =
            knowsNothingOf("network.gateway", "client..", "node..", "core..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule httpKnowsNothingOfNodes = classes()
            .that()
            .resideInAPackage(RATIS + "network.http")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    RATIS + "network.http",
                    RATIS + "support.thread",
                    RATIS + "tls",
                    RATIS + "wire",
                    "io.netty..",
                    "org.jspecify..",
                    "org.slf4j..");

    @ArchTest
    static final ArchRule metricsKnowRegistriesOnly = classes()
            .that()
            .resideInAPackage(RATIS + "support.metrics")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..", RATIS + "support.metrics", "com.codahale.metrics..", "io.prometheus..", "org.jspecify..");

    @ArchTest
    static final ArchRule wireKnowsOnlyTheProtocol = knowsNothingOf(
            "wire", "client..", "network.gateway..", "node..", "core..", "config..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule configKnowsNobody = knowsNothingOf(
            "config", "client..", "network.gateway..", "node..", "core..", "wire..", "proto..", "cli..", "bench..");

    @ArchTest
    static final ArchRule tlsKnowsFilesAndHandlersOnly = knowsNothingOf(
            "tls",
            "client..",
            "network.gateway..",
            "node..",
            "core..",
            "proto..",
            "cli..",
            "bench..",
            "cluster..",
            "peer..");

    @ArchTest
    static final ArchRule reportsKnowNothingOfTheProduct = classes()
            .that()
            .resideInAPackage(RATIS + "harness.report")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "harness.report", "com.fasterxml.jackson..", "org.jspecify..");

    @ArchTest
    static final ArchRule agentNeedsOnlyTheJdkAndAsm = classes()
            .that()
            .resideInAPackage(RATIS + "harness.agent")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", "org.jspecify..", "org.objectweb.asm", RATIS + "harness.agent");

    @ArchTest
    static final ArchRule peerKnowsOnlyTheNetwork = knowsNothingOf(
            "peer", "client..", "network.gateway..", "node..", "core..", "config..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule nodeKnowsNoCommand = knowsNothingOf("node", "cli..", "bench..");

    /** The exceptions are clients themselves: the API port, whose options its host builds, the courier, the live page and the warm-up. */
    @ArchTest
    static final ArchRule nodeKnowsNoClient = noClasses()
            .that()
            .resideInAPackage(RATIS + "node..")
            .and()
            .haveSimpleNameNotEndingWith("ApiHost")
            .and()
            .resideOutsideOfPackages(RATIS + "node.calls", RATIS + "node.monitoring.live", RATIS + "node.warmup")
            .should()
            .dependOnClassesThat(resideInAPackage(RATIS + "client.."));

    @ArchTest
    static final ArchRule onlyTheApiPortKnowsGrpcAndServices = noClasses()
            .that()
            .resideOutsideOfPackage(EXPORT + ".worker")
            .and()
            .resideOutsideOfPackage(RATIS + "api..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    RATIS + "api..", "io.grpc..", "com.google.common..", "com.google.gson..", "io.dsfm.service.."));

    @ArchTest
    static final ArchRule workersKnowOnlyTheClientAndServices = classes()
            .that()
            .resideInAPackage(EXPORT + ".worker")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    EXPORT,
                    EXPORT + ".worker",
                    RATIS + "client",
                    RATIS + "config",
                    RATIS + "stream",
                    RATIS + "tls",
                    "io.dsfm.service..",
                    "com.google.protobuf",
                    "java..",
                    "org.jspecify..",
                    "org.slf4j"));

    /** It reaches the group as a client does, and its node only through {@code network.api}. */
    @ArchTest
    static final ArchRule apiPortKnowsNoInternalsOfTheNode = noClasses()
            .that()
            .resideInAPackage(RATIS + "api..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    RATIS + "node..",
                    RATIS + "stored..",
                    RATIS + "core..",
                    RATIS + "network.gateway",
                    RATIS + "network.peer",
                    RATIS + "peer.."));

    @ArchTest
    static final ArchRule nobodyKnowsTheExporter = noClasses()
            .that()
            .resideOutsideOfPackage(EXPORT + "..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(EXPORT + "..", "org.apache.kafka..", "org.postgresql.."));

    /** A node uses no database. It only passes on the application's own calls of {@code DriverManager}. */
    @ArchTest
    static final ArchRule onlyTheExporterUsesJdbc = noClasses()
            .that()
            .resideOutsideOfPackages(EXPORT + "..", RATIS + "application.jar.jvm")
            .should()
            .dependOnClassesThat(resideInAPackage("java.sql.."));

    /** So the libraries work with the shaded client, whose own libraries have other names. */
    @ArchTest
    static final ArchRule exportLibrariesKnowOnlyTheClient = classes()
            .that()
            .resideInAnyPackage(EXPORT, EXPORT + ".jdbc", EXPORT + ".kafka")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax..",
                    EXPORT,
                    EXPORT + ".jdbc",
                    EXPORT + ".kafka",
                    RATIS + "client",
                    RATIS + "config",
                    RATIS + "proto",
                    RATIS + "stream",
                    RATIS + "tls",
                    RATIS + "wire",
                    "org.apache.kafka..",
                    "org.jspecify..",
                    "org.slf4j..");

    /** The diagram in {@code docs/internals/architecture.md}. */
    @ArchTest
    static void theNodeModuleIsLayered(JavaClasses classes) {
        assertLayers(classes, RATIS, "embedded node cluster stored application raft network peer support core");
    }

    @ArchTest
    static void aRunningNodeIsLayered(JavaClasses classes) {
        String layers = "warmup monitoring calls upgrade preflight request snapshot group release query instance";
        assertLayers(classes, RATIS + "node.", layers);

        JavaPackage node = classes.getPackage(RATIS + "node");
        assertThat(node.getSubpackages())
                .extracting(JavaPackage::getRelativeName)
                .containsExactlyInAnyOrder(layers.split(" "));
    }

    @ArchTest
    static final ArchRule onlyAnInstanceAndItsNodesExecutionChangeItsLife = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(InstanceLife|Instance|Execution)")
            .should()
            .callMethodWhere(target(nameMatching("on[A-Z].*|stop|allowRebuild|tryOffer|readmit|retry|betweenEntries"))
                    .and(target(owner(assignableTo(RATIS + "core.fault.recovery.InstanceLife")))));

    /** Only the warm-up, which starts nodes of its own, may use the wiring. */
    @ArchTest
    static final ArchRule aNodesPartsDoNotKnowTheirWiring = noClasses()
            .that()
            .resideInAPackage(RATIS + "node.*..")
            .and()
            .resideOutsideOfPackage(RATIS + "node.warmup")
            .should()
            .dependOnClassesThat(resideInAPackage(RATIS + "node"));

    /** Checks both the single packages of each tree, and its top packages with everything below them. */
    @ArchTest
    static void noTreeHasCycles(JavaClasses classes) {
        for (String tree : List.of("node", "stored", "application", "network", "support", "cli")) {
            for (String slice : List.of(".(**)", ".(*)..")) {
                slices().matching(RATIS + tree + slice)
                        .should()
                        .beFreeOfCycles()
                        .allowEmptyShould(true)
                        .check(classes);
            }
        }
    }

    /** Each layer, with its subpackages, may use only those after it. */
    private static void assertLayers(JavaClasses classes, String prefix, String layers) {
        String[] trees =
                Stream.of(layers.split(" ")).map(name -> prefix + name + "..").toArray(String[]::new);
        for (int layer = 1; layer < trees.length; layer++) {
            noClasses()
                    .that()
                    .resideInAPackage(trees[layer])
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(Arrays.copyOf(trees, layer)))
                    .check(classes);
        }
    }

    @ArchTest
    static final ArchRule onlyWireGatewayAndClientKnowNetty = noClasses()
            .that()
            .resideOutsideOfPackages(
                    RATIS + "wire..",
                    RATIS + "network.gateway..",
                    RATIS + "network.http..",
                    RATIS + "api..",
                    RATIS + "client..",
                    RATIS + "node..",
                    RATIS + "bench..",
                    RATIS + "network.peer..",
                    RATIS + "tls..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.netty.."));

    /** Agrona's buffers and queues need {@code --add-opens}, which a program that embeds a node does not have. */
    @ArchTest
    static final ArchRule needsNoJvmFlag =
            noClasses().should().dependOnClassesThat(resideInAPackage("org.agrona.concurrent.."));

    /** Using this class replaces the program's default handler for uncaught exceptions. */
    @ArchTest
    static final ArchRule leavesUncaughtExceptionsToTheProgram =
            noClasses().should().dependOnClassesThat().haveFullyQualifiedName("org.apache.ratis.util.ExitUtils");

    /** On two cores it has one thread, which a hung disk or the embedding program can occupy. */
    @ArchTest
    static final ArchRule nodesAndClientsAvoidTheCommonPool = noClasses()
            .that()
            .resideOutsideOfPackages(
                    RATIS + "cli..", RATIS + "cluster..", RATIS + "bench..", RATIS + "harness..", EXPORT + ".command..")
            .should()
            .callMethodWhere(DescribedPredicate.describe("runs in the common pool", ArchitectureTest::usesCommonPool));

    private static boolean usesCommonPool(JavaMethodCall call) {
        return call.getTargetOwner().getPackageName().equals("java.util.concurrent")
                && call.getName().matches("\\w+Async|delayedExecutor|commonPool")
                && call.getTarget().getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(Executor.class));
    }

    @ArchTest
    static final ArchRule threadKnowsNobody = classes()
            .that()
            .resideInAPackage(RATIS + "support.thread")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "support.thread", "org.jctools..", "org.jspecify..", "org.slf4j..");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching(RATIS + "(*)..").should().beFreeOfCycles().allowEmptyShould(true);

    private static ArchRule knowsNothingOf(String room, String... others) {
        String[] packages = new String[others.length];
        for (int i = 0; i < others.length; i++) {
            packages[i] = RATIS + others[i];
        }
        return noClasses()
                .that()
                .resideInAPackage(RATIS + room + "..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(packages))
                .allowEmptyShould(true);
    }

    @Test
    void theRulesFailWhereTheyAreBroken() {

        assertBroken(onlyTheWallKnowsApacheRatis, RatisFixture.class);
        assertBroken(storedDataIsOnlyRead, WritingFixture.Deletes.class);
        assertBroken(storedDataIsOnlyRead, WritingFixture.Truncates.class);
        assertBroken(storedDataIsOnlyRead, WritingFixture.Opens.class);
    }

    private static void assertBroken(ArchRule rule, Class<?> fixture) {
        assertThat(rule.evaluate(new ClassFileImporter().importClasses(fixture)).hasViolation())
                .as(rule.getDescription())
                .isTrue();
    }
}
