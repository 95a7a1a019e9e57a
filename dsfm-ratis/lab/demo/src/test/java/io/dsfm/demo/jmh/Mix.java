package io.dsfm.demo.jmh;

import io.dsfm.sample.matching.flow.GeneratedFlow;

/** The flow of the demo, whose shape is that of a LOBSTER file, on one symbol. */
final class Mix implements Workload {

    private static final long SEED = 7;

    private final int restingOrders;
    private final GeneratedFlow flow;
    private final BatchDecoder decoder = new BatchDecoder();

    Mix(int restingOrders) {
        this.restingOrders = restingOrders;
        flow = new GeneratedFlow(SEED, Long.MAX_VALUE, BatchDecoder.SYMBOL, restingOrders);
    }

    @Override
    public boolean fill(Batch batch, int resting) {
        if (resting >= restingOrders) {
            return false;
        }
        while (batch.size() < batch.capacity()) {
            decoder.add(flow.next(), batch);
        }
        return true;
    }

    @Override
    public void next(Batch batch) {
        while (batch.size() < BATCH) {
            decoder.add(flow.next(), batch);
        }
    }

    @Override
    public void restore(Batch batch) {
        // The flow goes on; as many orders go as come.
    }
}
