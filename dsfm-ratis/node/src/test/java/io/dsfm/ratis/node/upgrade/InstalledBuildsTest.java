package io.dsfm.ratis.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.Releases;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.TestGroup;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InstalledBuildsTest {

    private static final ProcessOptions NEXT = ProcessOptions.of("-Xmx64m");

    @TempDir
    private static Path directory;

    /** Where an instance runs that gives results, once the group has changed to the candidate's version. */
    private static ProcessOptions after(ProcessOptions present) throws Exception {
        Path jar = directory.resolve("2.jar");
        StateMachineProvider old = VariantJar.open(LedgerRelease.make(directory.resolve("1.jar"), ""), "ledger", "");
        StateMachineProvider next = VariantJar.open(LedgerRelease.make(jar, 2, ""), "ledger", "");
        InstanceProfile full = InstanceProfile.of("plain");
        TestGroup group = new TestGroup(directory, "plain")
                .configure(config -> config.withInstances(List.of(
                        present == null ? full : full.in(present),
                        InstanceProfile.of("plain").from(jar).in(NEXT).asShadow())));
        InstalledBuilds releases =
                new InstalledBuilds(group.config("n1"), new VariantCheck.Chosen(List.of(old), List.of(next)), 1);
        return releases.of(0).get(1).profile().process();
    }

    @Test
    void anInstanceGoesOnWhereItRan() throws Exception {
        ProcessOptions present = ProcessOptions.of("-Xmx1g");

        assertThat(after(present)).isEqualTo(present);
        assertThat(after(null)).isNull();
    }

    /** Compiles a build with the variants heap and disk, from a variant source or as providers. */
    private static Path twoVariants(int version, boolean isFromSource) throws IOException {
        Path jar =
                Releases.compile(directory.resolve(version + "-" + isFromSource + ".jar"), "", """
                package two;
                import io.dsfm.statemachine.*;
                public class Both implements VariantSource {
                    public static class Heap implements StateMachineProvider {
                        public String application() { return "ledger"; }
                        public String variant() { return "heap"; }
                        public int specificationVersion() { return %d; }
                        public byte[] schema() { return new byte[] {(byte) specificationVersion()}; }
                        public StateMachine create() { throw new UnsupportedOperationException(); }
                    }
                    public static class Disk extends Heap {
                        public String variant() { return "disk"; }
                    }
                    public java.util.List<StateMachineProvider> variants(ClassLoader loader) {
                        return java.util.List.of(new Heap(), new Disk());
                    }
                }
                """.formatted(version));
        try (FileSystem zip = FileSystems.newFileSystem(jar)) {
            Class<?> service = isFromSource ? VariantSource.class : StateMachineProvider.class;
            Files.writeString(
                    zip.getPath("META-INF/services", service.getName()),
                    isFromSource ? "two.Both" : "two.Both$Heap\ntwo.Both$Disk");
        }
        return jar;
    }

    /** Returns the variant and settings with which the instances heap and disk continue. */
    private static List<String> successors(Path first, InstanceProfile... shadows) throws Exception {
        List<InstanceProfile> instances = new ArrayList<>(List.of(
                InstanceProfile.of("heap").from(first),
                new InstanceProfile("disk", "", Map.of("cache", "1g"), null).from(first)));
        instances.addAll(List.of(shadows));
        NodeConfig config = new TestGroup(directory, "heap")
                .configure(each -> each.withInstances(instances))
                .config("n1");
        InstalledBuilds builds = new InstalledBuilds(config, VariantCheck.choose(config, "test", List.of()), 1);
        return Stream.of(builds.of(0).get(1), builds.of(1).get(1))
                .map(build -> build.provider().variant() + build.profile().settings())
                .toList();
    }

    @Test
    void anInstanceKeepsItsVariantAndSettingsOnlyIfTheyComeFromASource() throws Exception {
        Path first = twoVariants(1, true);
        Path second = twoVariants(2, true);
        InstanceProfile heap = InstanceProfile.of("heap").from(second).asShadow();
        InstanceProfile disk = new InstanceProfile("disk", "", Map.of("cache", "2g"), null)
                .from(second)
                .asShadow();

        assertThat(successors(first, heap)).containsExactly("heap{}", "disk{cache=1g}");
        assertThat(successors(first, disk)).containsExactly("heap{}", "disk{cache=2g}");
        assertThat(successors(first, disk, heap)).containsExactly("heap{}", "disk{cache=2g}");
        assertThat(successors(first, heap.from(twoVariants(2, false)))).containsExactly("heap{}", "heap{}");
    }

    @Test
    void erasureDoesNotMakeAnInstanceLoseItsSettingsToAShadow() throws Exception {
        List<InstanceProfile> instances = List.of(
                new InstanceProfile("disk", "", Map.of("directory", "/ssd"), null).from(twoVariants(5, true)),
                InstanceProfile.of("disk").from(twoVariants(6, true)).asShadow());
        Erasure erasure = new Erasure(Duration.ofDays(30), Duration.ofDays(15), Duration.ofDays(30));
        NodeConfig config = new TestGroup(directory, "disk")
                .with(new NodeConfig.Snapshots(1_000, 1 << 20, 2, 1 << 20, erasure))
                .configure(each -> each.withInstances(instances))
                .config("n1");
        InstalledBuilds builds = new InstalledBuilds(config, VariantCheck.choose(config, "test", List.of()), 5);

        assertThat(builds.of(0).get(1).profile().settings()).containsOnlyKeys("directory", "max-age");
    }

    @Test
    void theSchemaIsThatOfTheBuildForTheVersion() throws Exception {
        List<InstanceProfile> instances = List.of(
                InstanceProfile.of("heap").from(twoVariants(3, true)).in(NEXT),
                InstanceProfile.of("heap").from(twoVariants(4, true)).asShadow());
        NodeConfig config = new TestGroup(directory, "heap")
                .configure(each -> each.withInstances(instances))
                .config("n1");
        InstalledBuilds builds = new InstalledBuilds(config, VariantCheck.choose(config, "test", List.of()), 3);

        assertThat(builds.schema(3)).containsExactly(3);
        assertThat(builds.schema(4)).containsExactly(4);
        assertThat(builds.schema(0)).as("while the node restores its state").containsExactly(3);
    }

    @Test
    void aProgramOfItsOwnDoesNotRunTheNextRelease() throws Exception {
        ProcessOptions program = new ProcessOptions(null, List.of(), List.of("./ledger-1"), ProcessOptions.NEVER);

        assertThat(after(program)).isEqualTo(NEXT);
    }
}
