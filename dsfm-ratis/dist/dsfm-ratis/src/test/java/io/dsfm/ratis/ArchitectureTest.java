package io.dsfm.ratis;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.dsfm.ratis.core.ImpureFixture;
import io.dsfm.ratis.replay.stored.WritingFixture;
import io.dsfm.ratis.wire.RatisFixture;
import io.netty.bootstrap.Bootstrap;
import java.io.File;
import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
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
            .resideInAnyPackage("java..", "io.dsfm.statemachine");

    @ArchTest
    static final ArchRule coreDependsOnLittle = classes()
            .that()
            .resideInAPackage(RATIS + "core")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    RATIS + "core",
                    "io.dsfm.statemachine",
                    "org.agrona",
                    "org.agrona.collections",
                    "org.HdrHistogram",
                    "org.jspecify..");

    @ArchTest
    static final ArchRule coreIsPure = noClasses()
            .that()
            .resideInAPackage(RATIS + "core")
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
            .resideInAPackage(RATIS + "core")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "identityHashCode", Object.class)
            .orShould()
            .callMethod(Math.class, "random");

    /** Its program runs beside the application's, so it brings little with it. */
    @ArchTest
    static final ArchRule hostKnowsTheCoreOnly = classes()
            .that()
            .resideInAPackage(RATIS + "host")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..", RATIS + "host", RATIS + "core", RATIS + "jar", "io.dsfm.statemachine", "org.jspecify..");

    @ArchTest
    static final ArchRule jarKnowsTheApiOnly = classes()
            .that()
            .resideInAPackage(RATIS + "jar")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "jar", "io.dsfm.statemachine", "org.jspecify..");

    @ArchTest
    static final ArchRule backupIsAFormatOnly = classes()
            .that()
            .resideInAPackage(RATIS + "node.backup.format")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "node.backup.format", "org.jspecify..");

    /** The benchmark runs plain Ratis for comparison, and is not part of a node. */
    @ArchTest
    static final ArchRule onlyTheWallKnowsApacheRatis = noClasses()
            .that()
            .resideOutsideOfPackages(
                    RATIS + "raft.server",
                    RATIS + "raft.rpc",
                    RATIS + "raft.storage",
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
    static final ArchRule theWallKnowsNoNode =
            knowsNothingOf("raft", "node..", "client..", "gateway..", "proto..", "peer.socket", "cli..", "bench..");

    /** Elsewhere a name that cannot be looked up would hold up an event loop. */
    @ArchTest
    static final ArchRule connectionsAreMadeByTheTransport =
            noClasses().that().resideOutsideOfPackage(RATIS + "wire").should().callConstructor(Bootstrap.class);

    @ArchTest
    static final ArchRule storedDataIsOnlyRead = noClasses()
            .that()
            .resideInAnyPackage(RATIS + "replay.stored", RATIS + "raft.segment", RATIS + "verify")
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
            "replay.stored", "client..", "gateway..", "wire..", "proto..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule replayKnowsNoNetworkAndNoPicture =
            knowsNothingOf("replay", "client..", "gateway..", "wire..", "proto..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule nobodyUsesWhatRatisRelocated =
            noClasses().should().dependOnClassesThat(resideInAPackage("org.apache.ratis.thirdparty.io.."));

    @ArchTest
    static final ArchRule clientKnowsNoServer =
            knowsNothingOf("client", "gateway..", "node..", "core..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule gatewayKnowsOnlyTheProtocolAndTheConfiguration =
            knowsNothingOf("gateway", "client..", "node..", "core..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule httpKnowsNothingOfNodes = classes()
            .that()
            .resideInAPackage(RATIS + "http")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    RATIS + "http",
                    RATIS + "thread",
                    RATIS + "tls",
                    RATIS + "wire",
                    "io.netty..",
                    "org.jspecify..",
                    "org.slf4j..");

    @ArchTest
    static final ArchRule metricsKnowRegistriesOnly = classes()
            .that()
            .resideInAPackage(RATIS + "metrics")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..", RATIS + "metrics", "com.codahale.metrics..", "io.prometheus..", "org.jspecify..");

    @ArchTest
    static final ArchRule wireKnowsOnlyTheProtocol = knowsNothingOf(
            "wire", "client..", "gateway..", "node..", "core..", "config..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule configKnowsNobody = knowsNothingOf(
            "config", "client..", "gateway..", "node..", "core..", "wire..", "proto..", "cli..", "bench..");

    @ArchTest
    static final ArchRule tlsKnowsFilesAndHandlersOnly = knowsNothingOf(
            "tls", "client..", "gateway..", "node..", "core..", "proto..", "cli..", "bench..", "cluster..", "peer..");

    @ArchTest
    static final ArchRule reportsKnowNothingOfTheProduct = classes()
            .that()
            .resideInAPackage(RATIS + "harness.report")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "harness.report", "com.fasterxml.jackson..", "org.jspecify..");

    @ArchTest
    static final ArchRule peerKnowsOnlyTheNetwork = knowsNothingOf(
            "peer", "client..", "gateway..", "node..", "core..", "config..", "cli..", "bench..", "cluster..");

    @ArchTest
    static final ArchRule nodeKnowsNoCommand = knowsNothingOf("node", "cli..", "bench..", "cluster..", "replay");

    /** The exception is the API port's host, which builds the options of the port's client. */
    @ArchTest
    static final ArchRule nodeKnowsNoClient = noClasses()
            .that()
            .resideInAPackage(RATIS + "node..")
            .and()
            .haveSimpleNameNotEndingWith("ApiHost")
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

    /** It reaches the group as a client does, and its node only through {@code node.api}. */
    @ArchTest
    static final ArchRule apiPortKnowsNoInternalsOfTheNode = noClasses()
            .that()
            .resideInAPackage(RATIS + "api..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage(RATIS + "node..", RATIS + "core", RATIS + "gateway", RATIS + "peer..")
                            .and(not(resideInAPackage(RATIS + "node.api"))));

    @ArchTest
    static final ArchRule nobodyKnowsTheExporter = noClasses()
            .that()
            .resideOutsideOfPackage(EXPORT + "..")
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage(EXPORT + "..", "org.apache.kafka..", "java.sql..", "org.postgresql.."));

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

    /**
     * The subpackages of {@code node}, each with those that it may use, from what faces clients down to what faces the
     * disk. A subpackage without a row may use no other.
     */
    private static final String NODE_LAYERS = """
            request: coordination input election membership join release results
            status: monitoring health upgrade upgrade.shadow coordination snapshot.schedule membership join release \
            instance results snapshot log upgrade.version
            monitoring: health upgrade.shadow coordination input election membership release instance results snapshot
            erasure: snapshot.job release instance results snapshot log
            health: coordination election snapshot.job recovery release instance snapshot log lifecycle
            upgrade: upgrade.shadow upgrade.replica input snapshot.job release instance snapshot log upgrade.version
            upgrade.shadow: instance remote snapshot log upgrade.version
            upgrade.replica: instance snapshot log upgrade.version
            backup.archive: backup backup.format snapshot upgrade.version
            backup: backup.format join recovery results.store snapshot log upgrade.version
            coordination: snapshot.schedule election membership join recovery release instance results log lifecycle
            snapshot.schedule: snapshot.job membership release instance results snapshot log
            tables: api release instance snapshot log
            snapshot.job: release instance results snapshot log
            input: release instance log
            election: membership join recovery release instance log lifecycle
            membership: join recovery release instance log
            join: recovery
            release: instance results snapshot log upgrade.version
            instance: remote snapshot log upgrade.version
            remote: upgrade.version
            results: results.store
            """;

    @ArchTest
    static void aNodesPartsUseOnlyThoseBelowThem(JavaClasses classes) {
        String prefix = RATIS + "node.";
        for (JavaPackage part : classes.getPackage(RATIS + "node").getSubpackagesInTree()) {
            String name = part.getName().substring(prefix.length());
            String row = NODE_LAYERS
                    .lines()
                    .filter(line -> line.startsWith(name + ":"))
                    .findFirst()
                    .orElse(name);
            String[] allowed = Stream.of(row.split(":? ")).map(prefix::concat).toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(part.getName())
                    .should()
                    .dependOnClassesThat(resideInAPackage(RATIS + "node..").and(not(resideInAnyPackage(allowed))))
                    .check(classes);
        }
    }

    @ArchTest
    static final ArchRule aNodesPartsHaveNoCycles =
            slices().matching(RATIS + "node.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyWireGatewayAndClientKnowNetty = noClasses()
            .that()
            .resideOutsideOfPackages(
                    RATIS + "wire..",
                    RATIS + "gateway..",
                    RATIS + "http..",
                    RATIS + "api..",
                    RATIS + "client..",
                    RATIS + "node..",
                    RATIS + "bench..",
                    RATIS + "peer.socket..",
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

    @ArchTest
    static final ArchRule threadKnowsNobody = classes()
            .that()
            .resideInAPackage(RATIS + "thread")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("java..", RATIS + "thread", "org.jctools..", "org.jspecify..", "org.slf4j..");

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
        assertBroken(coreDependsOnLittle, ImpureFixture.class);
        assertBroken(coreIsPure, ImpureFixture.class);
        assertBroken(coreReadsNoClockAndNoDice, ImpureFixture.class);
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
