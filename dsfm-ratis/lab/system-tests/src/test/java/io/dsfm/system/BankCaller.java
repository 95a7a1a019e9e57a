package io.dsfm.system;

import static io.dsfm.system.BankCluster.SHARDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.BankProto;
import com.example.bank.BankProto.Account;
import com.example.bank.BankProto.Payment;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.service.client.RejectedException;
import io.dsfm.service.client.ServiceClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Pays from the accounts of one shard to any account, one payment at a time, and records the payments that were accepted. It retries
 * each until its outcome is certain.
 *
 * <p>Threading: one thread calls. Another may set its goal, stop it, and read the record.
 */
abstract class BankCaller implements Callable<Void> {

    private static final String OK = "OK";
    private static final String ALREADY_EXISTS = "ALREADY_EXISTS";
    private static final int PAUSE_MILLIS = 25;
    /** The pause while nobody waits for payments. It saves CPU time during restarts and the deploy. */
    private static final int CALM_PAUSE_MILLIS = 300;

    private static final Duration DEADLINE = Duration.ofSeconds(5);

    final String shard;
    final Queue<Payment> accepted = new ConcurrentLinkedQueue<>();

    private final Random random;
    private final CountDownLatch stop = new CountDownLatch(1);
    private volatile int goal;

    BankCaller(String shard, long seed) {
        this.shard = shard;
        this.random = new Random(seed);
    }

    /** Returns the name of the service's status code, or null if the outcome is unknown or the payment was not executed. */
    abstract @Nullable String tryPay(Payment payment) throws Exception;

    /** Speeds up until this many more payments are accepted. */
    void aimFor(int payments) {
        goal = accepted.size() + payments;
    }

    boolean hasReachedGoal() {
        return accepted.size() >= goal;
    }

    void stop() {
        stop.countDown();
    }

    @Override
    public Void call() throws Exception {
        List<Long> payers = BankAudit.accountsOf(shard);
        while (!stop.await(hasReachedGoal() ? CALM_PAUSE_MILLIS : PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
            pay(Payment.newBuilder()
                    .setId(random.nextLong())
                    .setFrom(payers.get(random.nextInt(payers.size())))
                    .setTo(nextPayee())
                    .setCents(random.nextInt(1, 1_000))
                    .build());
        }
        return null;
    }

    /** A quarter of the payees do not exist. */
    private long nextPayee() {
        return random.nextInt(4) == 0
                ? BankAudit.ACCOUNTS + random.nextInt(1, 1_000)
                : random.nextInt(1, BankAudit.ACCOUNTS + 1);
    }

    private void pay(Payment payment) throws Exception {
        String code = tryPay(payment);
        boolean isRetried = code == null;
        while (code == null) {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS); // backoff
            code = tryPay(payment);
        }
        if (!BankAudit.exists(payment.getTo())
                && BankAudit.shardOf(payment.getTo()).equals(shard)) {
            assertThat(code).as("%s", payment).isEqualTo("NOT_FOUND");
        } else {
            assertThat(code).as("%s", payment).isIn(isRetried ? List.of(OK, ALREADY_EXISTS) : List.of(OK));
            accepted.add(payment);
        }
    }

    interface BankApi {
        Account open(Account account);

        Account transfer(Payment payment);
    }

    /** Uses the routing Java client. */
    static final class ByClient extends BankCaller {
        private final BankCluster cluster;
        private ShardedClient client;
        private BankApi bank;

        ByClient(BankCluster cluster, String shard, long seed) {
            super(shard, seed);
            this.cluster = cluster;
            connect();
        }

        private void connect() {
            client = ShardedClient.connect(cluster.map(), options -> options.deadline(DEADLINE));
            bank = ServiceClient.create(client, BankProto.class, BankApi.class);
        }

        /** Returns whether the account exists now. */
        boolean tryOpen(long id) {
            Account account = Account.newBuilder()
                    .setId(id)
                    .setCents(BankAudit.OPENING_CENTS)
                    .build();
            String code = attempt(() -> bank.open(account));
            return OK.equals(code) || ALREADY_EXISTS.equals(code);
        }

        @Override
        @Nullable
        String tryPay(Payment payment) {
            return attempt(() -> bank.transfer(payment));
        }

        private @Nullable String attempt(Runnable call) {
            try {
                call.run();
                return OK;
            } catch (RejectedException e) {
                return e.code().name();
            } catch (SessionLostException e) {
                client.close();
                connect();
                return null;
            } catch (GroupClientException e) {
                return null;
            }
        }

        @Override
        public Void call() throws Exception {
            try {
                return super.call();
            } finally {
                client.close();
            }
        }
    }

    /** Sends JSON to the API ports of all shards in turn, so that two of three calls must be forwarded to another shard. */
    static final class ByApiPort extends BankCaller {
        private final HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final List<Integer> ports;
        private int turn;

        ByApiPort(BankCluster cluster, String shard, long seed) {
            super(shard, seed);
            ports = SHARDS.stream()
                    .flatMap(any -> cluster.apiPorts(any).stream())
                    .toList();
        }

        @Override
        @Nullable
        String tryPay(Payment payment) throws IOException, InterruptedException {
            String json = String.format(
                    Locale.ROOT,
                    "{\"id\": \"%d\", \"from\": %d, \"to\": %d, \"cents\": %d}",
                    payment.getId(),
                    payment.getFrom(),
                    payment.getTo(),
                    payment.getCents());
            int port = ports.get(turn++ % ports.size());
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/bank.Bank/Transfer"))
                    .timeout(DEADLINE)
                    .header("Content-Type", "application/json")
                    .header("Idempotency-Key", "payment" + payment.getId())
                    .POST(HttpRequest.BodyPublishers.ofString(json))
                    .build();
            HttpResponse<String> response;
            try {
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException e) {
                return null;
            }
            if (response.statusCode() == 200) {
                return OK;
            }
            String code = TicketCallers.JSON
                    .readTree(response.body())
                    .get("code")
                    .asText()
                    .toUpperCase(Locale.ROOT);
            if (response.headers().firstValue("dsfm-outcome").orElse("").equals("executed")) {
                return code;
            }
            assertThat(code)
                    .as(response.body())
                    .isIn("UNAVAILABLE", "DEADLINE_EXCEEDED", "UNKNOWN", "RESOURCE_EXHAUSTED");
            return null;
        }
    }
}
