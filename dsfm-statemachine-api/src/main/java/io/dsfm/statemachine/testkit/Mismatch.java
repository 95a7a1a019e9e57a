package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.List;

/** A failed check. {@link Trial.Found} adds the step at which it failed. */
final class Mismatch extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Check check;
    private final transient List<String> details;
    private transient List<String> suspects;
    private String setting = "";
    private boolean isExact;

    /** The {@code details} are lines that show both sides. */
    Mismatch(Check check, List<String> suspects, String what, List<String> details) {
        super(what);
        this.check = check;
        this.suspects = suspects;
        this.details = new ArrayList<>(details);
    }

    Mismatch(Check check, String variant, String what, String... details) {
        this(check, List.of(variant), what, List.of(details));
    }

    Mismatch(Check check, String variant, String what, Throwable cause) {
        this(check, variant, what);
        initCause(cause);
    }

    /** Marks a mismatch that can only be caused by the named check, whatever steps preceded it. */
    Mismatch exact() {
        isExact = true;
        return this;
    }

    /** Adds the kit's configuration calls that reproduce the mismatch, as Java code. */
    Mismatch reproducedBy(String calls) {
        setting = calls;
        return this;
    }

    void blame(String culprit, String why) {
        suspects = List.of(culprit);
        details.add(why);
    }

    Check check() {
        return check;
    }

    String variant() {
        return suspects.size() == 1 ? suspects.get(0) : "one of: " + String.join(", ", suspects);
    }

    /** One variant, or several if the culprit is unknown. */
    List<String> suspects() {
        return suspects;
    }

    boolean isExact() {
        return isExact;
    }

    List<String> details() {
        return details;
    }

    String setting() {
        return setting;
    }
}
