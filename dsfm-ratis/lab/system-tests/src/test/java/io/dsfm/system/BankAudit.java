package io.dsfm.system;

import static io.dsfm.system.BankCluster.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.BankProto.Account;
import com.example.bank.BankProto.Entry;
import com.example.bank.BankProto.Order;
import com.example.bank.BankProto.Payment;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.dsfm.ratis.client.TableView;
import io.dsfm.statemachine.internal.ShardHash;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Checks the tables of all shards of the bank.
 *
 * <p>Each shard is read at one sequence, but the shards at different times, so the views are no consistent cut. The journals make one:
 * a credit whose debit came after the view of its sender is taken out. {@link #requireAfter} then checks that this debit exists.
 *
 * @param books by shard
 */
record BankAudit(Map<String, Books> books) {

    /** The accounts are numbered from 1. Higher ones do not exist, so their shards refuse credits. */
    static final int ACCOUNTS = 30;

    static final long OPENING_CENTS = 1_000_000;

    /** The tables of one shard. */
    record Books(List<Account> accounts, List<Order> debits, List<Entry> credits, List<Entry> replies) {

        static Books read(TableView view) throws InvalidProtocolBufferException {
            return new Books(
                    rows(view, "accounts", Account.parser()),
                    rows(view, "debits", Order.parser()),
                    rows(view, "credits", Entry.parser()),
                    rows(view, "replies", Entry.parser()));
        }

        private static <T> List<T> rows(TableView view, String table, Parser<T> parser)
                throws InvalidProtocolBufferException {
            List<T> rows = new ArrayList<>();
            for (TableView.Row row : view.rows(table)) {
                rows.add(parser.parseFrom(row.value()));
            }
            return rows;
        }
    }

    /** The calls from one shard to another, each list in the order of execution. */
    record Pair(String sender, String receiver, List<Order> sent, List<Order> credited, List<Entry> replies) {

        String name() {
            return sender + " to " + receiver;
        }

        /** The calls that the receiver must accept. */
        List<Order> payable() {
            return sent.stream().filter(order -> exists(order.getTo())).toList();
        }

        List<Entry> refunds() {
            return replies.stream().filter(Entry::getRefused).toList();
        }

        int pending() {
            return sent.size() - replies.size();
        }

        /** Money that is debited, but neither credited nor refunded. */
        long centsInFlight() {
            Set<Order> inFlight = new HashSet<>(sent);
            credited.forEach(inFlight::remove);
            refunds().forEach(refund -> inFlight.remove(refund.getOrder()));
            return cents(inFlight);
        }

        /** Credits whose debits the view of the sender does not have yet. */
        long centsAhead() {
            Set<Order> ahead = new HashSet<>(credited);
            sent.forEach(ahead::remove);
            return cents(ahead);
        }

        private static long cents(Set<Order> orders) {
            return orders.stream()
                    .mapToLong(order -> order.getPayment().getCents())
                    .sum();
        }

        void requireOnceAndInOrder() {
            List<Order> payable = payable();
            int common = Math.min(payable.size(), credited.size());
            assertThat(credited.subList(0, common)).as("credits of %s", name()).isEqualTo(payable.subList(0, common));
            assertThat(credited)
                    .as("credits of %s", name())
                    .extracting(Order::getNumber)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(replies.stream().map(Entry::getOrder).toList())
                    .as("replies of %s", name())
                    .isEqualTo(sent.subList(0, Math.min(sent.size(), replies.size())));
            assertThat(replies)
                    .as("outcomes of %s", name())
                    .allMatch(reply ->
                            reply.getRefused() != exists(reply.getOrder().getTo()));
        }

        void requireAfter(Pair earlier) {
            assertThat(payable().size())
                    .as("debits of %s, against earlier credits", name())
                    .isGreaterThanOrEqualTo(earlier.credited.size());
            assertThat(credited.size())
                    .as("credits of %s, against earlier replies", name())
                    .isGreaterThanOrEqualTo(
                            earlier.replies.size() - earlier.refunds().size());
        }
    }

    static boolean exists(long account) {
        return account <= ACCOUNTS;
    }

    static String shardOf(long account) {
        return SHARDS.get(ShardHash.ofInteger(account, SHARDS.size()));
    }

    static List<Long> accountsOf(String shard) {
        return LongStream.rangeClosed(1, ACCOUNTS)
                .filter(account -> shardOf(account).equals(shard))
                .boxed()
                .toList();
    }

    Pair pair(String sender, String receiver) {
        return new Pair(
                sender,
                receiver,
                books.get(sender).debits().stream()
                        .filter(order -> shardOf(order.getTo()).equals(receiver))
                        .sorted(Comparator.comparingLong(Order::getNumber))
                        .toList(),
                from(sender, books.get(receiver).credits()).stream()
                        .map(Entry::getOrder)
                        .toList(),
                from(receiver, books.get(sender).replies()));
    }

    /** Returns this audit's view of a pair from another audit. */
    Pair sameAs(Pair other) {
        return pair(other.sender(), other.receiver());
    }

    private static List<Entry> from(String shard, List<Entry> journal) {
        return journal.stream()
                .filter(entry -> entry.getCaller().equals("dsfm:" + shard))
                .toList();
    }

    List<Pair> pairs() {
        return SHARDS.stream()
                .flatMap(sender -> SHARDS.stream()
                        .filter(receiver -> !receiver.equals(sender))
                        .map(receiver -> pair(sender, receiver)))
                .toList();
    }

    long centsInFlight() {
        return pairs().stream().mapToLong(Pair::centsInFlight).sum();
    }

    /** Holds for views from any times. */
    void requireTotalAndOrder() {
        long inAccounts = balances().values().stream().mapToLong(cents -> cents).sum();
        long ahead = pairs().stream().mapToLong(Pair::centsAhead).sum();
        assertThat(inAccounts - ahead + centsInFlight())
                .as("the total: inAccounts=%d, ahead=%d, inFlight=%d", inAccounts, ahead, centsInFlight())
                .isEqualTo(ACCOUNTS * OPENING_CENTS);
        pairs().forEach(Pair::requireOnceAndInOrder);
        books.forEach((shard, tables) ->
                assertThat(tables.accounts()).extracting(Account::getId).isEqualTo(accountsOf(shard)));
    }

    /** Holds if all of these views were opened after all of the earlier ones: no credit without a debit, no reply without a credit. */
    void requireAfter(BankAudit earlier) {
        pairs().forEach(pair -> pair.requireAfter(earlier.sameAs(pair)));
    }

    /** Holds once no call is pending: exactly these payments were debited, and those to existing accounts have moved money. */
    void requireSettled(Collection<Payment> accepted) {
        Map<Long, Long> expected = new HashMap<>();
        LongStream.rangeClosed(1, ACCOUNTS).forEach(account -> expected.put(account, OPENING_CENTS));
        for (Payment payment : accepted) {
            if (exists(payment.getTo())) {
                expected.merge(payment.getFrom(), -payment.getCents(), Long::sum);
                expected.merge(payment.getTo(), payment.getCents(), Long::sum);
            }
        }
        assertThat(balances()).isEqualTo(expected);
        Set<Payment> debited = new HashSet<>();
        books.values().forEach(tables -> tables.debits().forEach(order -> debited.add(order.getPayment())));
        assertThat(debited).isEqualTo(Set.copyOf(accepted));
        assertThat(pairs()).allSatisfy(pair -> assertThat(pair.credited()).isEqualTo(pair.payable()));
    }

    private Map<Long, Long> balances() {
        Map<Long, Long> balances = new HashMap<>();
        books.values()
                .forEach(tables ->
                        tables.accounts().forEach(account -> balances.put(account.getId(), account.getCents())));
        return balances;
    }
}
