package io.dsfm.system;

import static io.dsfm.system.BankAudit.OPENING_CENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.example.bank.BankProto.Account;
import com.example.bank.BankProto.Entry;
import com.example.bank.BankProto.Order;
import com.example.bank.BankProto.Payment;
import io.dsfm.system.BankAudit.Books;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Plants faults of delivery in the books of two shards, which the audit of {@link ShardedBankIT} must find. */
final class BankAuditTest {

    private static final long PAYER = BankAudit.accountsOf("bank-0").get(0);
    private static final long PAYEE = BankAudit.accountsOf("bank-1").get(0);
    private static final Order FIRST = order(1, 10);
    private static final Order SECOND = order(2, 200);
    private static final List<Order> BOTH = List.of(FIRST, SECOND);

    @Test
    void acceptsMoneyInFlightAndACreditThatIsAheadOfTheSendersView() {
        BankAudit inFlight = audit(BOTH, List.of(FIRST), List.of());
        BankAudit ahead = audit(List.of(FIRST), BOTH, List.of());

        inFlight.requireTotalAndOrder();
        ahead.requireTotalAndOrder();
        assertThat(inFlight.centsInFlight()).isEqualTo(200);
    }

    @Test
    void findsARepeatedCredit() {
        assertThatThrownBy(audit(BOTH, List.of(FIRST, FIRST), List.of())::requireTotalAndOrder)
                .hasMessageContaining("the total");
    }

    @Test
    void findsTheRefundOfACreditThatWasMade() {
        assertThatThrownBy(audit(BOTH, BOTH, List.of(reply(FIRST, true)))::requireTotalAndOrder)
                .hasMessageContaining("the total");
    }

    @Test
    void findsCreditsAndRepliesOutOfOrder() {
        assertThatThrownBy(audit(BOTH, List.of(SECOND, FIRST), List.of())::requireTotalAndOrder)
                .hasMessageContaining("credits of");
        assertThatThrownBy(audit(BOTH, BOTH, List.of(reply(SECOND, false)))::requireTotalAndOrder)
                .hasMessageContaining("replies of");
    }

    @Test
    void findsALostCreditAndACreditWithoutADebitInTheNextAudit() {
        BankAudit lost = audit(BOTH, List.of(), List.of(reply(FIRST, false)));
        BankAudit invented = audit(List.of(), List.of(FIRST), List.of());

        assertThatThrownBy(() -> lost.requireAfter(lost)).hasMessageContaining("against earlier replies");
        assertThatThrownBy(() -> invented.requireAfter(invented)).hasMessageContaining("against earlier credits");
    }

    /** Returns the books of a bank whose balances follow its journals. */
    private static BankAudit audit(List<Order> debits, List<Order> credits, List<Entry> replies) {
        long refunded = cents(
                replies.stream().filter(Entry::getRefused).map(Entry::getOrder).toList());
        List<Entry> journal = credits.stream()
                .map(order -> Entry.newBuilder()
                        .setOrder(order)
                        .setCaller("dsfm:bank-0")
                        .build())
                .toList();
        return new BankAudit(Map.of(
                "bank-0", new Books(accounts("bank-0", refunded - cents(debits)), debits, List.of(), replies),
                "bank-1", new Books(accounts("bank-1", cents(credits)), List.of(), journal, List.of()),
                "bank-2", new Books(accounts("bank-2", 0), List.of(), List.of(), List.of())));
    }

    private static List<Account> accounts(String shard, long change) {
        return BankAudit.accountsOf(shard).stream()
                .map(id -> Account.newBuilder()
                        .setId(id)
                        .setCents(OPENING_CENTS + (id == PAYER || id == PAYEE ? change : 0))
                        .build())
                .toList();
    }

    private static long cents(List<Order> orders) {
        return orders.stream().mapToLong(order -> order.getPayment().getCents()).sum();
    }

    private static Order order(long number, long cents) {
        Payment.Builder payment =
                Payment.newBuilder().setId(number).setFrom(PAYER).setTo(PAYEE).setCents(cents);
        return Order.newBuilder()
                .setTo(PAYEE)
                .setNumber(number)
                .setPayment(payment)
                .build();
    }

    private static Entry reply(Order order, boolean isRefused) {
        return Entry.newBuilder()
                .setOrder(order)
                .setCaller("dsfm:bank-1")
                .setRefused(isRefused)
                .build();
    }
}
