package io.dsfm.sample.matching;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;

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
    default TextFormat textFormat() {
        return MatchingApplication.TEXT_FORMAT;
    }
}
