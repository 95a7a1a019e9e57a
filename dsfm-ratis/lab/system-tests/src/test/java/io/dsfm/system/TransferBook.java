package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.service.wire.Envelope;
import io.dsfm.system.LedgerCaller.Receipt;
import io.dsfm.system.LedgerCaller.Transfer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records the replies that callers got for their transfers, and audits the group against them with the Java client.
 * Transfer number N moves N cents, so each event names its transfer.
 */
final class TransferBook {

    private static final int FIRST_ACCOUNT = 1_000;
    private static final int ACCOUNTS = 100;
    private static final long OPENING_CENTS = 2_000_000_000;

    private final String[] nodes;
    private final Map<Long, Receipt> receipts = new ConcurrentHashMap<>();
    private final LongAdder repeats = new LongAdder();
    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private final long firstSequence;

    /** The answer to a query that began after transfer {@code after} was acknowledged. It asked for the payer. */
    private record Read(long after, long cents) {}

    /** Opens the accounts. */
    TransferBook(LedgerProject project) {
        nodes = LedgerProject.NODES.stream().map(project::clientAddress).toArray(String[]::new);
        long sequence = 0;
        try (GroupClient client = connect()) {
            for (int i = 0; i < ACCOUNTS; i++) {
                sequence = open(client, FIRST_ACCOUNT + i).sequence();
            }
        }
        firstSequence = sequence + 1;
    }

    private GroupClient connect() {
        return GroupClient.connect(
                ClientOptions.builder(nodes).deadline(LedgerProject.TIMEOUT).build());
    }

    private static Result open(GroupClient client, long account) {
        return client.submit(LedgerLoad.request("Open", account, OPENING_CENTS)).join();
    }

    static Transfer transfer(long number) {
        long from = number % ACCOUNTS;
        long to = (from + 1 + number % (ACCOUNTS - 1)) % ACCOUNTS;
        return new Transfer(FIRST_ACCOUNT + from, FIRST_ACCOUNT + to, number);
    }

    static String key(long number) {
        return "transfer-" + number;
    }

    /** Records a reply, which must equal all earlier ones for this transfer. Thread-safe. */
    void add(long number, Receipt receipt) {
        Receipt first = receipts.putIfAbsent(number, receipt);
        if (first != null) {
            assertThat(receipt).as("reply to a retry of transfer %d", number).isEqualTo(first);
            repeats.increment();
        }
    }

    /** Records the payer's balance, from a query that began after this transfer was recorded. Thread-safe. */
    void addRead(long number, long cents) {
        reads.add(new Read(number, cents));
    }

    boolean contains(long number) {
        return receipts.containsKey(number);
    }

    long repeats() {
        return repeats.sum();
    }

    /**
     * Checks that the result stream and the balances show each recorded transfer once, and nothing else, and that no
     * query returned a stale or invented balance.
     */
    void audit() throws InterruptedException {
        Map<Long, Long> balances = new TreeMap<>();
        Map<Long, NavigableMap<Long, Long>> history = new HashMap<>(); // by account, then by sequence
        Map<Long, Receipt> unseen = new HashMap<>(receipts);
        try (GroupClient client = connect();
                ResultStream stream = ResultStream.open(
                        StreamOptions.builder(nodes).from(firstSequence).build())) {
            long end = open(client, FIRST_ACCOUNT + ACCOUNTS).sequence();
            for (StreamResult result = stream.take(); result.sequence() < end; result = stream.take()) {
                if (result.isTimer() && result.events().isEmpty()) {
                    continue; // a step that fills or checks an index
                }
                assertThat(result.events())
                        .as("events of %d", result.sequence())
                        .hasSize(1);
                byte[] event = Envelope.decode(
                                ByteBuffer.wrap(result.events().get(0).payload()))
                        .body();
                long number = LedgerCaller.field(event, 3);
                Transfer transfer = transfer(number);
                long remaining = balances.getOrDefault(transfer.from(), OPENING_CENTS) - number;
                balances.put(transfer.from(), remaining);
                balances.put(transfer.to(), balances.getOrDefault(transfer.to(), OPENING_CENTS) + number);
                for (long account : new long[] {transfer.from(), transfer.to()}) {
                    history.computeIfAbsent(account, unused -> new TreeMap<>())
                            .put(result.sequence(), balances.get(account));
                }
                assertThat(unseen.remove(number))
                        .as("the caller's reply for transfer %d", number)
                        .isEqualTo(new Receipt(result.sequence(), remaining));
            }
            assertThat(unseen).as("transfers that are missing from the stream").isEmpty();
            assertThat(balances).hasSize(ACCOUNTS);
            balances.forEach((account, cents) -> assertThat(LedgerLoad.field(
                            client.query(LedgerLoad.request("GetAccount", account))
                                    .join(),
                            2))
                    .as("balance of account %d", account)
                    .isEqualTo(cents));
        }
        for (Read read : reads) {
            long sequence = receipts.get(read.after).sequence();
            assertThat(history.get(transfer(read.after).from()).tailMap(sequence))
                    .as("the payer's balances from transfer %d on", read.after)
                    .containsValue(read.cents);
        }
    }
}
