package io.dsfm.check.judge;

import io.dsfm.check.project.Application;
import io.dsfm.check.project.Build;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.statemachine.testkit.ReachableCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the application's code and fields show, apart from its results. That explains a finding, or else it is a warning.
 *
 * @param uses the places where the code uses a clock or the like
 * @param field a field of a service that a call has changed, and that call
 */
record Suspicions(List<String> uses, Optional<String> field, boolean isService) {

    private static final int USES_SHOWN = 3;
    /** In a service, whose snapshots and rollbacks are DSFM's work, only a field can cause these. */
    private static final Set<Mistake> OUTSIDE_TABLES =
            EnumSet.of(Mistake.STATIC_FIELD, Mistake.SNAPSHOT, Mistake.ROLLBACK, Mistake.QUERY_WRITES);

    static Suspicions of(Application application, PlanProbe planned, Culprits culprits) {
        List<String> allowed = application.plan().allowed();
        Stream<String> earlier = Stream.ofNullable(application.earlier())
                .flatMap(build -> scan(build, allowed))
                .map(use -> "in the earlier jar, " + use);
        List<String> uses = Stream.concat(scan(application.current(), allowed), earlier)
                .limit(USES_SHOWN)
                .toList();
        Optional<String> field = planned.changedField()
                .map(changed -> changed.name() + ", first changed by "
                        + culprits.of(changed.by(), 0).text());
        return new Suspicions(uses, field, application.isService());
    }

    private static Stream<String> scan(Build build, List<String> allowed) {
        return build.variants().stream()
                .flatMap(variant -> ReachableCode.nondeterminism(Variants.unwrap(variant), allowed).stream())
                .distinct();
    }

    boolean isEmpty() {
        return uses.isEmpty() && field.isEmpty();
    }

    Finding explain(Finding finding) {
        Finding explained = finding.as(likelier(finding.mistake()));
        if (explained.mistake() == Mistake.FIELD && field.isPresent()) {
            explained = explained.with(new Finding.Evidence("the field", field.get()));
        }
        if (explained.mistake() != Mistake.INVARIANT) {
            for (String use : uses) {
                explained = explained.with(new Finding.Evidence("in the code", use));
            }
        }
        return explained;
    }

    private Mistake likelier(Mistake found) {
        if (found == Mistake.ONLY_ON_NODES && !uses.isEmpty()) {
            return Mistake.NONDETERMINISM; // such as a clock whose advance between the replays made no difference
        }
        if (found == Mistake.ONLY_ON_NODES && field.isPresent()) {
            return Mistake.FIELD;
        }
        return isService && OUTSIDE_TABLES.contains(found) ? Mistake.FIELD : found;
    }

    List<String> warnings() {
        return Stream.concat(uses.stream(), field.map(name -> "state in the field " + name).stream())
                .map(text ->
                        text + ". That changed no result in this run; if it never can, name it in the kit's allow()")
                .toList();
    }
}
