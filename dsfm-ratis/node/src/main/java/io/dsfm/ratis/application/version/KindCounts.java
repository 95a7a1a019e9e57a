package io.dsfm.ratis.application.version;

import io.dsfm.ratis.proto.KindCount;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts comparisons and differences per kind of input or event.
 *
 * <p>Threading: guarded by the lock of the owning {@link Findings}.
 *
 * <p>Invariants: at most {@link #KINDS_MAX} distinct kinds; any more are counted as {@link #OTHERS}.
 */
final class KindCounts {

    static final int KINDS_MAX = 64;
    static final String OTHERS = "others";

    private final Map<String, KindCount.Builder> counts = new LinkedHashMap<>();

    /** Counts one comparison. The intent is null if the versions agree. */
    void add(String kind, @Nullable Intent intent) {
        KindCount.Builder count = counts.computeIfAbsent(
                nameOf(kind), name -> KindCount.newBuilder().setKind(name));
        count.setCompared(count.getCompared() + 1);
        if (intent == Intent.UNINTENDED) {
            count.setUnintended(count.getUnintended() + 1);
        } else if (intent != null) {
            count.setIntended(count.getIntended() + 1);
        }
    }

    String nameOf(String kind) {
        return counts.size() < KINDS_MAX || counts.containsKey(kind) ? kind : OTHERS;
    }

    List<KindCount> build() {
        return counts.values().stream().map(KindCount.Builder::build).toList();
    }

    void resume(List<KindCount> before) {
        before.forEach(count -> counts.put(count.getKind(), count.toBuilder()));
    }
}
