package io.dsfm.ratis.faults.random;

import java.util.List;

/**
 * What some instances do in one method of the SPI. A bug in {@code execute} strikes on marked inputs, so a replay meets it again.
 *
 * @param owner a variant on all its nodes, or a node with all its variants
 */
record Bug(String owner, String method, Symptom symptom, boolean recurs) {

    static final String EXECUTE = "execute";

    /** The methods that return or change something that can be wrong. */
    static final List<String> WITH_RESULT = List.of(
            EXECUTE,
            "onTimer",
            "query",
            "writeSnapshot",
            "restoreSnapshot",
            "digest",
            "mark",
            "revertTo",
            "takeOver",
            "hasBackgroundWork");

    static final List<String> WITHOUT_RESULT = List.of(
            "create",
            "close",
            "freeze",
            "release",
            "forgetBefore",
            "onActiveVersion",
            "onHistoryLost",
            "state",
            "plan",
            "warnings");

    enum Symptom {
        /** The method's result is wrong. */
        WRONG,
        /** The reply is correct, but the state is wrong, which only a probe's reply shows. */
        CORRUPTING,
        THROWING,
        /** The call ignores interrupts, and lasts until the node stops. */
        HANGING,
        /** Correct. Once, it outlasts {@code arbiter.stall}. If it recurs, every call takes a few milliseconds. */
        SLOW
    }

    /** What a layout must cope with, from harmless to worst. */
    enum Harm {
        NONE,
        NO_OUTPUT,
        WRONG_OUTPUT,
        WRONG_STATE
    }

    Harm harm() {
        return switch (symptom) {
            case SLOW -> Harm.NONE;
            case THROWING, HANGING -> Harm.NO_OUTPUT;
            case WRONG -> isInInput() ? Harm.WRONG_OUTPUT : Harm.WRONG_STATE;
            case CORRUPTING -> Harm.WRONG_STATE;
        };
    }

    boolean isHarmful() {
        return harm() != Harm.NONE;
    }

    boolean isInInput() {
        return method.equals(EXECUTE);
    }

    /** Whether it strikes only in an input, a timer or a query. */
    boolean isInCall() {
        return List.of(EXECUTE, "onTimer", "query").contains(method);
    }

    /** Whether an instance stays healthy once it is rebuilt from a later state. */
    boolean endsWithRebuild() {
        return isInInput() && !recurs && (symptom == Symptom.WRONG || symptom == Symptom.THROWING);
    }

    boolean needsMark() {
        return isInInput() && (isHarmful() || !recurs);
    }

    boolean isOfNode() {
        return !Layout.VARIANTS.contains(owner);
    }

    boolean affects(String node, String variant) {
        return owner.equals(node) || owner.equals(variant);
    }

    String kind() {
        return Step.name(symptom) + " " + method;
    }

    @Override
    public String toString() {
        return kind() + " in " + owner + (recurs ? ", repeatedly" : ", once");
    }
}
