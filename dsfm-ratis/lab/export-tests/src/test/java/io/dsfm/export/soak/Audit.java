package io.dsfm.export.soak;

import io.dsfm.export.jdbc.Postgres;
import io.dsfm.export.system.proto.Account;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.TableView;
import io.dsfm.service.Keys;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Checks the results of a run, once its load has stopped. */
final class Audit {

    private static final long POLL_MILLIS = 2_000;

    private final Deployment deployment;
    private final Postgres postgres;
    private final Journal journal;

    Audit(Deployment deployment, Postgres postgres, Journal journal) {
        this.deployment = deployment;
        this.postgres = postgres;
        this.journal = journal;
    }

    /** Takes the cents that each account must have in each table. */
    void check(Map<String, Map<Long, Long>> expected) throws InterruptedException {
        Map<Long, Long> debits = expected.get(DelayedLedger.DEBITS);
        Map<Long, Long> credits = expected.get(DelayedLedger.CREDITS);
        await("each call was applied once", () -> table(DelayedLedger.DEBITS).equals(debits));
        await("each timer fired once", () -> table(DelayedLedger.CREDITS).equals(credits));
        for (String name : expected.keySet()) {
            await("the mirror equals the table " + name, () -> mirrored(name).equals(table(name)));
        }
        deployment.server("archiver").kill(); // so that nothing expires while it is read
        try {
            journal.note("ok: the archive replays: "
                    + deployment.dsfm("verify", deployment.archive().toString(), "--replay"));
        } catch (IOException e) {
            journal.fail(e.getMessage());
        }
    }

    private void await(String claim, Callable<Boolean> condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < Deployment.DEADLINE.toNanos()) {
            try {
                if (condition.call()) {
                    journal.note("ok: " + claim);
                    return;
                }
            } catch (Exception e) {
                journal.note("cannot check yet that " + claim + ": " + e);
            }
            Thread.sleep(POLL_MILLIS);
        }
        journal.fail("not true: " + claim);
    }

    private Map<Long, Long> table(String name) throws IOException {
        Map<Long, Long> cents = new TreeMap<>();
        try (GroupClient client = Load.connect(deployment.clientAddresses());
                TableView view = TableView.open(client)) {
            for (TableView.Row row : view.rows(name)) {
                cents.put(
                        Keys.LONG.decode(row.key()),
                        Account.parseFrom(row.value()).getCents());
            }
        }
        return cents;
    }

    private Map<Long, Long> mirrored(String name) throws SQLException {
        Map<Long, Long> cents = new TreeMap<>();
        try (Connection connection = postgres.connect();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT key, cents FROM " + name)) {
            while (row.next()) {
                cents.put(row.getLong(1), row.getLong(2));
            }
        }
        return cents;
    }
}
