package io.dsfm.ratis.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.ClientCertificates;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes and clients switch to renewed files, and never to unusable ones. */
@Tag("slow")
final class ReloadTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final FakeGroup group = new FakeGroup();
    private OpenSsl ssl;

    @BeforeEach
    void makeACa(@TempDir Path directory) throws Exception {
        ssl = new OpenSsl(directory);
        ssl.root("ca", 3_650);
    }

    @AfterEach
    void close() {
        group.close();
    }

    /** The node and the client live through all three steps, and the client holds session tickets throughout. */
    @Test
    void aCaIsRotatedWithoutARestart() throws Exception {
        ssl.root("next", 3_650);
        for (String authority : List.of("ca", "next")) {
            ssl.leaf("n1-" + authority, authority, 90, OpenSsl.NODE_NAMES);
            ssl.leaf("client-" + authority, authority, 90, "DNS:client");
        }
        mount("n1-ca", "client-ca", "ca.pem");
        NodeTls tls = ssl.node("127.0.0.1", "data/n1", "data/n1", "data/trust", ClientCertificates.REQUIRED);
        FakeNode node = group.addNode().listen(FakeNode.LIMITS, NodeConfig.Timeouts.DEFAULT, tls);
        ClientTls client = ClientTls.builder(ssl.file("data/trust"))
                .certificate(ssl.file("data/client"))
                .key(ssl.file("data/client"))
                .build();
        ssl.run("cat ca.pem next.pem >both.pem");
        ClientTls outdated = ClientTls.builder(ssl.file("both.pem"))
                .certificate(ssl.file("client-ca.pem"))
                .key(ssl.file("client-ca.key"))
                .build();

        try (NodeClient open = connect(node, client)) {
            mount("n1-ca", "client-ca", "both.pem");
            settle(tls);
            connect(node, client).close();
            mount("n1-next", "client-next", "both.pem");
            settle(tls);
            connect(node, outdated).close();
            mount("n1-next", "client-next", "next.pem");
            settle(tls);

            connect(node, client).close();
            assertThatThrownBy(() -> connect(node, outdated)).hasMessageContaining("TLS handshake");
            assertThatThrownBy(() -> connect(node, ClientTls.trusting(ssl.file("ca.pem"))))
                    .hasMessageContaining("not signed by a trusted CA");
            assertThat(open.status().join()).isNotNull();
            assertThat(tls.warnings()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cp new.pem n1.pem                           | does not match
            head -c 200 new.pem >n1.pem                 | truncated
            : >n1.key                                   | no private key
            rm n1.pem                                   | does not exist
            cp other.pem n1.pem; cp other.key n1.key    | does not identify this node
            head -c 200 ca.pem >>trust.pem              | truncated
            """)
    void unusableFilesAreReportedOnceAndTheOldOnesServeUntilTheyAreFixed(String damage, String reason)
            throws Exception {
        ssl.leaf("n1", "ca", 40, OpenSsl.NODE_NAMES);
        ssl.leaf("new", "ca", 400, OpenSsl.NODE_NAMES);
        ssl.leaf("other", "ca", 400, "URI:dsfm:g/n2,IP:127.0.0.1");
        ssl.run("cp ca.pem trust.pem");
        NodeTls tls = ssl.node("127.0.0.1", "n1.pem", "n1.key", "trust.pem", ClientCertificates.REQUIRED);
        ClientTls client = ClientTls.builder(ssl.file("trust.pem"))
                .certificate(ssl.file("n1.pem"))
                .key(ssl.file("n1.key"))
                .build();
        FakeNode node = group.addNode().listen(FakeNode.LIMITS, NodeConfig.Timeouts.DEFAULT, tls);
        Instant before = tls.expiry();

        try (HeardLogs logs = new HeardLogs()) {
            ssl.run(damage);
            settle(tls);
            settle(tls);
            assertThat(logs.warnings()).singleElement().asString().contains("keeps the previous ones", reason);
        }
        assertThat(tls.expiry()).isEqualTo(before);
        assertThat(tls.connectionProblem()).isNull();
        connect(node, client).close();

        ssl.run("cp new.pem n1.pem; cp new.key n1.key; cp ca.pem trust.pem");
        settle(tls);

        assertThat(tls.expiry()).isAfter(before);
        assertThat(tls.warnings()).isEmpty();
    }

    @Test
    void aTrustFileThatIsStillGrowingIsNotUsedAndABrokenKeyDoesNotHoldItUp() throws Exception {
        ssl.leaf("n1", "ca", 90, OpenSsl.NODE_NAMES);
        ssl.root("clients", 50);
        ssl.run("cat ca.pem clients.pem >trust.pem");
        NodeTls tls = ssl.node("127.0.0.1", "n1.pem", "n1.key", "trust.pem", ClientCertificates.REQUIRED);
        Instant ofClients = tls.expiry();

        ssl.run("cat ca.pem >trust.pem");
        tls.reload();
        assertThat(tls.expiry()).isEqualTo(ofClients);

        ssl.run(": >n1.key");
        settle(tls);
        assertThat(tls.expiry()).isAfter(ofClients);
    }

    /** Replaces all files at once, as the kubelet does: by renaming a link to their directory. */
    private void mount(String node, String client, String trust) throws Exception {
        Path version = Files.createTempDirectory(ssl.directory(), "version");
        ssl.run("v='%s'; cat %s.pem %s.key >\"$v/n1\"; cat %s.key %s.pem >\"$v/client\"; cp %s \"$v/trust\""
                .formatted(version, node, node, client, client, trust));
        Files.move(
                Files.createSymbolicLink(ssl.file("link"), version), ssl.file("data"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void settle(NodeTls tls) {
        tls.reload();
        tls.reload();
    }

    private static NodeClient connect(FakeNode node, ClientTls tls) {
        return NodeClient.connect(node.hostPort(), FakeGroup.NAME, tls, TIMEOUT);
    }
}
