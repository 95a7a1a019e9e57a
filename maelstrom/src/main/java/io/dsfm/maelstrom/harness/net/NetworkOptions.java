package io.dsfm.maelstrom.harness.net;

/**
 * The background behaviour of links between nodes. Probabilities range from 0 to 1.
 *
 * @param duplication the probability that a message is delivered twice
 * @param reordering the probability that {@link LinkSimulator} holds a message back, so that later ones overtake it
 */
public record NetworkOptions(Latency latency, double loss, double duplication, double reordering) {

    /** No latency, loss, duplication or reordering. */
    public static final NetworkOptions PERFECT = new NetworkOptions(Latency.NONE, 0, 0, 0);

    public NetworkOptions {
        requireProbability("loss", loss);
        requireProbability("duplication", duplication);
        requireProbability("reordering", reordering);
    }

    private static void requireProbability(String name, double value) {
        if (!(value >= 0 && value <= 1)) {
            throw new IllegalArgumentException("invalid probability: " + name + "=" + value + ", accepted: 0 to 1");
        }
    }
}
