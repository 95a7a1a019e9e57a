package io.dsfm.service.runtime;

import java.util.Locale;
import java.util.Set;

/** Maps the name of an rpc to the name of its handler. */
final class HandlerNames {

    private static final Set<String> RESERVED = Set.of(("abstract assert boolean break byte case catch char class const"
                    + " continue default do double else enum extends false final finally float for goto if implements import"
                    + " instanceof int interface long native new null package private protected public return short static"
                    + " strictfp super switch synchronized this throw throws transient true try void volatile while")
            .split(" ", -1));

    private HandlerNames() {}

    /** Returns the name in lower camel case, with an underscore if that is not a Java identifier. */
    static String conventional(String rpc) {
        StringBuilder name = new StringBuilder();
        boolean isWordStart = false;
        for (int i = 0; i < rpc.length(); i++) {
            char c = rpc.charAt(i);
            if (c != '_') {
                name.append(name.isEmpty() ? Character.toLowerCase(c) : isWordStart ? Character.toUpperCase(c) : c);
            }
            isWordStart = c == '_';
        }
        if (name.isEmpty() || Character.isDigit(name.charAt(0))) {
            return rpc + (rpc.length() == 1 ? "_" : "");
        }
        return RESERVED.contains(name.toString()) ? name + "_" : name.toString();
    }

    /** Removes case and underscores, so that {@code urlFetch} can handle {@code URLFetch}. */
    static String loose(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
