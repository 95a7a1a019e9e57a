package io.dsfm.ratis.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.ClientCertificates;
import io.dsfm.ratis.network.gateway.FakeGroup;
import io.dsfm.ratis.network.gateway.FakeNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.junit.jupiter.params.provider.ValueSource;

/** The files that common tools produce work, and expiry covers all certificates that matter. */
@Tag("slow")
final class CertificateFilesTest {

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

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl genrsa -traditional -out n1.key 2048 || openssl genrsa -out n1.key 2048",
                "openssl ecparam -genkey -name prime256v1 -out n1.key",
                "openssl ecparam -genkey -name secp384r1 -noout -out n1.key",
                "openssl ecparam -genkey -name secp521r1 -noout -out n1.key",
                "openssl genpkey -algorithm ed25519 -out n1.key"
            })
    void servesWithEveryKeyFormatAloneOrInOneFileWithTheCertificate(String makeKey) throws Exception {
        ssl.run(makeKey);
        ssl.issue("n1", "ca", 90, "-key n1.key", "subjectAltName=" + OpenSsl.NODE_NAMES);
        ssl.run("cat n1.key n1.pem >key-first; cat n1.pem n1.key >key-last");

        assertServes(load("n1.pem", "n1.key", "ca.pem"));
        load("key-first", "key-first", "ca.pem");
        load("key-last", "key-last", "ca.pem");
    }

    @Test
    void readsChainsInAnyOrderAndFilesInAnyEncoding() throws Exception {
        ssl.intermediate("middle", "ca", 900);
        ssl.leaf("n1", "middle", 90, OpenSsl.NODE_NAMES);
        ssl.run(
                "cat ca.pem middle.pem n1.key n1.pem middle.pem >all; openssl pkey -in n1.key -outform DER -out key.der; openssl x509 -in ca.pem -outform DER -out ca.der");
        String windows = "\ufeff" + Files.readString(ssl.file("all")).replace("\n", "\r\n");
        Files.writeString(ssl.file("marked"), windows, StandardCharsets.UTF_8);
        Files.writeString(ssl.file("wide"), windows, StandardCharsets.UTF_16LE);

        assertServes(load("all", "key.der", "ca.der"));
        load("marked", "marked", "ca.pem");
        load("wide", "wide", "ca.pem");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            openssl pkey -in n1.key -aes256                 | it's a.key | has a password | n1.pem        | decrypted.key
            openssl ec -in n1.key -aes256                   | old.key    | has a password | n1.pem        | decrypted.key
            openssl pkcs12 -export -in n1.pem -inkey n1.key | n1.p12     | no private key | converted.pem | converted.pem
            """)
    void theCommandThatAMessageSuggestsWorks(String make, String name, String found, String certificate, String key)
            throws Exception {
        ssl.leaf("n1", "ca", 90, OpenSsl.NODE_NAMES);
        ssl.run(make + " -passout pass:secret -out \"" + name + "\"");

        ConfigException refusal = catchThrowableOfType(ConfigException.class, () -> load("n1.pem", name, "ca.pem"));

        assertThat(refusal).hasMessageContaining(found);
        ssl.run(refusal.getMessage().replaceFirst(".*run: ", "") + " -passin pass:secret"); // instead of the prompt
        load(certificate, key, "ca.pem");
    }

    @Test
    void aHostNameMayHaveAnUnderscoreAndIsStillVerified() throws Exception {
        ssl.leaf("n1", "ca", 90, "URI:dsfm:g/n1,DNS:dsfm_n1.example.org");
        ssl.root("other", 90);
        FakeNode node = listen(ssl.node("dsfm_n1.example.org", "n1.pem", "n1.key", "ca.pem", ClientCertificates.NONE));

        connectAs("dsfm_n1.example.org", node, "ca.pem");
        assertThatThrownBy(() -> connectAs("dsfm_n2.example.org", node, "ca.pem"))
                .hasMessageContaining("match dsfm_n2");
        assertThatThrownBy(() -> connectAs("dsfm_n1.example.org", node, "other.pem"))
                .hasMessageContaining("not signed by a trusted CA");
    }

    @Test
    void aServerNameReplacesOnlyTheCheckOfTheHost() throws Exception {
        ssl.leaf("n1", "ca", 90, "URI:dsfm:g/n1,DNS:n1.example.org");
        ssl.root("other", 90);
        FakeNode node = listen(ssl.node("n1.example.org", "n1.pem", "n1.key", "ca.pem", ClientCertificates.NONE));

        connect(
                node,
                ClientTls.builder(ssl.file("ca.pem"))
                        .serverName("n1.example.org")
                        .build());
        assertThatThrownBy(() -> connect(
                        node,
                        ClientTls.builder(ssl.file("ca.pem"))
                                .serverName("n2.example.org")
                                .build()))
                .hasMessageContaining("DNS n1.example.org")
                .hasMessageContaining("--tls-server-name");
        assertThatThrownBy(() -> connect(
                        node,
                        ClientTls.builder(ssl.file("other.pem"))
                                .serverName("n1.example.org")
                                .build()))
                .hasMessageContaining("not signed by a trusted CA");
    }

    @Test
    void anIntermediateOrARootThatExpiresFirstSetsTheExpiry() throws Exception {
        ssl.root("root", 20);
        ssl.intermediate("middle", "root", 10);
        ssl.leaf("n1", "middle", 90, OpenSsl.NODE_NAMES);
        ssl.leaf("direct", "root", 90, OpenSsl.NODE_NAMES);
        ssl.run("cat n1.pem middle.pem >chain.pem");

        assertThat(load("chain.pem", "n1.key", "root.pem").warnings())
                .singleElement()
                .asString()
                .contains("a CA of this node's certificate expires soon", "CN=middle");
        assertThat(load("direct.pem", "direct.key", "root.pem").expiry()).isBetween(inDays(19), inDays(21));
        assertThat(validity("chain.pem", "root.pem").problem(inDays(9))).isNull();
        assertThat(validity("chain.pem", "root.pem").problem(inDays(11))).contains("has expired", "CN=middle");
        // Java clients and nodes still connect, so the node stays ready.
        assertThat(validity("direct.pem", "root.pem").problem(inDays(21))).isNull();
        assertThat(validity("direct.pem", "root.pem").warning(inDays(21))).contains("has expired", "CN=root");
        assertThat(validity("direct.pem", "root.pem").problem(inDays(91)))
                .contains("this node's certificate has expired");
    }

    @Test
    void anotherTrustedCaCountsOnlyWhileClientsMayDependOnIt() throws Exception {
        ssl.root("clients", 5);
        ssl.leaf("n1", "ca", 90, OpenSsl.NODE_NAMES);
        ssl.run(
                "cat clients.pem ca.pem >both.pem; openssl req -x509 -key ca.key -subj /CN=ca -days 1 | cat - ca.pem >renewed.pem");

        assertThat(ssl.node("127.0.0.1", "n1.pem", "n1.key", "both.pem", ClientCertificates.REQUIRED)
                        .expiry())
                .isBefore(inDays(6));
        assertThat(load("n1.pem", "n1.key", "both.pem").warnings()).isEmpty();
        assertThat(validity("n1.pem", "both.pem").warning(inDays(6))).isEmpty();
        assertThat(validity("n1.pem", "renewed.pem").warning(inDays(0))).isEmpty();
    }

    private Validity validity(String chain, String trust) throws ConfigException {
        return Validity.of(
                Pem.certificates(new NamedFile("", "", ssl.file(chain))),
                Pem.certificates(new NamedFile("", "", ssl.file(trust))),
                true);
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }

    private NodeTls load(String certificate, String key, String trust) throws ConfigException {
        return ssl.node("127.0.0.1", certificate, key, trust, ClientCertificates.NONE);
    }

    private FakeNode listen(NodeTls tls) {
        return group.addNode().listen(FakeNode.LIMITS, NodeConfig.Timeouts.DEFAULT, tls);
    }

    private void assertServes(NodeTls tls) throws ConfigException {
        connect(listen(tls), ClientTls.trusting(ssl.file("ca.pem")));
    }

    private static void connect(FakeNode node, ClientTls tls) {
        NodeClient.connect(node.hostPort(), FakeGroup.NAME, tls, TIMEOUT).close();
    }

    /** Verifies the certificate against the host without looking that name up. */
    private void connectAs(String host, FakeNode node, String trust) throws ConfigException {
        NodeConnector connector = new NodeConnector(List.of(), FakeGroup.NAME, ClientTls.trusting(ssl.file(trust)));
        HostPort named = new HostPort(host, node.port());
        connector.pin(named, node.hostPort());
        connector.connect(named, TIMEOUT).close();
    }
}
