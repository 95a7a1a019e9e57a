package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Intent;

/** What the providers of all variants have in common. */
public interface MatchingProvider extends StateMachineProvider {

    @Override
    default String application() {
        return MatchingApplication.NAME;
    }

    @Override
    default int specificationVersion() {
        return MatchingApplication.SPECIFICATION_VERSION;
    }

    @Override
    default int minSpecificationVersion() {
        return MatchingApplication.MIN_SPECIFICATION_VERSION;
    }

    @Override
    default int outputBytes(int version) {
        return version >= Venue.OPERATORS_VERSION ? Limits.MAX_OUTPUT_BYTES : 0;
    }

    @Override
    default Intent intentOf(VersionDifference difference) {
        return IntendedDifferences.intentOf(difference);
    }

    @Override
    default TextFormat textFormat() {
        return MatchingApplication.TEXT_FORMAT;
    }
}
