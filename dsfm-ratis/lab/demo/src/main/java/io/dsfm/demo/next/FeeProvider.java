package io.dsfm.demo.next;

import io.dsfm.demo.drill.FaultyEngine;
import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.MatchingProvider;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.List;

/** A build of the matching engine's next version. */
public abstract class FeeProvider implements MatchingProvider {

    /** The specification version that introduces fees. */
    public static final int VERSION = MatchingApplication.SPECIFICATION_VERSION + 1;

    /** Room for the fee events of the most trades that one input can have. */
    private static final int FEES_BYTES = 1 << 20;

    /** The first build, which has a bug: it fills one particular order wrongly. */
    public static final class First extends FeeProvider {
        @Override
        public StateMachine create() {
            return new FeeEngine(new FaultyEngine(new TreeProvider().create(), 0));
        }
    }

    /** The second build, with the bug fixed. */
    public static final class Second extends FeeProvider {
        @Override
        public StateMachine create() {
            return new FeeEngine(new TreeProvider().create());
        }
    }

    @Override
    public String variant() {
        return "tree";
    }

    @Override
    public int specificationVersion() {
        return VERSION;
    }

    @Override
    public int minSpecificationVersion() {
        return VERSION;
    }

    @Override
    public int outputBytes(int version) {
        return Limits.MAX_OUTPUT_BYTES + FEES_BYTES;
    }

    @Override
    public boolean readsSnapshotsOf(int otherVersion) {
        return otherVersion == MatchingApplication.SPECIFICATION_VERSION;
    }

    /** A difference is intended if it consists only of fee events, which do not affect any order. */
    @Override
    public Intent intentOf(VersionDifference difference) {
        Given later = difference.later();
        List<Event> others = later.events().stream()
                .filter(event -> event.type() != Fee.TYPE)
                .toList();
        boolean isOnlyFees = new Given(later.reply(), others, later.timers()).equals(difference.earlier());
        return isOnlyFees ? Intent.INTENDED_AND_CONTAINED : Intent.UNINTENDED;
    }

    @Override
    public TextFormat textFormat() {
        return new FeeText();
    }
}
