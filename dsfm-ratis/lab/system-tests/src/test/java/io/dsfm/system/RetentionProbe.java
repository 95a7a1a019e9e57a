package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.BankProto;
import com.example.bank.BankProto.Account;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.service.client.ServiceCodec;
import java.time.Duration;
import java.util.concurrent.CompletionException;

/** An input without effect, which shows when a shard of the bank has forgotten its idempotency key, its session and its result. */
final class RetentionProbe {

    private static final long FAILED = -1;

    private final BankCluster cluster;
    private final String shard;
    private final byte[] input;
    private long clientId;
    private long sequence;

    /** Submits the input, and closes its session. */
    RetentionProbe(BankCluster cluster, String shard) throws Exception {
        this.cluster = cluster;
        this.shard = shard;
        Account existing =
                Account.newBuilder().setId(BankAudit.accountsOf(shard).get(0)).build();
        input = ServiceCodec.of(BankProto.class).encode("Open", existing);
        cluster.await(shard + " has executed the probe", () -> {
            try (GroupClient client =
                    GroupClient.connect(cluster.clientOptions(shard).build())) {
                clientId = client.clientId();
                sequence = submit(client);
                return sequence != FAILED;
            }
        });
    }

    private long submit(GroupClient client) {
        try {
            return client.submit(input, SubmitOptions.DEFAULT.withIdempotencyKey("probe"))
                    .join()
                    .sequence();
        } catch (CompletionException e) {
            return FAILED;
        }
    }

    void awaitExpiry() throws Exception {
        cluster.await(shard + " executes the probe's key again", () -> {
            try (GroupClient client =
                    GroupClient.connect(cluster.clientOptions(shard).build())) {
                return submit(client) > sequence;
            }
        });
        // Sessions expire before keys do. Asking any earlier would renew this one.
        cluster.await(shard + " has opened a session", () -> {
            try (GroupClient client = GroupClient.connect(
                    cluster.clientOptions(shard).clientId(clientId).build())) {
                assertThat(client.ready().join())
                        .as("the last request number of the probe's expired session")
                        .isEqualTo(1);
                return true;
            } catch (CompletionException e) {
                return false;
            }
        });
        cluster.await(shard + " has dropped the probe's result", this::isResultGone);
    }

    private boolean isResultGone() throws InterruptedException {
        StreamOptions options =
                StreamOptions.builder(cluster.addresses(shard)).from(sequence).build();
        try (ResultStream stream = ResultStream.open(options)) {
            stream.take(Duration.ofSeconds(10));
            return false;
        } catch (StreamEndedException e) {
            return e.reason() == StreamEndedException.Reason.TOO_OLD;
        }
    }
}
