package io.dsfm.ratis.core;

import org.jspecify.annotations.Nullable;

/** Selects the instance whose outcome becomes the result. */
public sealed interface ReleasePolicy {

    /** Uses the first outcome to arrive at each position. */
    record Earliest() implements ReleasePolicy {}

    /**
     * Follows the instance that was first most often in the previous window, and switches only at the end of a window.
     * Source: patent family US 11080139.
     *
     * @param window the number of outcomes per window
     */
    record Sticky(int window) implements ReleasePolicy {
        public Sticky {
            if (window < 1) {
                throw new IllegalArgumentException("invalid window: window=" + window + ", accepted: 1 or more");
            }
        }
    }

    /** Uses the first outcome on which the given number of instances agree. */
    record Agree(int instances) implements ReleasePolicy {
        public Agree {
            if (instances < 1) {
                throw new IllegalArgumentException("at least one instance must agree: instances=" + instances);
            }
        }
    }

    /** Returns how many trusted instances a result needs. */
    static int instancesNeeded(ReleasePolicy policy) {
        return policy instanceof Agree agree ? agree.instances() : 1;
    }

    /** The default. */
    ReleasePolicy EARLIEST = new Earliest();

    /** Parses {@code earliest}, {@code sticky:WINDOW} or {@code agree:N}. */
    static ReleasePolicy parse(String text) {
        if (text.equals("earliest")) {
            return EARLIEST;
        }
        int colon = text.indexOf(':');
        String name = colon < 0 ? text : text.substring(0, colon);
        try {
            if (name.equals("sticky")) {
                return new Sticky(Integer.parseInt(text.substring(colon + 1)));
            }
            if (name.equals("agree")) {
                return new Agree(Integer.parseInt(text.substring(colon + 1)));
            }
        } catch (IllegalArgumentException e) {
            throw refused(text, e);
        }
        throw refused(text, null);
    }

    private static IllegalArgumentException refused(String text, @Nullable IllegalArgumentException cause) {
        return new IllegalArgumentException(
                "unknown release policy: found=" + text
                        + ", accepted: earliest, sticky:WINDOW or agree:N with numbers above 0",
                cause);
    }
}
