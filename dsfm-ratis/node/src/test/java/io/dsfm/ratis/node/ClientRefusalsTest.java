package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.SubmitOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientRefusalsTest {
    @TempDir
    private Path directory;

    @Test
    void anOversizedRequestFromBeforeTheHandshakeFailsAlone() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain");
                GroupClient client = group.client()) {
            var input = client.submit(new byte[8 << 20]);
            var query = client.query(new byte[8 << 20]);
            var next = client.submit(new byte[1]);
            group.start();

            assertThat(next.join().sequence()).isEqualTo(1);
            assertThatThrownBy(input::join).hasMessageContainingAll("input too long", "executed=no");
            assertThatThrownBy(query::join).hasMessageContaining("query too long");
        }
    }

    @Test
    void anyKeyOwnerIsAcceptedWhileCallersAreOff() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start();
                GroupClient client = group.client()) {
            SubmitOptions key = SubmitOptions.DEFAULT.withIdempotencyKey("k").withCaller("token:ann");
            assertThat(client.submit(new byte[1], key).join().sequence()).isEqualTo(1);
        }
    }
}
