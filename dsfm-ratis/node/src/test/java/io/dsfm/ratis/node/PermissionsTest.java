package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NotPermittedException;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.tls.ClientTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the name in a certificate allows, asked of a real node through real TLS. */
@Tag("slow")
@Timeout(60)
final class PermissionsTest {

    private static final List<Permission> PERMISSIONS = List.of(
            new Permission("spiffe://example.org/feeders/*", Set.of(Right.SUBMIT)),
            new Permission("*.readers.example.org", Set.of(Right.QUERY, Right.FOLLOW)),
            new Permission("ops.example.org", Set.of(Right.ADMINISTER)));

    @TempDir
    private static Path directory;

    private static Certificates certificates;
    private static TestGroup group;

    @BeforeAll
    static void start() throws Exception {
        certificates = Certificates.in(directory.resolve("tls"));
        NodeConfig.Tls tls = certificates
                .node("test", "n1", NodeConfig.ClientCertificates.REQUIRED)
                .with(PERMISSIONS);
        certificates.make("feeder", List.of("uri:spiffe://example.org/feeders/a", "dns:a", "dns:b"), 0, 10);
        certificates.client("a.readers.example.org");
        certificates.client("ops.example.org");
        certificates.client("readers.example.org"); // matches no pattern
        certificates.make("two", List.of("dns:ops.example.org", "dns:x.readers.example.org"), 0, 10);
        certificates.make("none", List.of("email:ops@example.org"), 0, 10);
        group = new TestGroup(directory, "plain").withTls(node -> tls).start();
        group.awaitLeader();
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    private static ClientTls tls(String name) throws Exception {
        return ClientTls.builder(certificates.trust())
                .certificate(certificates.certificate(name))
                .key(certificates.key(name))
                .build();
    }

    private static HostPort address() {
        return group.config("n1").self().clientAddress();
    }

    private static GroupClient client(String name) throws Exception {
        return GroupClient.connect(ClientOptions.builder(List.of(address()))
                .group("test")
                .deadline(TestGroup.TIMEOUT)
                .tls(tls(name))
                .build());
    }

    private static NodeClient admin(String name) throws Exception {
        return NodeClient.connect(address(), "test", tls(name), TestGroup.TIMEOUT);
    }

    /** Right away, and not when a deadline is over. */
    private static void assertMissing(Right missing, CompletableFuture<?> refused) {
        GroupClientException failure = (GroupClientException) catchThrowableOfType(
                        CompletionException.class,
                        () -> refused.orTimeout(10, TimeUnit.SECONDS).join())
                .getCause();
        assertThat(failure).isInstanceOf(NotPermittedException.class);
        assertThat(((NotPermittedException) failure).missing()).isEqualTo(missing);
        assertThat(failure).hasMessageContaining("the right '" + missing.text() + "' is missing");
    }

    private static void assertMissingFollow(String name) throws Exception {
        StreamOptions options = StreamOptions.builder(List.of(address()))
                .group("test")
                .from(1)
                .tls(tls(name))
                .build();
        try (ResultStream stream = ResultStream.open(options)) {
            StreamEndedException ended =
                    catchThrowableOfType(StreamEndedException.class, () -> stream.take(TestGroup.TIMEOUT));
            assertThat(ended.reason()).isEqualTo(StreamEndedException.Reason.REFUSED);
            assertThat(ended.missing()).isEqualTo(Right.FOLLOW);
            assertThat(ended).hasMessageContaining("the right 'follow' is missing: name=");
        }
    }

    @Test
    void whoMaySubmitSubmitsAndDoesNothingElse() throws Exception {
        try (GroupClient feeder = client("feeder");
                NodeClient admin = admin("feeder")) {
            assertThat(feeder.submit(input("one")).join().sequence()).isPositive();

            assertMissing(Right.QUERY, feeder.query(new byte[0]));
            assertMissing(Right.ADMINISTER, admin.snapshot());
            assertMissing(Right.ADMINISTER, admin.transfer("n1"));
            assertMissing(Right.ADMINISTER, admin.backup(0, false));
            assertMissingFollow("feeder");
        }
    }

    @Test
    void whoMayReadReadsAndIsNoSuspectForIt() throws Exception {
        try (GroupClient feeder = client("feeder")) {
            feeder.submit(input("two")).join();
        }
        long deniedBefore = group.status("n1").getDenials();
        StreamOptions following = StreamOptions.builder(List.of(address()))
                .group("test")
                .from(1)
                .tls(tls("a.readers.example.org"))
                .build();
        try (GroupClient reader = client("a.readers.example.org");
                ResultStream stream = ResultStream.open(following)) {
            assertThat(reader.query(new byte[0]).join()).isNotEmpty();
            assertThat(stream.take(TestGroup.TIMEOUT)).isNotNull();
            assertThat(group.status("n1").getDenials()).isEqualTo(deniedBefore);

            assertMissing(Right.SUBMIT, reader.submit(input("three")));
            assertMissing(Right.SUBMIT, reader.submit(input("four")));
            assertMissing(Right.SUBMIT, reader.ready());
        }
        assertThat(group.status("n1").getDenials()).isGreaterThan(deniedBefore);
    }

    @Test
    void whoMayAdministerDoesNotSeeResults() throws Exception {
        try (GroupClient client = client("ops.example.org");
                NodeClient admin = admin("ops.example.org")) {
            assertThat(admin.snapshot().join().getIndex()).isPositive();
            assertThat(admin.backup(0, false).join().getBackupId()).isPositive();

            assertMissing(Right.QUERY, client.query(new byte[0]));
            assertMissingFollow("ops.example.org");
        }
    }

    @Test
    void whomNoPermissionIsForMaySeeHowTheNodeIsAndNothingElse() throws Exception {
        try (GroupClient client = client("readers.example.org");
                NodeClient admin = admin("readers.example.org")) {
            assertThat(admin.status().join().getNode()).isEqualTo("n1");

            assertMissing(Right.SUBMIT, client.submit(input("five")));
            assertMissing(Right.QUERY, client.query(new byte[0]));
            assertMissing(Right.ADMINISTER, admin.snapshot());
            assertMissingFollow("readers.example.org");
        }
    }

    @Test
    void aCertificateWithSeveralNamesOrNoneHasNoRights() throws Exception {
        for (String name : List.of("two", "none")) {
            try (NodeClient admin = admin(name)) {
                CompletableFuture<?> refused = admin.snapshot();
                assertMissing(Right.ADMINISTER, refused);
                assertThat(refused.handle((taken, failure) -> String.valueOf(failure))
                                .join())
                        .contains("the certificate does not have exactly one name: found CN=" + name, "one URI among");
            }
        }
    }

    /** Whoever has a node's key can do more than any client. */
    @Test
    void aNodesOwnCertificateMayDoEverything() throws Exception {
        try (GroupClient client = client("n1");
                NodeClient admin = admin("n1")) {
            assertThat(client.submit(input("six")).join().sequence()).isPositive();
            assertThat(client.query(new byte[0]).join()).isNotEmpty();
            assertThat(admin.snapshot().join().getIndex()).isPositive();
        }
    }

    @Test
    void theStatusSaysWhoWasRefusedWhatLast() throws Exception {
        Status before = group.status("n1");
        try (NodeClient admin = admin("feeder")) {
            assertMissing(Right.ADMINISTER, admin.snapshot());
        }

        Status status = group.status("n1");

        assertThat(status.getDenials()).isEqualTo(before.getDenials() + 1);
        assertThat(status.getLastDenial())
                .contains("the right 'administer' is missing: name=spiffe://example.org/feeders/a");
        assertThat(status.getMetricsOrThrow("gateway.denials.administer")).isPositive();
        assertThat(status.getWarningsList()).isEmpty();
    }
}
