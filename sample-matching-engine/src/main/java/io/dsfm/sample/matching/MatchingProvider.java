package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.List;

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

    /** Version 3 adds audiences and two event types, and lowers the limits of one input. */
    @Override
    default Intent intentOf(VersionDifference difference) {
        if (difference.earlierVersion() >= Venue.AUDIENCES_VERSION) {
            return Intent.UNINTENDED;
        }
        Given later = difference.later();
        List<Event> common = later.events().stream()
                .filter(event -> event.type() < EventType.OWN_FILL.code())
                .map(event -> new Event(event.type(), event.bytes()))
                .toList();
        if (new Given(later.reply(), common, later.timers()).equals(difference.earlier())) {
            return Intent.INTENDED_AND_CONTAINED;
        }
        long visitedOrders = difference.earlier().events().stream()
                .filter(event -> event.type() == EventType.FILLED.code() || event.type() == EventType.CANCELLED.code())
                .count();
        return visitedOrders >= Limits.MAX_FILLS_PER_ORDER ? Intent.INTENDED : Intent.UNINTENDED;
    }

    @Override
    default TextFormat textFormat() {
        return MatchingApplication.TEXT_FORMAT;
    }
}
