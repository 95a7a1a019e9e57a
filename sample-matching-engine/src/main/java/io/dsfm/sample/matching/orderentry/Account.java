package io.dsfm.sample.matching.orderentry;

import static java.util.Objects.requireNonNull;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One trader's row. {@link AccountView} explains the fields that a gateway sees. */
final class Account {

    private static final String ROW = "account/";
    private static final String COUNT_ROW = "accounts";

    /** The position of a constant is its code. */
    enum Import {
        NONE,
        STARTED,
        FINISHED
    }

    /** Starts the keys of the trader's other rows. */
    final long number;

    /** That of the gateway that serves the trader. */
    Grant grant = Grant.NONE;

    String holder = "";
    long holderSinceNanos;
    long nextStep;
    Import imported = Import.NONE;

    boolean hasLoggedOn;
    /** Whether the trader is connected, and wants its orders cancelled when that ends. */
    boolean cancelsOnDisconnect;

    long resetMillis;
    long lastSequence;
    long dayEndNanos;
    long openOrders;

    /* ClOrdIDs are numbered in the order of their use. */
    long oldestName;
    long firstNameOfDay;
    long nextName;

    long confirmedEnd;
    long reportsEnd;

    Account(long number) {
        this.number = number;
    }

    static Account create(Rows rows) {
        long number = rows.number(COUNT_ROW, 0) + 1;
        rows.put(COUNT_ROW, new Encoder().number(number));
        return new Account(number);
    }

    static Stream<String> callers(Rows rows) {
        return rows.keysAfter(ROW);
    }

    static @Nullable Account find(Rows rows, String caller) {
        Decoder row = rows.get(ROW + caller);
        if (row == null) {
            return null;
        }
        Account account = new Account(row.number());
        account.grant = Grant.read(row);
        account.holder = row.text();
        account.holderSinceNanos = row.number();
        account.nextStep = row.number();
        account.imported = row.oneOf(Import.values());
        account.hasLoggedOn = row.flag();
        account.cancelsOnDisconnect = row.flag();
        account.resetMillis = row.number();
        account.lastSequence = row.number();
        account.dayEndNanos = row.number();
        account.openOrders = row.number();
        account.oldestName = row.number();
        account.firstNameOfDay = row.number();
        account.nextName = row.number();
        account.confirmedEnd = row.number();
        account.reportsEnd = row.number();
        return account;
    }

    @SuppressWarnings("EnumOrdinal")
    void save(Rows rows, String caller) {
        Encoder row = grant.write(new Encoder().number(number));
        row.text(holder).number(holderSinceNanos).number(nextStep).code(imported.ordinal());
        row.flag(hasLoggedOn).flag(cancelsOnDisconnect);
        row.number(resetMillis).number(lastSequence).number(dayEndNanos).number(openOrders);
        row.number(oldestName).number(firstNameOfDay).number(nextName);
        rows.put(ROW + caller, row.number(confirmedEnd).number(reportsEnd));
    }

    /** The start of the keys of all the rows below. They are short, because a trader has many. */
    String prefix() {
        return number + "/";
    }

    String orderPrefix() {
        return prefix() + "o";
    }

    String nameRow(String clOrdId) {
        return prefix() + "n" + clOrdId;
    }

    String nameOrderRow(long nameNumber) {
        return prefix() + "q" + nameNumber;
    }

    String reportRow(long reportNumber) {
        return prefix() + "r" + reportNumber;
    }

    AccountView view(Rows rows, long firstReport) {
        NavigableMap<Long, String> reports = new TreeMap<>();
        long next = Math.max(firstReport, confirmedEnd);
        for (; next < reportsEnd && reports.size() < AccountView.MAX_REPORTS; next++) {
            reports.put(next, requireNonNull(rows.get(reportRow(next))).text());
        }
        return new AccountView(
                holderSinceNanos, hasLoggedOn, resetMillis, lastSequence, confirmedEnd, reportsEnd, reports);
    }
}
