package com.example.notary.machine;

import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.ArrayList;
import java.util.LinkedList;

/** Provides two variants, and configures them through a static field. */
public abstract class NotaryProvider implements StateMachineProvider {

    NotaryProvider() {
        Notary.office = "Lisbon";
    }

    @Override
    public String application() {
        return "notary";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    public static final class Array extends NotaryProvider {

        @Override
        public String variant() {
            return "array";
        }

        @Override
        public StateMachine create() {
            return new Notary(new ArrayList<>());
        }
    }

    public static final class Linked extends NotaryProvider {

        @Override
        public String variant() {
            return "linked";
        }

        @Override
        public StateMachine create() {
            return new Notary(new LinkedList<>());
        }
    }
}
