package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import java.util.List;
import java.util.Random;

/**
 * Makes logs of all kinds of inputs, in half of them with senders, in most with idempotency keys: most of them what well-behaved clients send, with resent, reused, skipped, early and
 * late requests, takeovers, expired sessions, downtime, stale timer firings, a clock that jumps both ways. A {@link SequentialModel}
 * executes along, so that the next inputs make sense; it says what is expected.
 */
public final class RandomLog {

    private static final int CLIENTS = 6;

    private static final Owner[] OWNERS = {new Owner(1, 2), new Owner(-3, 0)};

    private final Random random;
    private final boolean hasOwners;
    private final boolean hasKeys;
    private final boolean hasDowntime;
    private final SequentialModel model = new SequentialModel();
    private long index;
    private long term = 1;
    private long nowNanos;

    public RandomLog(Random random) {
        this.random = random;
        hasOwners = random.nextBoolean();
        hasKeys = random.nextInt(3) > 0;
        hasDowntime = random.nextInt(3) > 0;
    }

    /** An entry, and what is to come of it. */
    public record Entry(InputBatch batch, List<String> expected) {}

    public Entry next() {
        index += 1 + random.nextInt(3) / 2;
        term += random.nextInt(20) == 0 ? 1 : 0;
        nowNanos += random.nextInt(12);
        if (random.nextInt(15) == 0) {
            nowNanos += random.nextInt(600) - 200;
        }
        Batches batch = new Batches();
        for (int i = random.nextInt(6); i > 0; i--) {
            addInput(batch);
        }
        if (hasDowntime && random.nextInt(25) == 0) {
            batch.add(new Input.Downtime(random.nextInt(400)));
        }
        if (hasDowntime && random.nextInt(60) == 0) {
            batch.add(new Input.ChangeExpiredIds(random.nextBoolean() ? ExpiredIds.FORGOTTEN : ExpiredIds.REMEMBERED));
        }
        InputBatch built = batch.build(term, index, nowNanos);
        return new Entry(built, model.execute(built));
    }

    private void addInput(Batches batch) {
        long client = 1L + random.nextInt(CLIENTS);
        SequentialModel.ModelSession session = model.sessions.get(client);
        boolean isOpen = session != null && session.id != 0;
        Owner owner = owner(client);
        int choice = random.nextInt(100);
        if (choice < 3 || !isOpen && choice < 70) {
            batch.add(new Input.OpenSession(client, random.nextInt(1_000), owner));
        } else if (choice < 8) {
            batch.add(new Input.KeepAlive(client, session == null ? 3 : session.id - random.nextInt(5) / 4, owner));
        } else if (choice < 10) {
            batch.add(new Input.CloseSession(client, session == null ? 3 : session.id - random.nextInt(5) / 4, owner));
        } else if (choice < 18) {
            batch.add(new Input.FireTimers(random.nextInt(6)));
        } else if (choice < 20) {
            batch.add(new Input.ChangeSettings(new Settings(
                    50 + random.nextInt(400),
                    1 + random.nextInt(CLIENTS + 2),
                    1 + random.nextInt(12),
                    20 + random.nextInt(300),
                    1 + random.nextInt(5))));
        } else if (choice < 23 && hasKeys) {
            int least = 1 + random.nextInt(150);
            long most = least + (long) random.nextInt(600);
            long bytes = 1L + random.nextInt(1_500);
            batch.add(new Input.ChangeKeyLimits(
                    bytes % 2 == 0
                            ? new KeyLimits(least, most, bytes, bytes / 2, KeyFormat.COMPACT)
                            : new KeyLimits(least, most, bytes)));
        } else {
            addSubmit(batch, client, session == null ? new SequentialModel.ModelSession() : session, owner);
        }
    }

    /** Mostly the client's own; at times somebody else, or a leader that does not tell senders apart. */
    private Owner owner(long client) {
        int choice = hasOwners ? random.nextInt(20) : 0;
        if (choice == 0) {
            return Owner.NONE;
        }
        return OWNERS[(int) (choice == 1 ? client + 1 : client) % OWNERS.length];
    }

    private void addSubmit(Batches batch, long client, SequentialModel.ModelSession session, Owner owner) {
        // Within one batch the model does not move, so some of these are resent or reused numbers by chance.
        long number = session.last + 1;
        int choice = random.nextInt(20);
        if (choice < 4) {
            number -= random.nextInt(10);
        } else if (choice == 4) {
            number += random.nextInt(3);
        }
        long sessionId = session.id - random.nextInt(30) / 29;
        if (random.nextInt(15) == 0) {
            batch.skip(client, sessionId, number, owner);
        } else if (hasKeys && random.nextInt(3) == 0) {
            int key = random.nextInt(25);
            // Only a few hash buckets, so that their chains are long.
            batch.submit(client, sessionId, number, 0, input(0, key), owner, new RequestKey(key % 3, key));
        } else {
            long acknowledged = random.nextInt(3) == 0 ? number - random.nextInt(8) : 0;
            batch.submit(client, sessionId, number, acknowledged, input(client, number), owner);
        }
    }

    /** Mostly the same for the same number, as a client's is. */
    private byte[] input(long client, long number) {
        Random choice = random.nextInt(10) == 0 ? random : new Random(client * 1_000_003 + number);
        return switch (choice.nextInt(10)) {
            case 0, 1 -> Counters.schedule(choice.nextInt(8) - 2, choice.nextInt(60) - 10);
            case 2 -> Counters.cancel(choice.nextInt(8) - 2);
            case 3 -> Counters.echo(choice.nextInt(100));
            case 4 -> new byte[choice.nextInt(4)];
            default -> Counters.add(choice.nextInt(12), choice.nextInt(9) - 4);
        };
    }
}
