package io.dsfm.demo.load;

import java.util.List;

/**
 * The state that a restarted client needs to resume its session. A real client would read it from disk.
 *
 * @param inputs the submitted inputs without a final result, ordered by request number
 * @param nextSequence a lower bound on the sequence of their results
 */
public record Outstanding(List<Input> inputs, long nextSequence) {

    /** The state of a new client. */
    public static final Outstanding NONE = new Outstanding(List.of(), 1);

    public Outstanding {
        inputs = List.copyOf(inputs);
    }

    /** The inputs up to and including a request number. */
    public List<Input> through(long requestNumber) {
        return inputs.stream()
                .filter(input -> input.requestNumber() <= requestNumber)
                .toList();
    }

    /** The inputs after a request number. */
    public List<Input> above(long requestNumber) {
        return inputs.stream()
                .filter(input -> input.requestNumber() > requestNumber)
                .toList();
    }

    /**
     * A submitted input.
     *
     * @param requestNumber counts the client's requests from 1
     * @param bytes must not be modified
     */
    public record Input(long requestNumber, byte[] bytes) {}
}
