package io.dsfm.sample.matching.domain;

import io.dsfm.statemachine.Digest64;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;

/**
 * Who may run the venue: the named operators or, until there is one, those who can name the first.
 *
 * <p>Invariants: a misspelled name locks nobody out. The first operators can name more until a named one has acted, and
 * only an operator that stays can remove another.
 *
 * <p>Threading: one thread.
 */
final class Operators {

    private static final String GROUP_PREFIX = "dsfm:";

    /** Added to the number of operators in a snapshot while {@link #isUnconfirmed}. */
    private static final int UNCONFIRMED = 128;

    private final TreeSet<String> named = new TreeSet<>();
    private final UndoLog undo;
    private long digest = Digest64.EMPTY;

    /** Whether operators are named, but none of them has shown yet that it can authenticate. */
    private boolean isUnconfirmed;

    Operators(UndoLog undo) {
        this.undo = undo;
    }

    boolean areNamed() {
        return !named.isEmpty();
    }

    List<String> names() {
        return List.copyOf(named);
    }

    boolean include(String caller, long clientId) {
        return areNamed() ? named.contains(caller) : isFirstOperator(caller, clientId);
    }

    boolean mayAdd(String caller, long clientId) {
        return include(caller, clientId) || isUnconfirmed && isFirstOperator(caller, clientId);
    }

    private static boolean isFirstOperator(String caller, long clientId) {
        if (caller.isEmpty()) {
            return clientId == Venue.FIRST_OPERATOR_CLIENT_ID;
        }
        // Without the node's part, the name is that of a calling group.
        return caller.startsWith(GROUP_PREFIX) && caller.contains("/");
    }

    RejectCode tryAdd(String caller) {
        if (named.contains(caller)) {
            return RejectCode.NONE;
        }
        if (named.size() == Limits.MAX_OPERATORS) {
            return RejectCode.TOO_MANY_OPERATORS;
        }
        if (!areNamed()) {
            setUnconfirmed(true);
        }
        set(caller, true);
        undo.add(() -> set(caller, false));
        return RejectCode.NONE;
    }

    RejectCode tryRemove(String caller, String sender) {
        if (!named.contains(caller)) {
            return RejectCode.UNKNOWN_OPERATOR;
        }
        if (caller.equals(sender)) {
            return RejectCode.OWN_REMOVAL;
        }
        set(caller, false);
        undo.add(() -> set(caller, true));
        return RejectCode.NONE;
    }

    /** Call when a command that needs an operator has been accepted. */
    void onActed(String sender) {
        if (isUnconfirmed && named.contains(sender)) {
            setUnconfirmed(false);
        }
    }

    private void setUnconfirmed(boolean value) {
        isUnconfirmed = value;
        undo.add(() -> isUnconfirmed = !value);
    }

    private void set(String caller, boolean isOperator) {
        if (isOperator) {
            named.add(caller);
        } else {
            named.remove(caller);
        }
        digest = Digest64.EMPTY;
        for (String each : named) {
            digest = CallerName.appendTo(digest, each);
        }
    }

    long digest() {
        return isUnconfirmed ? Digest64.append(digest, UNCONFIRMED) : digest;
    }

    void clear() {
        named.clear();
        isUnconfirmed = false;
        digest = Digest64.EMPTY;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeByte(named.size() + (isUnconfirmed ? UNCONFIRMED : 0));
        for (String caller : named) {
            CallerName.write(out, caller);
        }
    }

    void read(DataInputStream in) throws IOException {
        int first = in.readUnsignedByte();
        isUnconfirmed = first > UNCONFIRMED;
        int count = isUnconfirmed ? first - UNCONFIRMED : first;
        SnapshotInput.check(count <= Limits.MAX_OPERATORS, "operators", first);
        for (int i = 0; i < count; i++) {
            String caller = CallerName.read(in);
            SnapshotInput.check(CallerName.isValid(caller) && named.ceiling(caller) == null, "operator", i);
            set(caller, true);
        }
    }
}
