package io.dsfm.ratis.application.version;

import io.dsfm.ratis.proto.DifferenceKind;
import io.dsfm.ratis.proto.DifferenceSample;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.proto.VersionOutput;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accumulates the results of comparing two versions.
 *
 * <p>Threading: one thread reports; any thread reads. Application code never runs under the lock, so a hung text format
 * cannot block readers.
 */
public final class Findings {

    /** Labels the differences beyond the limit on kinds. It is a key in stored findings, so it must not change. */
    private static final String OVERFLOW_KIND = "what is not told apart any more";

    private static final int SAMPLES_MAX = 3;
    private static final String TIMER = "timer";

    private final TextFormat earlierFormat;
    private final TextFormat laterFormat;
    private final KindCounts inputs = new KindCounts();
    private final KindCounts events = new KindCounts();
    private final Map<String, DifferenceKind.Builder> kinds = new LinkedHashMap<>();
    /** The report's scalar fields. */
    private final VersionComparison.Builder sums;

    /**
     * An input that both versions executed.
     *
     * @param number the timer id, for a timer
     * @param input the payload; null for a timer
     */
    record Compared(
            long sequence,
            long timestampNanos,
            long clientId,
            long number,
            @Nullable ByteBuffer input) {}

    /** An event type, with a null intent if the versions agree on it. */
    private record EventKind(String type, @Nullable Intent intent) {}

    public Findings(ComparedVersions versions) {
        this.earlierFormat = OutputText.format(versions.earlier());
        this.laterFormat = OutputText.format(versions.later());
        this.sums = VersionComparison.newBuilder()
                .setEarlier(versions.earlierName())
                .setEarlierVersion(versions.earlierVersion())
                .setLater(versions.laterName())
                .setLaterVersion(versions.laterVersion());
    }

    /** Continues from a saved comparison of the same two versions. Call it before anything is recorded. */
    public synchronized void resume(VersionComparison before) {
        sums.mergeFrom(
                before.toBuilder().clearEarlier().clearLater().clearTrouble().build());
        sums.clearInputs().clearEvents().clearKinds();
        inputs.resume(before.getInputsList());
        events.resume(before.getEventsList());
        before.getKindsList()
                .forEach(kind ->
                        kinds.put(name(kind.getInputs(), kind.getDiffersIn(), kind.getIntended()), kind.toBuilder()));
    }

    void onSame(Compared compared, Given given) {
        String type = type(compared);
        List<EventKind> same = new ArrayList<>();
        for (Event event : given.events()) {
            same.add(new EventKind(DifferenceKinds.name(event.type(), laterFormat), null));
        }
        count(compared, type, null, same);
    }

    /**
     * Records that the outputs differ.
     *
     * @param failure why the intent could not be determined, or an empty string
     * @return the name of this kind of difference if it is new, else null
     */
    @Nullable
    String onDifference(Compared compared, Given earlier, Given later, Intent intent, String failure) {
        Map<String, String> differing = DifferenceKinds.events(earlier, later, laterFormat);
        List<EventKind> found = new ArrayList<>();
        for (Event event : earlier.events()) {
            String type = DifferenceKinds.name(event.type(), laterFormat);
            found.add(new EventKind(type, differing.containsKey(type) ? intent : null));
        }
        differing.forEach((type, change) -> {
            if (change.startsWith("new")) {
                found.add(new EventKind(type, intent));
            }
        });
        String differsIn = DifferenceKinds.describe(earlier, later, differing, laterFormat)
                + (failure.isEmpty() ? "" : ", " + OutputText.line(() -> failure));
        return sample(compared, differsIn, intent, found, earlier, () -> OutputText.of(later, laterFormat));
    }

    /** Records that the later version failed on an input, which is never intended. */
    void onFailure(Compared compared, Given earlier, String what, String failure) {
        sample(compared, what, Intent.UNINTENDED, List.of(), earlier, () -> OutputText.ofFailure(failure));
    }

    private @Nullable String sample(
            Compared compared,
            String differsIn,
            Intent intent,
            List<EventKind> found,
            Given earlier,
            Supplier<VersionOutput> later) {
        String type = count(compared, type(compared), intent, found);
        boolean isIntended = intent != Intent.UNINTENDED;
        String name = name(type, differsIn, isIntended);
        boolean isNew = !kinds.containsKey(name) && kinds.size() < KindCounts.KINDS_MAX;
        DifferenceKind.Builder kind = kinds.containsKey(name) || isNew
                ? kind(type, differsIn, isIntended)
                : kind(KindCounts.OTHERS, OVERFLOW_KIND, isIntended);
        DifferenceSample sample = hasSamples(kind)
                ? null
                : DifferenceSample.newBuilder()
                        .setSequence(compared.sequence())
                        .setTimestampNanos(compared.timestampNanos())
                        .setClientId(compared.clientId())
                        .setInput(text(compared))
                        .setEarlier(OutputText.of(earlier, earlierFormat))
                        .setLater(later.get())
                        .build();
        synchronized (this) {
            kind.setCount(kind.getCount() + 1);
            if (sample != null) {
                kind.addSamples(sample);
            }
        }
        return isNew ? name : null;
    }

    private synchronized DifferenceKind.Builder kind(String inputs, String differsIn, boolean isIntended) {
        return kinds.computeIfAbsent(
                name(inputs, differsIn, isIntended),
                key -> DifferenceKind.newBuilder()
                        .setInputs(inputs)
                        .setDiffersIn(differsIn)
                        .setIntended(isIntended));
    }

    private synchronized boolean hasSamples(DifferenceKind.Builder kind) {
        return kind.getSamplesCount() >= SAMPLES_MAX;
    }

    private static String name(String inputs, String differsIn, boolean isIntended) {
        return inputs + ": " + differsIn + (isIntended ? ", intended" : "");
    }

    public synchronized void onCounterexample(String name, List<String> recording) {
        DifferenceKind.Builder kind = kinds.get(name);
        if (kind != null) {
            kind.clearSmallest().addAllSmallest(recording);
        }
    }

    private String type(Compared compared) {
        ByteBuffer input = compared.input();
        return input == null ? TIMER : OutputText.inputType(input, laterFormat);
    }

    private String text(Compared compared) {
        ByteBuffer input = compared.input();
        return input == null ? TIMER + " " + compared.number() : OutputText.input(input, laterFormat);
    }

    private synchronized String count(Compared compared, String type, @Nullable Intent intent, List<EventKind> found) {
        if (sums.getFirstSequence() == 0) {
            sums.setFirstSequence(compared.sequence());
        }
        sums.setLastSequence(compared.sequence()).setCompared(sums.getCompared() + 1);
        if (intent == Intent.UNINTENDED) {
            sums.setUnintended(sums.getUnintended() + 1);
        } else if (intent != null) {
            sums.setIntended(sums.getIntended() + 1);
        }
        found.forEach(event -> events.add(event.type(), event.intent()));
        String name = inputs.nameOf(type);
        inputs.add(name, intent);
        return name;
    }

    /** Records inputs that the later version skipped. */
    public synchronized void onSkipped(long count) {
        sums.setLeftOut(sums.getLeftOut() + count);
    }

    /** Records that the later version was restored from the earlier version's state. */
    synchronized void onRestored() {
        sums.setRestored(sums.getRestored() + 1);
    }

    /** Sets the reason why the comparison is stalled, or clears it with an empty string. */
    public synchronized void onStalled(String what) {
        sums.setTrouble(what);
    }

    public synchronized long unintended() {
        return sums.getUnintended();
    }

    public synchronized VersionComparison report() {
        VersionComparison.Builder report =
                sums.clone().addAllInputs(inputs.build()).addAllEvents(events.build());
        kinds.values().stream()
                .map(DifferenceKind.Builder::build)
                .sorted(Comparator.comparing(DifferenceKind::getIntended)
                        .thenComparing(Comparator.comparingLong(DifferenceKind::getCount)
                                .reversed()))
                .forEach(report::addKinds);
        return report.build();
    }
}
