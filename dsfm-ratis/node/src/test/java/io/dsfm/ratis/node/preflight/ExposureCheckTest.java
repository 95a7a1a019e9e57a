package io.dsfm.ratis.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a node says that anybody may do everything. */
final class ExposureCheckTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
                    127.0.0.1 | -        | -
                    127.0.0.2 | -        | -
                    [::1]     | -        | -
                    192.0.2.7 | -        | anyone who can connect can read and change everything, because 'tls' is not configured: listens at [192.0.2.7:7001, 192.0.2.7:8001]
                    127.0.0.1 | none     | -
                    192.0.2.7 | none     | anyone who can connect has full client access, because 'client-certificates' is none: listens at 192.0.2.7:8001
                    192.0.2.7 | required | -
                    """)
    void saysWhereItListensForOtherMachinesWithoutAskingWhoConnects(String host, String clients, String said)
            throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(
                """
                group: g
                node: n1
                data-directory: d
                application: a
                variants: [v]
                members: [{node: n1, raft-address: '%s:7001', client-address: '%s:8001'}]
                """.formatted(host, host)
                        + (clients == null
                                ? ""
                                : "tls: {certificate: a, key: b, trust: c, client-certificates: " + clients + "}\n"),
                Path.of("n1.yaml"));

        assertThat(ExposureCheck.describe(config)).isEqualTo(said == null ? "" : said);
    }

    @Test
    void judgesTheListenAddressRatherThanTheAdvertisedOne() throws ConfigException {
        assertThat(ExposureCheck.describe(config("127.0.0.1", "127.0.0.1", "listen: 0.0.0.0")))
                .contains("0.0.0.0:8001");
        assertThat(ExposureCheck.describe(config("192.0.2.7", "192.0.2.8", "listen: 127.0.0.1")))
                .isEmpty();
    }

    @Test
    void judgesTheApiPortLikeTheClientPort() throws ConfigException {
        String tls = "\ntls: {certificate: a, key: b, trust: c}";

        assertThat(ExposureCheck.describe(config("127.0.0.1", "127.0.0.1", "api: 127.0.0.1:6101")))
                .isEmpty();
        assertThat(ExposureCheck.describe(config("127.0.0.1", "127.0.0.1", "api: 0.0.0.0:6101")))
                .endsWith("'tls' is not configured: listens at [0.0.0.0:6101]");
        assertThat(ExposureCheck.describe(config("127.0.0.1", "127.0.0.1", "api: 0.0.0.0:6101" + tls)))
                .endsWith("'client-certificates' is none: listens at 0.0.0.0:6101");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        debian    | 192.0.2.8 | ''                | true
        debian    | debian    | ''                | true
        localhost | 192.0.2.8 | ''                | true
        debian    | 192.0.2.8 | listen: 0.0.0.0   | false
        localhost | localhost | ''                | false
        192.0.2.7 | 192.0.2.8 | ''                | false
        """)
    void warnsIfItListensOnLoopbackByAccident(String own, String other, String more, boolean warns)
            throws ConfigException {
        Map<String, String> hosts = Map.of("debian", "127.0.1.1", "localhost", "127.0.0.1");

        String warning = ExposureCheck.describeLoopback(
                config(own, other, more),
                host -> new InetSocketAddress(hosts.getOrDefault(host, host), 0).getAddress());

        assertThat(warning.contains("set 'listen: 0.0.0.0'")).isEqualTo(warns);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        on  | ''                                                                     | true
        on  | 'tokens: {issuer: i, audience: a, keys: k}'                            | true
        on  | 'tls: {certificate: a, key: b, trust: c}'                              | true
        on  | 'tls: {certificate: a, key: b, trust: c, client-certificates: required}' | false
        off | ''                                                                     | false
        """)
    void warnsIfAnyLocalUserCanDeploy(String deploy, String more, boolean warns) throws ConfigException {
        String warning =
                ExposureCheck.describeDeploy(config("127.0.0.1", "127.0.0.1", "deploy: " + deploy + "\n" + more));

        assertThat(warning.startsWith("any local user can deploy code")).isEqualTo(warns);
    }

    @Test
    void warnsIfOnlyTokensAreRestricted() throws ConfigException {
        String settings = """
            tls: {certificate: a, key: b, trust: c, client-certificates: required}
            tokens: {issuer: i, audience: a, keys: k}
            permissions:
              - {name: 'token:feeder', may: [submit]}
            """;
        String operators = "  - {name: ops.example.org, may: [administer]}";

        assertThat(ExposureCheck.describeCertificates(config("127.0.0.1", "127.0.0.1", settings)))
                .contains("leaves out its token has every right");
        assertThat(ExposureCheck.describeCertificates(config("127.0.0.1", "127.0.0.1", settings + operators)))
                .isEmpty();
    }

    @Test
    void theLivePageShowsResultsOnlyLocallyAndWithoutPermissions() throws ConfigException {
        String local = "listen: {http: '127.0.0.1:9001'}\n";
        String tls = "tls: {certificate: a, key: b, trust: c, client-certificates: required}\n";

        assertThat(mayShowResults(local)).isTrue();
        assertThat(mayShowResults(local + tls)).isTrue();
        assertThat(mayShowResults(local + tls + "permissions: [{name: a.example.org, may: [follow]}]"))
                .isFalse();
        assertThat(mayShowResults("listen: {http: '0.0.0.0:9001'}")).isFalse();
    }

    private static boolean mayShowResults(String more) throws ConfigException {
        return ExposureCheck.mayShowResults(config("127.0.0.1", "127.0.0.1", more));
    }

    private static NodeConfig config(String own, String other, String more) throws ConfigException {
        return NodeConfigReader.parse("""
            group: g
            node: n1
            data-directory: d
            application: a
            variants: [v]
            members:
              - {node: n1, raft-address: '%s:7001', client-address: '%s:8001'}
              - {node: n2, raft-address: '%s:7002', client-address: '%s:8002'}
            %s
            """.formatted(own, own, other, other, more), Path.of("n1.yaml"));
    }
}
