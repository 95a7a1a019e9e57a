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
 * <p>Threading: one thread.
 */
final class Operators {

    private static final String GROUP_PREFIX = "dsfm:";

    private final TreeSet<String> named = new TreeSet<>();
    private final UndoLog undo;
    private long digest = Digest64.EMPTY;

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
        if (areNamed()) {
            return named.contains(caller);
        }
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
        set(caller, true);
        undo.add(() -> set(caller, false));
        return RejectCode.NONE;
    }

    RejectCode tryRemove(String caller) {
        if (!named.contains(caller)) {
            return RejectCode.UNKNOWN_OPERATOR;
        }
        if (named.size() == 1) {
            return RejectCode.LAST_OPERATOR;
        }
        set(caller, false);
        undo.add(() -> set(caller, true));
        return RejectCode.NONE;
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
        return digest;
    }

    void clear() {
        named.clear();
        digest = Digest64.EMPTY;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeByte(named.size());
        for (String caller : named) {
            CallerName.write(out, caller);
        }
    }

    void read(DataInputStream in) throws IOException {
        int count = in.readUnsignedByte();
        SnapshotInput.check(count <= Limits.MAX_OPERATORS, "operators", count);
        for (int i = 0; i < count; i++) {
            String caller = CallerName.read(in);
            SnapshotInput.check(CallerName.isValid(caller) && named.ceiling(caller) == null, "operator", i);
            set(caller, true);
        }
    }
}
