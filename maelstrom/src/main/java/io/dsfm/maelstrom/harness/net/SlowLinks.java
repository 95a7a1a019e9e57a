package io.dsfm.maelstrom.harness.net;

import java.util.concurrent.TimeUnit;

/** Extra latency on all links to and from one node. */
public record SlowLinks(String node, long millis) {

    public static final SlowLinks NONE = new SlowLinks("", 0);

    long delayNanos(String source, String destination) {
        return node.equals(source) || node.equals(destination) ? TimeUnit.MILLISECONDS.toNanos(millis) : 0;
    }
}
