package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.StatelessMachine;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** A replica's results for several clients, in entries of any size, with outputs of any shape. */
public final class RandomResults extends StatelessMachine implements OutcomeListener {

    private static final long[] CLIENTS = {1, 2, Long.MAX_VALUE, 1L << 40};

    private final Random random;
    private final List<OutcomeRun> runs = new ArrayList<>();

    private RandomResults(Random random) {
        this.random = random;
    }

    /** Returns the results from sequence 1 on. */
    public static List<OutcomeRun> of(Random random, int entries) {
        RandomResults results = new RandomResults(random);
        long[] numbers = new long[CLIENTS.length];
        long timestampNanos = 1L << 60;
        try (Replica replica = new Replica(results, 1 << 20)) {
            for (int index = 1; index <= entries; index++) {
                List<Input> inputs = new ArrayList<>();
                if (index == 1) {
                    Arrays.stream(CLIENTS).forEach(id -> inputs.add(new Input.OpenSession(id, 1)));
                }
                int client = 0;
                for (int left = random.nextBoolean() ? 1 : random.nextInt(100); left > 0; left--) {
                    client = random.nextInt(3) == 0 ? random.nextInt(CLIENTS.length) : client;
                    long number = ++numbers[client];

                    inputs.add(new Input.Submit(
                            CLIENTS[client],
                            client + 1,
                            number,
                            number - 1,
                            false,
                            0,
                            1,
                            ReleaseLevel.LOCAL,
                            Owner.NONE,
                            null,
                            ""));
                }
                timestampNanos += random.nextInt(3) * 1_000_000L;
                replica.executePacked(InputBatch.of(1, index, timestampNanos, inputs, new byte[1]), results);
            }
        }
        return results.runs;
    }

    @Override
    public void onResult(ResultRun start, long position) {
        if (position > start.firstPosition()) {
            runs.remove(runs.size() - 1);
        }
        runs.add(start.slice(start.firstPosition(), position));
    }

    @Override
    public void onOutcome(Outcome outcome) {
        if (outcome.isNewResult()) {
            runs.add(outcome);
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        for (int events = random.nextInt(-2, 4); events > 0; events--) {
            byte[] event = payload();
            if (random.nextBoolean()) {
                outputs.event(random.nextInt(1 << 15), event, 0, event.length);
            } else {
                outputs.event(Audience.EVERYBODY, 1, event, 0, event.length);
            }
        }
        if (random.nextInt(10) == 0) {
            outputs.scheduleTimer(1, Long.MAX_VALUE);
        }
        byte[] reply = payload();
        outputs.reply(reply, 0, reply.length);
    }

    private byte[] payload() {
        int kind = random.nextInt(3_000);
        byte[] bytes = new byte[random.nextInt(kind == 0 ? 400_000 : kind < 60 ? 2_500 : 30)];
        random.nextBytes(bytes);
        return bytes;
    }
}
