package io.dsfm.ratis.application.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.ratis.proto.KindCount;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A later version is compared with the present one, input by input. */
final class VersionPairTest {

    private static final int OUTPUT_BYTES = 1 << 16;
    private static final long CLIENT = 7;

    @TempDir
    private static Path directory;

    private static StateMachineProvider present;

    private final Map<String, List<String>> newKinds = new LinkedHashMap<>();
    private long nowNanos;
    private long index;

    @BeforeAll
    static void makePresentRelease() throws IOException {
        present = VariantJar.open(LedgerRelease.make(directory.resolve("1.jar"), ""), "ledger", "plain");
    }

    /** Version 2 with these rules, beside version 1. */
    private static ComparedVersions versions(String rules) throws IOException {
        Path jar = LedgerRelease.make(directory.resolve("2-" + rules + ".jar"), 2, rules);
        return new ComparedVersions(present, "ledger-1", VariantJar.open(jar, "ledger", "plain"), "ledger-2");
    }

    private VersionPair pair(ComparedVersions versions, Findings findings) {
        VersionPair pair = new VersionPair(
                versions,
                versions.earlier().create(),
                versions.later()::create,
                OUTPUT_BYTES,
                KeyStorage.HEAP,
                findings,
                newKinds::put,
                () -> nowNanos);
        pair.execute(batch(new Input.OpenSession(CLIENT, 1), ""));
        return pair;
    }

    private VersionComparison compare(ComparedVersions versions, String... inputs) {
        Findings findings = new Findings(versions);
        VersionPair pair = pair(versions, findings);
        long number = 0;
        for (String input : inputs) {
            pair.execute(submit(++number, input));
        }
        return findings.report();
    }

    private InputBatch submit(long number, String input) {
        return batch(
                new Input.Submit(
                        CLIENT,
                        1,
                        number,
                        number - 1,
                        false,
                        0,
                        input.length(),
                        ReleaseLevel.LOCAL,
                        Owner.NONE,
                        null,
                        ""),
                input);
    }

    private InputBatch batch(Input input, String bytes) {
        index++;
        return InputBatch.of(1, index, index * 1_000_000, List.of(input), bytes.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void countsWhatIsTheSameByKindOfInputAndEvent() throws Exception {
        VersionComparison found = compare(versions(""), "book 1", "book 2", "odd");

        assertThat(found.getCompared()).isEqualTo(3);
        assertThat(found.getUnintended() + found.getIntended() + found.getLeftOut())
                .isZero();
        assertThat(found.getInputsList())
                .extracting(KindCount::getKind, KindCount::getCompared)
                .containsExactly(tuple("book", 2L), tuple("odd", 1L));
        assertThat(found.getEventsList())
                .extracting(KindCount::getKind, KindCount::getCompared)
                .containsExactly(tuple("booked", 3L));
        assertThat(newKinds).isEmpty();
    }

    /** The wrong count would show in every later answer. */
    @Test
    void aDifferenceHasNoEcho() throws Exception {
        VersionComparison found = compare(versions("wrong"), "book 1", "odd", "book 2", "book 3", "odd", "book 4");

        assertThat(found.getUnintended()).isEqualTo(2);
        assertThat(found.getRestored()).isEqualTo(3);
        DifferenceKind kind = found.getKinds(0);
        assertThat(found.getKindsCount()).isEqualTo(1);
        assertThat(kind.getInputs() + ": " + kind.getDiffersIn()).isEqualTo("odd: reply");
        assertThat(kind.getSamplesList()).hasSize(2).allSatisfy(sample -> {
            assertThat(sample.getClientId()).isEqualTo(CLIENT);
            assertThat(sample.getInput()).isEqualTo("odd");
        });
        assertThat(kind.getSamples(0).getEarlier().getReply()).isEqualTo("count 2");
        assertThat(kind.getSamples(0).getLater().getReply()).isEqualTo("count 3");
        assertThat(kind.getSamples(1).getLater().getReply()).isEqualTo("count 6");
    }

    @Test
    void whatTheReleaseDeclaresIsCountedApartAndItsStateGoesOn() throws Exception {
        VersionComparison found = compare(versions(""), "pay 1", "book", "pay 2");

        assertThat(found.getUnintended()).isZero();
        assertThat(found.getIntended()).isEqualTo(2);
        assertThat(found.getRestored()).isEqualTo(1);
        assertThat(found.getKindsList()).hasSize(1).allSatisfy(kind -> {
            assertThat(kind.getIntended()).isTrue();
            assertThat(kind.getDiffersIn()).isEqualTo("new fee");
        });
        assertThat(found.getEventsList())
                .extracting(KindCount::getKind, KindCount::getCompared, KindCount::getIntended)
                .containsExactlyInAnyOrder(tuple("booked", 3L, 0L), tuple("fee", 2L, 2L));
        assertThat(newKinds).isEmpty();
    }

    @Test
    void aVersionThatThrowsGoesOnBehindTheInput() throws Exception {
        VersionComparison found = compare(versions("throws"), "book 1", "throw", "book 2");

        assertThat(found.getCompared()).isEqualTo(3);
        assertThat(found.getUnintended()).isEqualTo(1);
        assertThat(found.getKinds(0).getDiffersIn()).isEqualTo("it throws");
        assertThat(found.getKinds(0).getSamples(0).getLater().getFailure()).contains("injected");
    }

    @Test
    void aNewFallbackIsUnintendedAndAFixedOneIsIntended() throws Exception {
        VersionComparison found = compare(versions(""), "new bug", "book 1", "old bug", "book 2");

        assertThat(found.getCompared()).isEqualTo(4);
        assertThat(found.getUnintended()).isEqualTo(1);
        assertThat(found.getIntended()).isEqualTo(1);
        assertThat(found.getKindsList())
                .filteredOn(kind -> !kind.getIntended())
                .singleElement()
                .satisfies(kind -> {
                    assertThat(kind.getDiffersIn()).isEqualTo("it fails");
                    assertThat(kind.getSamples(0).getLater().getFailure()).contains("injected");
                });
    }

    @Test
    void aVersionThatDoesNotTakeTheStateIsTriedAgainEverMoreSeldom() throws Exception {
        ComparedVersions versions = versions("unable");
        Findings findings = new Findings(versions);
        VersionPair pair = pair(versions, findings);

        pair.execute(submit(1, "book"));
        nowNanos += 3_600_000_000_000L;
        pair.execute(submit(2, "book"));

        VersionComparison found = findings.report();
        assertThat(found.getLeftOut()).isEqualTo(2);
        assertThat(found.getCompared()).isZero();
        assertThat(found.getTrouble())
                .contains("cannot restore the state of version 1")
                .contains("injected")
                .doesNotContain("IOException");
        assertThat(pair.isComparing()).isFalse();
    }

    /** Whatever its own release would make of the state. */
    @Test
    void endsWhereTheGroupChangesAndGoesOnWhereItDoesNot() throws Exception {
        for (String rules : List.of("", "unable")) {
            index = 0;
            ComparedVersions versions = versions(rules);
            VersionPair pair = pair(versions, new Findings(versions));

            pair.execute(batch(new Input.Activate(1, 2), ""));
            pair.execute(batch(new Input.Running(1), ""));
            pair.execute(submit(1, "book"));
            assertThat(pair.replica().sequence()).isEqualTo(1);

            pair.execute(batch(new Input.Activate(1, 2), ""));
            assertThatThrownBy(() -> pair.execute(batch(new Input.Running(2), "")))
                    .isInstanceOf(VersionException.class);
        }
    }

    /** As a replay does, and whoever restores a backup. */
    @Test
    void aReplayDecidesAsTheGroupDid() throws Exception {
        ComparedVersions versions = versions("");
        for (int said : List.of(1, 2)) {
            index = 0;
            Replica replica = new ProviderVersions(List.of(versions.earlier(), versions.later()))
                    .replica(1, OUTPUT_BYTES, KeyStorage.HEAP);

            replica.execute(batch(new Input.Activate(1, 2), ""), outcome -> {});
            replica.execute(batch(new Input.Running(said), ""), outcome -> {});

            assertThat(replica.version()).isEqualTo(said);
        }
    }

    @Test
    void whatWasComparedBeforeIsNotComparedAgain() throws Exception {
        ComparedVersions versions = versions("wrong");
        Findings findings = new Findings(versions);
        VersionPair pair = pair(versions, findings);
        pair.onRestored(2);

        pair.execute(submit(1, "odd"));
        pair.execute(submit(2, "odd"));
        pair.execute(submit(3, "odd"));

        VersionComparison found = findings.report();
        assertThat(found.getCompared()).isEqualTo(1);
        assertThat(found.getLeftOut()).isZero();
        assertThat(found.getFirstSequence()).isEqualTo(3);
    }

    @Test
    void findsTheFewestInputsThatShowADifference() throws Exception {
        ComparedVersions versions = versions("wrong");
        List<String> inputs = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            inputs.add("book " + i);
        }
        inputs.add("odd");
        compare(versions, inputs.toArray(String[]::new));
        assertThat(newKinds).containsOnlyKeys("odd: reply");
        List<String> recording = newKinds.get("odd: reply");
        assertThat(recording).hasSize(201);

        List<String> smallest =
                MinimalCounterexample.find(versions, OUTPUT_BYTES, "odd: reply", recording, Duration.ofSeconds(20));

        assertThat(smallest).containsExactly("input 1 1000 1 6f6464 # odd");
        assertThat(MinimalCounterexample.find(versions, OUTPUT_BYTES, "even: reply", recording, Duration.ofSeconds(20)))
                .isEmpty();
    }

    @Test
    void theShadowAndTheCounterexampleHaveTheCaller() throws Exception {
        ComparedVersions versions = versions("wrong");
        Input named = new Input.Submit(CLIENT, 1, 1, 0, false, 0, 4, ReleaseLevel.LOCAL, Owner.NONE, null, "odd #1");
        pair(versions, new Findings(versions)).execute(batch(named, "book"));

        assertThat(MinimalCounterexample.find(
                        versions, OUTPUT_BYTES, "book: reply", newKinds.get("book: reply"), Duration.ofSeconds(20)))
                .containsExactly("input 1 1000 1 626f6f6b as=odd+%231 # book");
    }
}
