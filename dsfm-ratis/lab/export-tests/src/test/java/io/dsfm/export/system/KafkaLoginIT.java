package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.kafka.KafkaSettings;
import io.dsfm.export.kafka.KafkaSink;
import io.dsfm.export.system.TokenEndpoint.Mode;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every login of docs/guides/export.md against one broker, with only the ACLs that the guide lists. */
@Tag("extended")
final class KafkaLoginIT extends KafkaFixture {

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String ALLOWED = "allowed-";

    private static final String SETTINGS = """
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:ANONYMOUS
            ssl.keystore.type=PEM
            ssl.keystore.location=%1$s
            ssl.truststore.type=PEM
            ssl.truststore.location=%2$s
            ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/
            listener.name.ssl.ssl.client.auth=required
            listener.name.sasl_ssl.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER,GSSAPI
            listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=%3$s.scram.ScramLoginModule required;
            listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=%3$s.scram.ScramLoginModule required;
            listener.name.sasl_ssl.oauthbearer.sasl.jaas.config=%3$s.oauthbearer.OAuthBearerLoginModule required;
            listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class=%3$s.oauthbearer.OAuthBearerValidatorCallbackHandler
            sasl.oauthbearer.jwks.endpoint.url=%4$s/keys
            sasl.oauthbearer.expected.issuer=%4$s
            sasl.oauthbearer.expected.audience=kafka
            sasl.kerberos.service.name=kafka
            listener.name.sasl_ssl.gssapi.sasl.jaas.config=%5$s
            """;

    private final List<Integer> ports = FreePorts.find(4);
    private final String tlsAddress = "127.0.0.1:" + ports.get(0);
    private final String saslAddress = "127.0.0.1:" + ports.get(1);
    private Path directory;
    private Certificates certificates;
    private TokenEndpoint tokens;
    private SimpleKdcServer kdc;
    private int topics;

    @BeforeAll
    void startServers(@TempDir Path temporary) throws Exception {
        directory = temporary;
        certificates = Certificates.in(directory.resolve("tls"));
        tokens = new TokenEndpoint();
        System.setProperty(ALLOWED_URLS, tokens.url("/token"));
        kdc = new SimpleKdcServer();
        kdc.setWorkDir(directory.toFile());
        kdc.setKdcHost("127.0.0.1");
        kdc.setAllowUdp(false);
        kdc.setKdcTcpPort(ports.get(2));
        kdc.init(); // also sets java.security.krb5.conf
        kdc.start();
        String service = "kafka/" + InetAddress.getAllByName("127.0.0.1")[0].getHostName();
        kdc.createAndExportPrincipals(directory.resolve("keytab").toFile(), service, Broker.USER);

        List<String> flags = new ArrayList<>(Launcher.QUICK_START);
        flags.add("-D" + ALLOWED_URLS + "=" + tokens.url("/keys"));
        flags.add("-Djava.security.krb5.conf=" + directory.resolve("krb5.conf"));
        String settings = SETTINGS.formatted(
                keyStore("broker"),
                certificates.trust(),
                "org.apache.kafka.common.security",
                tokens.url(""),
                kerberosLogin(service));
        use(new Broker(directory, flags, ",SSL://" + tlsAddress + ",SASL_SSL://" + saslAddress, settings));
        createUser();
    }

    private void createUser() throws Exception {
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            var credential = new ScramCredentialInfo(mechanism, 4096);
            admin.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion(Broker.USER, credential, Broker.PASSWORD)))
                    .all()
                    .get();
        }
        List<AclBinding> acls = List.of(
                allow(ResourceType.TOPIC, ALLOWED, AclOperation.READ),
                allow(ResourceType.TOPIC, ALLOWED, AclOperation.WRITE),
                allow(ResourceType.TOPIC, ALLOWED, AclOperation.DESCRIBE_CONFIGS),
                allow(ResourceType.TOPIC, ALLOWED, AclOperation.CREATE),
                allow(ResourceType.TRANSACTIONAL_ID, "dsfm-export-" + ALLOWED, AclOperation.WRITE));
        admin.createAcls(acls).all().get();
        // The broker applies its metadata in order, so it then has the credentials too.
        Await.until(
                "the ACLs",
                () -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(acls));
    }

    private static AclBinding allow(ResourceType type, String prefix, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:" + Broker.USER, "*", operation, AclPermissionType.ALLOW));
    }

    @AfterAll
    void stopServers() {
        System.clearProperty(ALLOWED_URLS);
        System.clearProperty("java.security.krb5.conf");
        if (tokens != null) {
            tokens.close();
        }
    }

    @BeforeEach
    void useAllowedTopic() {
        useTopic(ALLOWED + topics++);
    }

    @AfterEach
    void repairTokenEndpoint() {
        tokens.mode = Mode.WORKING;
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void logsInWithAPassword(String mechanism) throws Exception {
        KafkaSettings settings = mechanism.equals("PLAIN")
                ? KafkaSettings.of(
                        broker.saslAddress(),
                        Map.of("security.protocol", "SASL_PLAINTEXT", "sasl.mechanism", mechanism))
                : KafkaSettings.of(saslAddress, tls("SASL_SSL", Map.of("sasl.mechanism", mechanism)));

        assertExports(sink(settings.withLogin(Broker.USER, Broker.PASSWORD)));
        assertDenied(settings.withLogin(Broker.USER, "hunter2")).contains("authentication failed");

        useTopic("forbidden");
        assertDenied(settings.withLogin(Broker.USER, Broker.PASSWORD)).contains("denied access");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hunter2", "hunter2 required;", "a.Module required password=my hunter2;"})
    void keepsAMalformedLoginOutOfTheError(String jaas) {
        var settings = tls("SASL_SSL", Map.of("sasl.mechanism", "PLAIN", "sasl.jaas.config", jaas));

        assertFails(Kind.PERMANENT, sink(KafkaSettings.of(saslAddress, settings))::read)
                .contains("sasl.jaas.config")
                .doesNotContain("hunter2");
    }

    @Test
    void logsInWithACertificate() throws Exception {
        Path store = keyStore(Broker.USER);
        var settings = tls("SSL", Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", store.toString()));
        assertExports(sink(KafkaSettings.of(tlsAddress, settings)));

        assertDenied(KafkaSettings.of(tlsAddress, Map.of("security.protocol", "SSL")))
                .contains("SSL handshake failed");
        Files.delete(store);
        assertDenied(KafkaSettings.of(tlsAddress, settings)).contains(store.toString());
    }

    @Test
    void logsInWithKerberosAndRetriesAnOutageOfTheKdc() throws Exception {
        Path config = directory.resolve("krb5.conf");
        byte[] realms = Files.readAllBytes(config);
        try {
            assertExports(sink(kerberos(Broker.USER)));
            assertDenied(kerberos("unknown")).contains("cannot log in");
        } finally {
            kdc.stop();
        }
        Files.write(config, realms); // the KDC has deleted it
        assertFails(Kind.TRANSIENT, sink(kerberos(Broker.USER))::read).contains("KDC");
    }

    @Test
    void logsInWithOAuth() throws Exception {
        assertExports(sink(KafkaSettings.of(saslAddress, oauth(TokenEndpoint.SECRET))));

        assertDenied(KafkaSettings.of(saslAddress, oauth("hunter2"))).contains("response code 401");
        tokens.mode = Mode.OTHER_AUDIENCE;
        assertDenied(KafkaSettings.of(saslAddress, oauth(TokenEndpoint.SECRET))).contains("invalid_token");
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"WORKING", "OTHER_AUDIENCE"})
    void retriesAnOutageOfTheTokenEndpoint(Mode outage) throws Exception {
        Map<String, String> settings = oauth(TokenEndpoint.SECRET);
        settings.put("sasl.login.retry.backoff.max.ms", "100");
        settings.put("sasl.login.read.timeout.ms", "3000");
        KafkaSink sink = sink(KafkaSettings.of(saslAddress, settings));
        tokens.mode = outage;

        assertFails(Kind.TRANSIENT, sink::read).contains("token endpoint").hasLineCount(1);

        tokens.mode = Mode.WORKING;
        assertExports(sink);
    }

    /** The command creates its topics while it waits for the group. */
    @Test
    void thePackagedCommandHasTheLibrariesForOAuth() throws Exception {
        Path config = Files.write(
                directory.resolve("client.properties"),
                oauth(TokenEndpoint.SECRET).entrySet().stream()
                        .map(Object::toString)
                        .toList());
        List<String> flags = new ArrayList<>(Launcher.QUICK_START);
        flags.add("-D" + ALLOWED_URLS + "=" + tokens.url("/token"));
        List<String> arguments = List.of(
                "export",
                "--nodes=127.0.0.1:" + ports.get(3),
                "--kafka=" + saslAddress,
                "--topic=" + topic,
                "--kafka-config=" + config);

        try (Child exporter = new Child(Launcher.dsfm(flags, arguments), directory.resolve("exporter.log"))) {
            Await.until("the topic", () -> {
                exporter.requireAlive();
                return admin.listTopics().names().get().contains(topic);
            });
        }
    }

    /** Disconnects afterwards, because Kafka's clients share a login while one of them is open. */
    private void assertExports(KafkaSink sink) throws Exception {
        sink.fence();
        write(sink, 1, 1);
        assertThat(sink.fence()).isEqualTo(at(1));
        sink.disconnect();
        assertTopicHas(1);
    }

    private AbstractStringAssert<?> assertDenied(KafkaSettings settings) {
        SinkException failure = catchThrowableOfType(SinkException.class, sink(settings)::read);
        assertThat(failure.isDenied()).as(failure.getMessage()).isTrue();
        return assertThat(failure.getMessage()).doesNotContain("hunter2", TokenEndpoint.SECRET);
    }

    private Map<String, String> tls(String protocol, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(more);
        settings.put("security.protocol", protocol);
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", certificates.trust().toString());
        settings.put("request.timeout.ms", "60000");
        settings.put("retry.backoff.ms", "20");
        return settings;
    }

    private Path keyStore(String name) throws Exception {
        certificates.make(name, List.of("ip:127.0.0.1"), -1, 30);
        return Files.writeString(
                directory.resolve(name + ".pem"),
                Files.readString(certificates.key(name)) + Files.readString(certificates.certificate(name)));
    }

    private Map<String, String> oauth(String secret) {
        String library = "org.apache.kafka.common.security.oauthbearer.";
        return tls(
                "SASL_SSL",
                Map.of(
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.oauthbearer.token.endpoint.url",
                        tokens.url("/token"),
                        "sasl.oauthbearer.client.credentials.client.id",
                        Broker.USER,
                        "sasl.oauthbearer.client.credentials.client.secret",
                        secret,
                        "sasl.login.callback.handler.class",
                        library + "OAuthBearerLoginCallbackHandler",
                        "sasl.jaas.config",
                        library + "OAuthBearerLoginModule required;"));
    }

    private KafkaSettings kerberos(String principal) {
        var login = Map.of(
                "sasl.mechanism", "GSSAPI",
                "sasl.kerberos.service.name", "kafka",
                "sasl.jaas.config", kerberosLogin(principal));
        return KafkaSettings.of(saslAddress, tls("SASL_SSL", login));
    }

    private String kerberosLogin(String principal) {
        return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true refreshKrb5Config=true"
                + " keyTab=\"" + directory.resolve("keytab") + "\" principal=\"" + principal + "\";";
    }
}
