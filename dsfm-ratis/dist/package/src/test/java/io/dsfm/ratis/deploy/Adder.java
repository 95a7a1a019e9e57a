package io.dsfm.ratis.deploy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.tls.ClientTls;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * A client program that adds 1 to a new counter until its input has a byte. The n-th result must be n, so a lost or
 * repeated input makes it fail. Arguments: the addresses, and optionally a directory with TLS files.
 */
public final class Adder {

    private static final int RESULTS_PER_LINE = 25;

    private static final int IN_FLIGHT = 20;

    private Adder() {}

    public static void main(String[] arguments) throws Exception {
        ClientOptions.Builder options =
                ClientOptions.builder(arguments[0].split(",", -1)).deadline(Duration.ofMinutes(3));
        if (arguments.length > 1) {
            Path files = Path.of(arguments[1]);
            options.tls(ClientTls.builder(files.resolve("ca.pem"))
                    .certificate(files.resolve("client.pem"))
                    .key(files.resolve("client.key"))
                    .build());
        }
        try (GroupClient client = GroupClient.connect(options.build())) {
            Queue<CompletableFuture<Result>> pending = new ArrayDeque<>();
            long results = 0;
            do {
                while (pending.size() < IN_FLIGHT && System.in.available() == 0) {
                    pending.add(client.submit(
                            ByteBuffer.allocate(Long.BYTES).putLong(1).array()));
                }
                expect(++results, pending.remove().join().reply());
                if (results % RESULTS_PER_LINE == 0) {
                    System.out.println(results + " results");
                }
                Thread.sleep(20); // leaves the processors to the nodes
            } while (!pending.isEmpty());
            expect(results, client.query(new byte[0]).join());
        }
    }

    private static void expect(long expected, byte[] reply) {
        long value = ByteBuffer.wrap(reply).getLong(1);
        if (value != expected) {
            throw new IllegalStateException("the counter is " + value + " instead of " + expected);
        }
    }
}
