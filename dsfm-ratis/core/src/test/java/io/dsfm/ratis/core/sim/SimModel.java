package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.replica.Replica;
import java.util.Map;
import java.util.TreeMap;

/** What the results have to be: the committed log, executed once, in order, by the right rules. */
final class SimModel {

    private final TreeMap<Long, InputBatch> log = new TreeMap<>();
    private Skips skips = Skips.NONE;

    void onCommitted(InputBatch batch) {
        log.putIfAbsent(batch.index(), batch);
        Input.Decision decision = InputBatchCodec.decision(batch.bytes());
        if (decision != null && decision.skip() != null) {
            skips = skips.with(decision.skip());
        }
    }

    /** Returns the digest of all outputs up to each sequence. */
    Map<Long, Long> chainDigests() {
        Map<Long, Long> digests = new TreeMap<>();
        Replica replica =
                new Rules().in(Rules.FaultProfile.UPGRADE).replica(new SimMachine(SimMachine.Wrong.NOTHING, 0), 0);
        SimSnapshot.INITIAL.restore(replica);
        long next = replica.lastIndex();
        for (InputBatch batch : log.values()) {
            if (batch.index() <= next) {
                continue;
            }
            replica.execute(skips.apply(batch), outcome -> {
                if (outcome.isNewResult() && outcome.response() != null) {
                    digests.put(outcome.response().sequence(), outcome.chainDigest());
                }
            });
        }
        return digests;
    }
}
