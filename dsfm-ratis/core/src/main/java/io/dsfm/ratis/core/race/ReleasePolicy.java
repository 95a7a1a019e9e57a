package io.dsfm.ratis.core.race;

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

    /** Uses an outcome once a majority of the voters have computed it. Each node runs one instance. */
    record Majority() implements ReleasePolicy {}

    /** Returns how many trusted instances a result needs. */
    static int instancesNeeded(ReleasePolicy policy) {
        return policy instanceof Agree agree ? agree.instances() : 1;
    }

    /** The default. */
    ReleasePolicy EARLIEST = new Earliest();

    /** Parses {@code earliest}, {@code majority}, {@code sticky:WINDOW} or {@code agree:N}. */
    static ReleasePolicy parse(String text) {
        if (text.equals("earliest")) {
            return EARLIEST;
        }

        if (text.equals("majority")) {
            return new Majority();
        }
        String refusal = "unknown release policy: found=" + text
                + ", accepted: earliest, majority, sticky:WINDOW or agree:N with numbers above 0";
        try {
            if (text.startsWith("sticky:") || text.startsWith("agree:")) {
                int number = Integer.parseInt(text.substring(text.indexOf(':') + 1));
                return text.startsWith("sticky:") ? new Sticky(number) : new Agree(number);
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        throw new IllegalArgumentException(refusal);
    }
}
