package io.dsfm.sample.matching;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.orderentry.EntryInput;
import io.dsfm.sample.matching.orderentry.OrderEntryMachine;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a shadow which differences from an earlier version's output the specification explains. */
final class IntendedDifferences {

    private IntendedDifferences() {}

    static Intent intentOf(VersionDifference difference) {
        if (difference.earlierVersion() < OrderEntryMachine.VERSION
                && EntryInput.isOrderEntry(ByteBuffer.wrap(difference.input()))) {
            return Intent.INTENDED;
        }
        if (difference.earlierVersion() >= Venue.OPERATORS_VERSION) {
            return Intent.UNINTENDED;
        }
        Given earlier = difference.earlier();
        Given later = difference.later();
        if (asVersion(difference.earlierVersion(), later).equals(earlier)) {
            return Intent.INTENDED_AND_CONTAINED;
        }
        boolean isIntended = isChangedCommand(difference.input())
                || reachesOldLimit(earlier)
                || isNoLongerKilled(earlier, later)
                || tradesSeveralPeaks(earlier)
                || concernsSender(later);
        return isIntended ? Intent.INTENDED : Intent.UNINTENDED;
    }

    /** Leaves out the event types that the version lacks and, for version 2, the audiences. */
    private static Given asVersion(int version, Given output) {
        boolean hasAudiences = version >= Venue.AUDIENCES_VERSION;
        EventType firstUnknown = hasAudiences ? EventType.MASS_CANCELLED : EventType.OWN_FILL;
        List<VersionDifference.Event> events = output.events().stream()
                .filter(event -> event.type() < firstUnknown.code())
                .map(event -> hasAudiences ? event : new VersionDifference.Event(event.type(), event.bytes()))
                .toList();
        return new Given(output.reply(), events, output.timers());
    }

    /** A mass cancel has another order and no limit, and the commands with higher codes are new. */
    private static boolean isChangedCommand(byte[] input) {
        return input.length > 0 && input[0] >= CommandType.MASS_CANCEL.code() && CommandType.ofCode(input[0]) != null;
    }

    private static boolean reachesOldLimit(Given earlier) {
        long visitedOrders = decoded(earlier)
                .filter(event -> event instanceof Event.Filled || event instanceof Event.Cancelled)
                .count();
        return visitedOrders >= Limits.MAX_FILLS_PER_ORDER;
    }

    /** A fill-or-kill order that ran into the old limit shows no visits. It now trades with more makers or peaks. */
    private static boolean isNoLongerKilled(Given earlier, Given later) {
        boolean wasKilled = decoded(earlier)
                .anyMatch(event ->
                        event instanceof Event.Cancelled cancelled && cancelled.reason() == CancelReason.FILL_OR_KILL);
        return wasKilled && decoded(later).anyMatch(Event.Filled.class::isInstance);
    }

    private static boolean tradesSeveralPeaks(Given earlier) {
        Set<List<OrderKey>> parties = new HashSet<>();
        for (Event event : decoded(earlier).toList()) {
            if (event instanceof Event.Filled filled && !parties.add(List.of(filled.maker(), filled.taker()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the sender is not an operator, or is a new caller, which gets another trader id. */
    private static boolean concernsSender(Given later) {
        return decoded(later)
                .findFirst()
                .filter(IntendedDifferences::concernsSender)
                .isPresent();
    }

    private static boolean concernsSender(Event first) {
        if (first instanceof Event.Rejected rejected) {
            return rejected.code() == RejectCode.NOT_OPERATOR
                    || rejected.order().clientId() < 0;
        }
        return first instanceof Event.Accepted accepted && accepted.clientId() < 0;
    }

    private static Stream<Event> decoded(Given output) {
        return output.events().stream().map(event -> Event.decode(event.type(), ByteBuffer.wrap(event.bytes())));
    }
}
