package io.dsfm.ratis.application.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Comparison.Progress;
import io.dsfm.ratis.application.version.Findings;
import io.dsfm.ratis.application.version.FindingsRecorder;
import io.dsfm.ratis.application.version.VersionPair;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.proto.KindCount;
import io.dsfm.ratis.proto.VersionComparison;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Both versions of a shadow run in one process. {@code ShadowTest} covers the loss of that process. */
@Tag("slow")
@Timeout(120)
final class JointHostTest {

    private static final int OUTPUT_BYTES = 1 << 22;
    private static final long CLIENT = 7;

    @TempDir
    private static Path directory;

    private static InstanceProfile baseline;
    private static InstanceProfile shadow;
    private static ComparedVersions versions;

    private final List<InputBatch> log = new ArrayList<>();
    private final Findings findings = new Findings(versions);
    private final Map<String, List<String>> newKinds = new HashMap<>();
    private long number;

    @BeforeAll
    static void makeReleases() throws IOException {
        Path earlier = LedgerRelease.make(directory.resolve("1.jar"), "");
        Path later = LedgerRelease.make(directory.resolve("2.jar"), 2, "wrong throws");
        InstanceProfile plain =
                InstanceProfile.of("plain").in(ProcessOptions.DEFAULT).asShadow();
        baseline = plain.from(earlier);
        shadow = plain.from(later);
        versions = new ComparedVersions(
                VariantJar.open(earlier, "ledger", "plain"), "1", VariantJar.open(later, "ledger", "plain"), "2");
    }

    private JointHost host() throws IOException {
        JointHost.Options options = new JointHost.Options(OUTPUT_BYTES, Duration.ofMinutes(1), directory);
        JointHost host =
                new JointHost(versions, baseline, shadow, options, new FindingsRecorder(findings, newKinds::put));
        host.open();
        host.start(0);
        return host;
    }

    private void append(Input input, String payload) {
        long index = log.size() + 1L;
        log.add(InputBatch.of(1, index, index * 1_000_000, List.of(input), payload.getBytes(StandardCharsets.UTF_8)));
    }

    private void submit(String text) {
        number++;
        String caller = number % 2 == 0 ? "" : "caller " + number;
        append(
                new Input.Submit(
                        CLIENT,
                        1,
                        number,
                        number - 1,
                        false,
                        0,
                        text.length(),
                        ReleaseLevel.LOCAL,
                        Owner.NONE,
                        null,
                        caller),
                text);
    }

    /** One input per entry, as from clients that wait for each result, with timers and every kind of verdict. */
    private void appendMixedLog() {
        List<String> common = List.of("book", "pay", "timer 3");
        List<String> rare = List.of("odd", "throw", "new bug", "old bug", "payment");
        Random random = new Random(1);
        append(new Input.OpenSession(CLIENT, 1), "");
        for (int i = 0; i < 2_000; i++) {
            List<String> texts = random.nextInt(50) == 0 ? rare : common;
            submit(texts.get(random.nextInt(texts.size())));
            append(new Input.FireTimers(10), "");
        }
        submit("book " + "x".repeat(3 << 20)); // larger than the shared memory
    }

    /** A failure from another process is wrapped, so its text differs. */
    private static VersionComparison withoutFailureTexts(VersionComparison found) {
        VersionComparison.Builder builder = found.toBuilder();
        builder.getKindsBuilderList()
                .forEach(kind -> kind.getSamplesBuilderList()
                        .forEach(sample -> sample.getLaterBuilder().clearFailure()));
        return builder.build();
    }

    @Test
    void findsInOneRoundTripWhatAPairInThisProcessFinds() throws IOException {
        appendMixedLog();
        Findings expected = new Findings(versions);
        Map<String, List<String>> expectedKinds = new HashMap<>();
        try (VersionPair pair = new VersionPair(
                versions,
                versions.earlier().create(),
                versions.later()::create,
                OUTPUT_BYTES,
                KeyStorage.HEAP,
                expected,
                expectedKinds::put,
                System::nanoTime)) {
            log.forEach(pair::execute);
        }
        List<Progress> executed = new ArrayList<>();

        try (JointHost host = host()) {
            long before = host.roundTrips();
            host.execute(log, executed::add);
            assertThat(host.roundTrips() - before).isEqualTo(1);
        }

        VersionComparison found = findings.report();
        assertThat(executed).hasSameSizeAs(log).endsWith(new Progress(log.size(), found.getCompared()));
        assertThat(found.getInputsList())
                .extracting(KindCount::getKind)
                .contains("timer", "odd", "throw", "new", "old");
        assertThat(withoutFailureTexts(found)).isEqualTo(withoutFailureTexts(expected.report()));
        assertThat(found.getKindsList())
                .filteredOn(kind -> kind.getDiffersIn().matches("it (throws|fails)"))
                .hasSize(2)
                .allMatch(kind -> kind.getSamples(0).getLater().getFailure().contains("injected"));
        assertThat(newKinds).isNotEmpty().isEqualTo(expectedKinds);
    }

    @Test
    void endsWhereTheGroupChangesItsVersion() throws IOException {
        append(new Input.OpenSession(CLIENT, 1), "");
        submit("book");
        append(new Input.Activate(1, 2), "");
        append(new Input.Running(2), "");

        try (JointHost host = host()) {
            assertThatThrownBy(() -> host.execute(log, progress -> {}))
                    .isInstanceOfSatisfying(
                            VersionException.class, e -> assertThat(e.version()).isEqualTo(2));
        }
        assertThat(findings.report().getCompared()).isEqualTo(1);
    }

    @Test
    void buildsShareAProcessOnlyIfNeitherHasOptionsAndTheirClassesAreSeparate() {
        InstanceProfile onClassPath = InstanceProfile.of("plain").in(ProcessOptions.DEFAULT);

        assertThat(JointHost.canRun(onClassPath, shadow)).isTrue();
        assertThat(JointHost.canRun(onClassPath, onClassPath)).isFalse();
        assertThat(JointHost.canRun(baseline, shadow.in(ProcessOptions.of("-Xmx1g"))))
                .isFalse();
    }
}
