package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.bench.ledger.proto.TransferRequest;
import io.dsfm.service.wire.Envelope;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** The same requests in the encoding of each ledger. */
public enum Requests {
    TABLES {
        @Override
        public byte[] open() {
            OpenRequest request = OpenRequest.newBuilder()
                    .setAccounts(ACCOUNTS_PER_OPEN)
                    .setCents(OPENING_CENTS)
                    .build();
            return new Envelope("Open", request.toByteArray()).encode();
        }

        @Override
        byte[] transfer(long from, long to, long cents) {
            TransferRequest request = TransferRequest.newBuilder()
                    .setFrom(from)
                    .setTo(to)
                    .setCents(cents)
                    .build();
            return new Envelope("Transfer", request.toByteArray()).encode();
        }
    },
    SPI {
        @Override
        public byte[] open() {
            return ByteBuffer.allocate(SpiLedger.OPEN_BYTES)
                    .put(SpiLedger.OPEN)
                    .putInt(ACCOUNTS_PER_OPEN)
                    .putLong(OPENING_CENTS)
                    .array();
        }

        @Override
        byte[] transfer(long from, long to, long cents) {
            return ByteBuffer.allocate(SpiLedger.TRANSFER_BYTES)
                    .put(SpiLedger.TRANSFER)
                    .putLong(from)
                    .putLong(to)
                    .putLong(cents)
                    .array();
        }
    };

    public static final int ACCOUNTS_PER_OPEN = 1_000;

    /** Enough that no transfer is rejected. */
    static final long OPENING_CENTS = 1_000_000_000;

    private static final int TRANSFER_CENTS_MAX = 10_000;

    /** The number of accounts that opening at least this many leaves. */
    static int roundedUp(int accounts) {
        return ((accounts - 1) / ACCOUNTS_PER_OPEN + 1) * ACCOUNTS_PER_OPEN;
    }

    public abstract byte[] open();

    abstract byte[] transfer(long from, long to, long cents);

    public byte[] randomTransfer(SplittableRandom random, int accounts) {
        return encode(randomRequest(random, accounts));
    }

    byte[] encode(TransferRequest request) {
        return transfer(request.getFrom(), request.getTo(), request.getCents());
    }

    /** A transfer to account 1 from any other account. */
    static TransferRequest hotRequest(SplittableRandom random, int accounts) {
        return request(random.nextInt(1, accounts), 0, random);
    }

    /** A transfer between two different accounts, chosen uniformly. */
    static TransferRequest randomRequest(SplittableRandom random, int accounts) {
        int from = random.nextInt(accounts);
        return request(from, (from + random.nextInt(1, accounts)) % accounts, random);
    }

    private static TransferRequest request(int from, int to, SplittableRandom random) {
        return TransferRequest.newBuilder()
                .setFrom(from + 1L)
                .setTo(to + 1L)
                .setCents(random.nextInt(1, TRANSFER_CENTS_MAX))
                .build();
    }
}
