package io.dsfm.ratis.harness.load;

/** A pattern in which requests are sent. */
public sealed interface Load {

    /** A short description for reports. */
    String title();

    /**
     * A closed loop: each result triggers the next request. It measures capacity, and its latency includes the time
     * spent queueing in the window.
     *
     * @param window the number of requests kept in flight
     */
    record Closed(int window) implements Load {
        @Override
        public String title() {
            return window == 1 ? "1 in flight" : "window of " + window;
        }
    }

    /**
     * An open loop: requests are sent on a fixed schedule, regardless of results. Latency counts from the due time, so
     * a stall shows in every request that it delays.
     *
     * @param perSecond requests per second
     */
    record Open(int perSecond) implements Load {
        @Override
        public String title() {
            return perSecond + " per second";
        }
    }
}
