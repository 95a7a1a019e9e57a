package com.example.counter;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.List;

/** The variant {@code long}. */
public final class LongCounterProvider implements StateMachineProvider {

    @Override
    public String application() {
        return "counter";
    }

    @Override
    public String variant() {
        return "long";
    }

    @Override
    public int specificationVersion() {
        return 2;
    }

    @Override
    public int minSpecificationVersion() {
        return 1;
    }

    @Override
    public boolean canDowngradeTo(int earlierVersion) {
        return true;
    }

    @Override
    public Intent intentOf(VersionDifference difference) {
        Given later = difference.later();
        List<Event> others = later.events().stream()
                .filter(event -> event.type() != CounterBytes.FEE)
                .toList();
        boolean isFeeAll = new Given(later.reply(), others, later.timers()).equals(difference.earlier());
        return isFeeAll ? Intent.INTENDED_AND_CONTAINED : Intent.UNINTENDED;
    }

    @Override
    public StateMachine create() {
        return new LongCounter();
    }

    @Override
    public TextFormat textFormat() {
        return new CounterText();
    }
}
