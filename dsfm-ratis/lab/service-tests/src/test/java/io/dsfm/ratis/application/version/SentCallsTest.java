package io.dsfm.ratis.application.version;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.CopiedContext;
import io.dsfm.ratis.core.base.replica.SideExecutor;
import io.dsfm.ratis.node.preflight.ReplyHandlerCheck;
import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.service.Services;
import io.dsfm.service.fixture.Branches;
import io.dsfm.service.fixture.ReportsAndNotifies;
import io.dsfm.service.fixture.ReportsTwice;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sent calls in a comparison of two builds, either of which may have the service library of version 1.0. */
final class SentCallsTest {

    private record Executed(byte[] input, Given output, long digest) {}

    @TempDir
    private static Path directory;

    private static List<StateMachineProvider> correct;
    private static List<StateMachineProvider> doubling;

    @BeforeAll
    static void openBuilds() throws IOException {
        try (ZipFile zip = new ZipFile("../system-tests/src/test/stored/format-5.zip")) {
            Files.copy(zip.getInputStream(zip.getEntry("lib/dsfm-service.jar")), directory.resolve("library.jar"));
        }
        correct = withBothLibraries(Branches.class);
        doubling = withBothLibraries(ReportsTwice.class);
    }

    @Test
    void bothLibrariesGiveTheSameOutputAndState() {
        Executed released = report(doubling.get(0));
        Executed current = report(doubling.get(1));

        assertThat(current.output()).isEqualTo(released.output());
        assertThat(current.digest()).isEqualTo(released.digest());
        assertThat(OutputText.output(released.output(), doubling.get(0).textFormat()))
                .containsPattern("; sent calls \\w{16}$");
        assertThat(OutputText.output(current.output(), doubling.get(1).textFormat()))
                .endsWith("; sent call Note to audit {\"text\": \"x\"}".repeat(2));
    }

    @Test
    void aNewTimerTypeExplainsNoCallWithEitherLibrary() {
        for (StateMachineProvider earlier : correct) {
            for (StateMachineProvider later : doubling) {
                Executed executed = report(later);
                Given silent = new Given(executed.output().reply(), List.of(), List.of());
                DeclaredIntents intents = new DeclaredIntents(new ComparedVersions(earlier, "1", later, "2"));

                assertThat(List.of(silent, report(earlier).output()))
                        .map(before -> intents.of(
                                new VersionDifference(1, false, 0, executed.input(), before, executed.output())))
                        .containsOnly(Intent.UNINTENDED);
            }
        }
    }

    @Test
    void aShadowShowsTheCallsOfBothVersions() {
        ComparedVersions versions = new ComparedVersions(correct.get(1), "1", doubling.get(1), "2");
        Findings findings = new Findings(versions);
        byte[] input = versions.earlier().textFormat().parseInput("Report {}");
        Input submit = new Input.Submit(1, 1, 1, 0, false, 0, input.length, ReleaseLevel.LOCAL, Owner.NONE, null, "");
        try (VersionPair pair = new VersionPair(
                versions,
                versions.earlier().create(),
                versions.later()::create,
                versions.later().requiredOutputBytes(),
                KeyStorage.HEAP,
                findings,
                (kind, inputs) -> {},
                () -> 0)) {
            pair.execute(InputBatch.of(1, 1, 1_000_000, List.of(new Input.OpenSession(1, 1)), new byte[0]));
            pair.execute(InputBatch.of(1, 2, 2_000_000, List.of(submit), input));
        }

        DifferenceKind kind = findings.report().getKinds(0);
        String call = "sent call Note to audit {\"text\": \"\"}";
        assertThat(kind.getIntended()).isFalse();
        assertThat(kind.getDiffersIn()).contains("calls").doesNotContain("timer");
        assertThat(OutputText.parts(kind.getSamples(0).getEarlier())).containsOnlyOnce(call);
        assertThat(OutputText.parts(kind.getSamples(0).getLater())).endsWith(call, call);
    }

    @Test
    void onlyAnAmbiguousHandlerOnTheReleasedLibraryGetsAWarning() throws IOException {
        List<StateMachineProvider> ambiguous = withBothLibraries(ReportsAndNotifies.class);

        assertThat(ReplyHandlerCheck.warnings(List.of(correct.get(0), doubling.get(0), ambiguous.get(1))))
                .isEmpty();
        assertThat(ReplyHandlerCheck.warnings(ambiguous))
                .anyMatch(warning -> warning.contains("handler=onNote, version=1, methods=[Note, Notify]"));
    }

    private static Executed report(StateMachineProvider build) {
        byte[] input = build.textFormat().parseInput("Report {\"text\": \"x\"}");
        SideExecutor executor = new SideExecutor(build.requiredOutputBytes());
        StateMachine machine = build.create();
        try {
            byte[] output = executor.execute(machine, new CopiedContext(1, 1, 1_000_000, 1, "", false, 1), input);
            return new Executed(input, OutputParts.read(output, executor.sentCalls()), machine.digest());
        } finally {
            Machines.close(machine);
        }
    }

    /** Returns a build with the released library, and one with the current library. */
    private static List<StateMachineProvider> withBothLibraries(Class<?> service) throws IOException {
        String others = Stream.of(service, Message.class, JsonFormat.class, Gson.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, "library.jar " + others);
        Path jar = directory.resolve(service.getSimpleName() + ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(StandardCharsets.UTF_8));
        }
        return List.of(VariantJar.open(jar, "branches", "heap"), Services.variant(service, "heap"));
    }
}
