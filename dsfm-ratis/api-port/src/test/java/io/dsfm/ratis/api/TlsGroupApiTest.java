package io.dsfm.ratis.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.grpc.TlsChannelCredentials;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** TLS and permissions on the API ports of two nodes. One is a follower, which forwards with its own certificate. */
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TlsGroupApiTest {

    private static final String OPEN = "fixture.Ledger/Open";
    private static final String GET = "fixture.Ledger/GetAccount";
    private static final String REQUEST = "POST /" + OPEN + " HTTP/1.1\r\nContent-Type: application/json\r\n"
            + "Connect-Timeout-Ms: 60000\r\nContent-Length: 2\r\n\r\n{}";

    private final List<NodeConfig> configs = new ArrayList<>();
    private final List<DsfmNode> nodes = new ArrayList<>();
    private Certificates certificates;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        certificates = Certificates.in(directory.resolve("tls"));
        certificates.client("writer");
        certificates.client("reader");
        List<Permission> permissions =
                List.of(new Permission("writer", Set.of(Right.SUBMIT)), new Permission("reader", Set.of(Right.QUERY)));
        for (NodeConfig plain : LedgerNodes.configs(directory, 2)) {
            NodeConfig.Tls tls = certificates.node("test", plain.node(), NodeConfig.ClientCertificates.REQUIRED);
            configs.add(plain.with(new NodeConfig.Tls(
                    tls.certificate(), tls.key(), tls.trust(), tls.clientCertificates(), permissions)));
        }
        for (NodeConfig config : configs) {
            nodes.add(DsfmNode.start(config, new StateMachineCatalog(List.of(LedgerNodes.LEDGER))));
        }
    }

    @AfterAll
    void stop() {
        nodes.parallelStream().forEach(DsfmNode::close);
    }

    @Test
    void rightsApplyToTheOriginalCallerOfJson() throws Exception {
        for (HttpClient.Version version : HttpClient.Version.values()) {
            HttpClient writer = http("writer", version);
            HttpClient reader = http("reader", version);
            for (NodeConfig node : configs) {
                assertThat(post(writer, node, OPEN)).isEqualTo(version + " 200 executed");
                assertThat(post(writer, node, GET)).isEqualTo(version + " 403 not-executed");
                assertThat(post(reader, node, OPEN)).isEqualTo(version + " 403 not-executed");
                assertThat(post(reader, node, GET)).isEqualTo(version + " 404 executed");
                assertThat(post(reader, node, "dsfm.v1.Group/Submit")).isEqualTo(version + " 403 not-executed");
                for (String method : List.of("ListTables", "ReadTable", "CloseView")) {
                    assertThat(post(reader, node, "dsfm.v1.Group/" + method)).isEqualTo(version + " 403 not-executed");
                }
            }
        }
    }

    @Test
    void rightsApplyToTheOriginalCallerOfGrpc() throws Exception {
        for (NodeConfig node : configs) {
            try (Stub writer = grpc("writer", node);
                    Stub reader = grpc("reader", node)) {
                assertThat(call(writer, OPEN)).isEqualTo("OK executed");
                assertThat(call(writer, GET)).isEqualTo("PERMISSION_DENIED not-executed");
                assertThat(call(reader, OPEN)).isEqualTo("PERMISSION_DENIED not-executed");
                assertThat(call(reader, GET)).isEqualTo("NOT_FOUND executed");
                assertThat(call(reader, "dsfm.v1.Group/Subscribe")).startsWith("PERMISSION_DENIED");
            }
        }
    }

    @Test
    void aClientWithoutACertificateIsNotServed() throws Exception {
        HttpClient anonymous = http(null, HttpClient.Version.HTTP_1_1);

        assertThatThrownBy(() -> post(anonymous, configs.get(0), OPEN)).isInstanceOf(IOException.class);
    }

    @Test
    void plainHttpIsToldToUseTls() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(configs.get(0)))) {
            socket.getOutputStream().write(REQUEST.getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 400")
                    .contains("dsfm-outcome: not-executed", "use https://");
        }
    }

    @Test
    void aClientWithoutAlpnMayHalfCloseAfterItsRequest() throws Exception {
        try (Socket socket = context("writer").getSocketFactory().createSocket("127.0.0.1", port(configs.get(0)))) {
            socket.getOutputStream().write(REQUEST.getBytes(UTF_8));
            socket.shutdownOutput();

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 200");
        }
    }

    private static int port(NodeConfig node) {
        return node.api().address().port();
    }

    private static String call(Stub stub, String method) {
        return stub.call(method, Empty.getDefaultInstance()).end();
    }

    private static String post(HttpClient client, NodeConfig node, String method) throws Exception {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port(node) + "/" + method))
                        .header("Content-Type", "application/json")
                        .header("Connect-Timeout-Ms", "60000")
                        .POST(HttpRequest.BodyPublishers.ofString("{}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.version() + " " + response.statusCode() + " "
                + response.headers().firstValue("dsfm-outcome").orElse("");
    }

    private Stub grpc(String name, NodeConfig node) throws IOException {
        return new Stub(
                node.api().address(),
                TlsChannelCredentials.newBuilder()
                        .trustManager(certificates.trust().toFile())
                        .keyManager(
                                certificates.certificate(name).toFile(),
                                certificates.key(name).toFile())
                        .build());
    }

    private HttpClient http(@Nullable String name, HttpClient.Version version) throws IOException {
        return HttpClient.newBuilder()
                .version(version)
                .sslContext(context(name))
                .build();
    }

    private SSLContext context(@Nullable String name) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(certificates.trust().toFile());
        if (name != null) {
            builder.keyManager(
                    certificates.certificate(name).toFile(),
                    certificates.key(name).toFile());
        }
        return ((JdkSslContext) builder.build()).context();
    }
}
