package io.dsfm.ratis.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.SessionLimits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeConfigReaderTest {

    private static final Path FILE = Path.of("/etc/dsfm/n1.yaml");

    private static final String TLS = "tls: {certificate: a, key: b, trust: c, client-certificates: required}";
    private static final String MINIMAL = """
            group: orders
            node: n1
            data-directory: data/n1
            application: matching-engine
            variants: [tree, array]
            members:
              - node: n1
                raft-address: localhost:7001
                client-address: localhost:8001
              - node: n2
                raft-address: '[::1]:7002'
                client-address: localhost:8002
            """;

    @Test
    void readsAMinimalFileWithDefaultsForTheRest() throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(MINIMAL, FILE);

        assertThat(config.group()).isEqualTo("orders");
        assertThat(config.self().clientAddress()).isEqualTo(new HostPort("localhost", 8001));
        assertThat(config.members()).hasSize(2);
        assertThat(config.members().get(1).raftAddress()).isEqualTo(new HostPort("::1", 7002));
        assertThat(config.variants()).containsExactly("tree", "array");
        assertThat(config.timeouts()).isEqualTo(Timeouts.DEFAULT);
        assertThat(config.limits()).isEqualTo(Limits.DEFAULT);
        assertThat(config.snapshots()).isEqualTo(Snapshots.DEFAULT);
        assertThat(config.sessions()).isEqualTo(SessionLimits.DEFAULT);
    }

    @Test
    void readsWhatThreadsDoWithoutWork() throws ConfigException {
        assertThat(NodeConfigReader.parse(MINIMAL, FILE).threads().idle()).isEqualTo(Idle.PARK);
        assertThat(NodeConfigReader.parse(MINIMAL + "threads: {idle: yield}", FILE)
                        .threads()
                        .idle())
                .isEqualTo(Idle.YIELD);
        assertThat(problems(MINIMAL + "threads: {idle: busy}"))
                .extracting(Problem::toString)
                .containsExactly("/etc/dsfm/n1.yaml:13: threads.idle: found 'busy'; accepted: park or yield or spin");
    }

    @Test
    void aNodeMayHaveAnAddressForBrowsers() throws ConfigException {
        String address = "client-address: localhost:8001\n    http-address: localhost:9001";
        NodeConfig config = NodeConfigReader.parse(MINIMAL.replace("client-address: localhost:8001", address), FILE);

        assertThat(config.self().httpAddress()).isEqualTo(new HostPort("localhost", 9001));
        assertThat(config.members().get(1).httpAddress()).isNull();
        assertThat(problems(MINIMAL.replace("client-address: localhost:8001", address.replace("9001", "8002"))))
                .extracting(Problem::key)
                .containsExactly("members[1].client-address");
    }

    @Test
    void readsHowInstancesRun() throws ConfigException {
        Path java = Path.of(System.getProperty("java.home"));
        NodeConfig config = NodeConfigReader.parse(MINIMAL.replace("[tree, array]", """

                                  - tree
                                  - {variant: tree, process: }
                                  - {variant: array, settings: {pages: 7, huge: true}, process: {java: %s, options: [-XX:+UseZGC, -Xmx2g]}}
                                  - {variant: array, name: steady, process: {options: [-Xmx8g], replace-at: 80%%}}
                                  - {variant: array, process: {command: [python3, array.py]}}""".formatted(java)), FILE);

        assertThat(config.variants()).containsExactly("tree", "tree", "array", "array", "array");
        assertThat(config.instances())
                .containsExactly(
                        InstanceProfile.of("tree"),
                        InstanceProfile.of("tree").in(ProcessOptions.DEFAULT),
                        new InstanceProfile(
                                "array",
                                "",
                                Map.of("pages", "7", "huge", "true"),
                                new ProcessOptions(
                                        java, List.of("-XX:+UseZGC", "-Xmx2g"), List.of(), ProcessOptions.NEVER)),
                        InstanceProfile.of("array")
                                .named("steady")
                                .in(new ProcessOptions(null, List.of("-Xmx8g"), List.of(), 80)),
                        InstanceProfile.of("array")
                                .in(new ProcessOptions(
                                        null, List.of(), List.of("python3", "array.py"), ProcessOptions.NEVER)));
        assertThat(config.instances())
                .extracting(InstanceProfile::label)
                .containsExactly(
                        "tree",
                        "tree@process",
                        "array@" + java.getFileName() + ",Z,2g",
                        "array@steady",
                        "array@python3");
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
    }

    @Test
    void anInstanceMayComeFromAJar() throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(MINIMAL.replace("[tree, array]", """

                                  - tree
                                  - {variant: tree, jar: lib/engine-1.5.jar}
                                  - {variant: tree, jar: lib/engine-1.5.jar, process: {options: [-Xmx2g]}}
                                  - {variant: tree, jar: lib/engine-1.5.jar, name: engine-1.5}"""), FILE);

        Path jar = FILE.resolveSibling("lib/engine-1.5.jar");
        InstanceProfile tree = InstanceProfile.of("tree");
        assertThat(config.instances())
                .containsExactly(
                        tree,
                        tree.from(jar),
                        tree.from(jar).in(ProcessOptions.of("-Xmx2g")),
                        tree.from(jar).named("engine-1.5"));
        assertThat(config.instances())
                .extracting(InstanceProfile::label)
                .containsExactly("tree", "tree@engine-1.5", "tree@engine-1.5,2g", "tree@engine-1.5");
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
    }

    @Test
    void aCandidateHasAProcessUnlessItIsToldOtherwise() throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(MINIMAL.replace("[tree, array]", """

                                  - tree
                                  - {variant: tree, jar: next.jar, role: shadow}
                                  - {variant: tree, jar: next.jar, role: shadow, process: none}
                                  - {variant: array, role: full, process: none}"""), FILE);

        InstanceProfile next =
                InstanceProfile.of("tree").from(FILE.resolveSibling("next.jar")).asShadow();
        assertThat(config.fullInstances()).containsExactly(InstanceProfile.of("tree"), InstanceProfile.of("array"));
        assertThat(config.shadows()).containsExactly(next.in(ProcessOptions.DEFAULT), next);
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
    }

    @Test
    @SuppressWarnings("deprecation")
    void candidateIsADeprecatedNameOfShadow() throws ConfigException {
        String yaml = MINIMAL.replace("[tree, array]", "[tree, {variant: array, role: shadow}]");
        NodeConfig config = NodeConfigReader.parse(yaml, FILE);

        assertThat(config).isEqualTo(NodeConfigReader.parse(yaml.replace("candidate", "shadow"), FILE));
        assertThat(NodeConfigWriter.format(config)).contains("role: shadow");
        InstanceProfile shadow = config.shadows().get(0);
        assertThat(config.shadows()).containsExactly(shadow);
        assertThat(shadow.isShadow()).isTrue();
        assertThat(shadow.role()).isSameAs(InstanceProfile.Role.valueOf("CANDIDATE"));
        assertThat(InstanceProfile.of("array").asShadow())
                .isEqualTo(InstanceProfile.of("array").asShadow());
        assertThat(InstanceProfile.Role.values())
                .containsExactly(InstanceProfile.Role.FULL, InstanceProfile.Role.SHADOW);
    }

    @Test
    void suggestsShadowForAMisspeltRole() {
        assertThat(problems(MINIMAL.replace("[tree, array]", "[tree, {variant: array, role: shadw}]")))
                .singleElement()
                .asString()
                .endsWith("found 'shadw' (did you mean 'shadow'?); accepted: full or shadow");
    }

    @Test
    void majorityPolicyNeedsOneInstancePerNode() {
        assertThat(problems(MINIMAL + "arbiter: {policy: majority}\n"))
                .singleElement()
                .asString()
                .contains("one full instance per node");
    }

    /** They do not count where instances have to agree. */
    @Test
    void candidatesAreNoFullInstances() {
        String one = MINIMAL.replace("[tree, array]", "[tree, {variant: array, role: shadow}]");

        assertThat(problems(one + "arbiter: {policy: 'agree:2'}\n"))
                .extracting(Problem::key)
                .containsExactly("arbiter.policy");
        assertThat(problems(MINIMAL.replace("[tree, array]", "[{variant: array, role: shadow}]")))
                .extracting(Problem::key)
                .containsExactly("variants");
    }

    @Test
    void resolvesARelativeDataDirectoryAgainstTheFilesFolder() throws ConfigException {
        assertThat(NodeConfigReader.parse(MINIMAL, FILE).dataDirectory()).isEqualTo(Path.of("/etc/dsfm/data/n1"));
        assertThat(NodeConfigReader.parse(MINIMAL.replace("data/n1", "../x"), FILE)
                        .dataDirectory())
                .isEqualTo(Path.of("/etc/x"));
        assertThat(NodeConfigReader.parse(MINIMAL.replace("data/n1", "/var/n1"), FILE)
                        .dataDirectory())
                .isEqualTo(Path.of("/var/n1"));
    }

    @Test
    void readsTheFilesOfTlsFromTheFilesFolder() throws ConfigException {
        assertThat(NodeConfigReader.parse(MINIMAL, FILE).tls()).isNull();
        assertThat(NodeConfigReader.parse(MINIMAL + """
                        tls: {certificate: n1.pem, key: /keys/n1.key, trust: ../ca.pem, client-certificates: required}
                        """, FILE).tls())
                .isEqualTo(new NodeConfig.Tls(
                        Path.of("/etc/dsfm/n1.pem"),
                        Path.of("/keys/n1.key"),
                        Path.of("/etc/ca.pem"),
                        NodeConfig.ClientCertificates.REQUIRED));
    }

    @Test
    void anEmptySectionForTlsIsNotTakenForNone() {
        ConfigException refusal =
                catchThrowableOfType(ConfigException.class, () -> NodeConfigReader.parse(MINIMAL + "tls:\n", FILE));
        assertThat(refusal.problems())
                .extracting(Problem::key)
                .containsExactly("tls.certificate", "tls.key", "tls.trust");
    }

    @Test
    void readsWhatNamesAllow() throws ConfigException {
        assertThat(NodeConfigReader.parse(MINIMAL + TLS + """

                        permissions:
                          - {name: '*.example.org', may: [query, submit]}
                          - {name: 'spiffe://example.org/ops', may: [administer]}
                        """, FILE).tls().permissions())
                .containsExactly(
                        new Permission("*.example.org", Set.of(Right.SUBMIT, Right.QUERY)),
                        new Permission("spiffe://example.org/ops", Set.of(Right.ADMINISTER)));
    }

    @Test
    void readsAndWritesForWhomAGatewayActs() throws ConfigException {
        String entry = "permissions: [{name: gw, may: [submit, delegate], methods: [Buy], for: ['*.org', 'token:*']}]";
        NodeConfig config = NodeConfigReader.parse(MINIMAL + TLS + "\n" + entry, FILE);

        assertThat(config.tls().permissions())
                .containsExactly(
                        new Permission("gw", Set.of(Right.SUBMIT), List.of("Buy")),
                        Permission.delegate("gw", List.of("*.org", "token:*")));
        assertThat(NodeConfigReader.parse(NodeConfigWriter.format(config), FILE))
                .isEqualTo(config);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    [{name: a, may: [submt]}]           | permissions[0].may[0] | 'submt'        | submit or query or follow or administer
                    [{name: a, may: []}]                | permissions[0].may    | an empty list  | each submit or query
                    [{name: a}]                         | permissions[0].may    | is missing     | each submit or query
                    [{may: [submit]}]                   | permissions[0].name   | is missing     | the name in a client
                    [{name: 'a b', may: [submit]}]      | permissions[0].name   | a b            | visible ASCII characters
                    [{name: a, may: [query], can: 1}]   | permissions[0].can    | unknown key    | name, may
                    [{name: a, may: [delegate]}]        | permissions[0].for    | is missing     | a name or pattern
                    [{name: a, may: [query], for: [b]}] | permissions[0].for    | [b]            | has delegate
                    [{name: a, may: [delegate], for: ['dsfm:*']}] | permissions[0].for[0] | dsfm:* | not that of a node
                    []                                  | permissions           | an empty list  | a list of 1 to 1000
                    """)
    void refusesPermissionsThatAreNone(String yaml, String key, String found, String accepted) {
        Problem problem = onlyProblem(MINIMAL + TLS + "\npermissions: " + yaml + "\n");

        assertThat(problem.key()).isEqualTo(key);
        assertThat(problem.found()).contains(found);
        assertThat(problem.accepted()).contains(accepted);
    }

    /** They would protect nothing. */
    @Test
    void refusesPermissionsWhereNobodyShowsACertificate() {
        String permissions = "permissions: [{name: a, may: [submit]}]\n";

        Problem withoutTls = onlyProblem(MINIMAL + permissions);
        assertThat(withoutTls.key()).isEqualTo("tls");
        assertThat(withoutTls.found()).isEqualTo("is missing");

        Problem unasked = onlyProblem(MINIMAL + TLS.replace("required", "none") + "\n" + permissions);
        assertThat(unasked.key()).isEqualTo("tls.client-certificates");
        assertThat(unasked.found()).isEqualTo("found 'none'");
        assertThat(unasked.accepted()).startsWith("required");
    }

    @Test
    void readsDurationsAndSizesWithUnits() throws ConfigException {
        NodeConfig config = NodeConfigReader.parse(MINIMAL + """
                        timeouts: {election-min: 250ms, election-max: 1s, idle: 1h}
                        limits: {input-bytes: 1MiB, entry-bytes: 2097152}
                        snapshots: {every-bytes: 1 GiB}
                        sessions: {timeout: 2d}
                        idempotency: {retention: 1m, max-bytes: 1GiB}
                        stream: {disk-bytes: 0, memory-bytes: 1GiB}
                        """, FILE);

        assertThat(config.timeouts().electionMin()).isEqualTo(Duration.ofMillis(250));
        assertThat(config.timeouts().electionMax()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.timeouts().idle()).isEqualTo(Duration.ofHours(1));
        assertThat(config.limits().inputBytes()).isEqualTo(1 << 20);
        assertThat(config.limits().entryBytes()).isEqualTo(2 << 20);
        assertThat(config.snapshots().everyBytes()).isEqualTo(1L << 30);
        assertThat(config.sessions().timeout()).isEqualTo(Duration.ofDays(2));
        assertThat(config.sessions().idempotency().minRetention()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config.sessions().idempotency().softMaxBytes()).isEqualTo(1L << 30);
        assertThat(config.stream().diskBytes()).isZero();
        assertThat(config.stream().memoryBytes()).isEqualTo(1L << 30);
        assertThat(config.stream().stall()).isEqualTo(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    timeouts: {election-min: 5ms}       | timeouts.election-min     | '5ms'     | 10ms to 1m
                    timeouts: {election-min: 400}       | timeouts.election-min     | '400'     | with a unit
                    timeouts: {election-max: 400ms}     | timeouts.election-max     | '400ms'   | more than timeouts.election-min
                    timeouts: {handshake: 1.5s}         | timeouts.handshake        | '1.5s'    | 100ms to 1m
                    timeouts: {idle: 2h}                | timeouts.idle             | '2h'      | 1s to 1h
                    timeouts: {shutdown: [1s]}          | timeouts.shutdown         | a list    | 100ms to 10m
                    timeouts: 5s                        | timeouts                  | '5s'      | a mapping
                    limits: {input-bytes: 63}           | limits.input-bytes        | '63'      | 64B to 16MiB
                    limits: {input-bytes: 17MiB}        | limits.input-bytes        | '17MiB'   | 64B to 16MiB
                    limits: {input-bytes: 64KB}         | limits.input-bytes        | '64KB'    | KiB
                    limits: {output-bytes: -1}          | limits.output-bytes       | '-1'      | 64B to 16MiB
                    limits: {entry-bytes: 64KiB}        | limits.entry-bytes        | '64KiB'   | 65KiB
                    limits: {entry-inputs: 0}           | limits.entry-inputs       | '0'       | 1 to 16384
                    limits: {entries-in-flight: 65}     | limits.entries-in-flight  | '65'      | 1 to 64
                    limits: {pending-inputs: 15}        | limits.pending-inputs     | '15'      | 16 to 1048576
                    limits: {queued-inputs: 1023}       | limits.queued-inputs      | '1023'    | 1024 to 1048576
                    limits: {connections: many}         | limits.connections        | 'many'    | 1 to 100000
                    limits: {connection-bytes: 1}       | limits.connection-bytes   | '1'       | 64KiB to 1GiB
                    tls: {certificate: a, key: b, trust: c, client-certificates: some} | tls.client-certificates | 'some' | none or required
                    tls: {certificate: a, key: b, trust: c, cert: d} | tls.cert | unknown key | certificate
                    snapshots: {every-entries: 99}      | snapshots.every-entries   | '99'      | 100 to 1000000000
                    snapshots: {every-bytes: 2TiB}      | snapshots.every-bytes     | '2TiB'    | 1MiB to 1TiB
                    snapshots: {kept: 101}              | snapshots.kept            | '101'     | 1 to 100
                    snapshots: {segment-bytes: 2GiB}    | snapshots.segment-bytes   | '2GiB'    | 64KiB to 1GiB
                    sessions: {timeout: 31d}            | sessions.timeout          | '31d'     | 1s to 720h
                    idempotency: {min-retention: 25h}   | idempotency.min-retention | 25h       | at most idempotency.retention
                    idempotency: {max-bytes: 1KiB}      | idempotency.max-bytes     | '1KiB'    | 64KiB to 64GiB
                    idempotency: {soft-max-bytes: 3GiB} | idempotency.soft-max-bytes| '3GiB'    | 64KiB to 2GiB
                    sessions: {sessions: 0}             | sessions.sessions         | '0'       | 1 to 1000000
                    sessions: {answers-kept: 65537}     | sessions.answers-kept     | '65537'   | 1 to 65536
                    sessions: {answer-bytes-kept: 1023} | sessions.answer-bytes-kept| '1023'    | 1KiB to 1GiB
                    stream: {memory-results: 15}        | stream.memory-results     | '15'      | 16 to 16777216
                    stream: {memory-bytes: 1B}          | stream.memory-bytes       | '1B'      | 64KiB to 64GiB
                    stream: {disk-results: 0}           | stream.disk-results       | '0'       | 16 to 1000000000000000
                    stream: {disk-bytes: 1023KiB}       | stream.disk-bytes         | 1023KiB   | 0B to keep nothing on disk, or 1MiB to 16TiB
                    stream: {disk-bytes: 17TiB}         | stream.disk-bytes         | '17TiB'   | 0B to 16TiB
                    stream: {stall: 50ms}               | stream.stall              | '50ms'    | 100ms to 1h
                    stream: {kept: 5}                   | stream.kept               | unknown   | memory-results
                    release: covert                     | release                   | did you mean 'covered'? | committed or covered or local
                    limit: {}                           | limit                     | did you mean 'limits'? | limits
                    limits: {inputBytes: 64}            | limits.inputBytes         | did you mean 'input-bytes'? | input-bytes
                    group: orders                       | group                     | duplicate key, first on line 1 | once
                    """)
    void namesKeyValueAndWhatIsAccepted(String line, String key, String found, String accepted) {
        Problem problem = onlyProblem(MINIMAL + line + "\n");

        assertThat(problem.where()).isEqualTo(FILE + ":13");
        assertThat(problem.key()).isEqualTo(key);
        assertThat(problem.found()).contains(found.replace("''", "'"));
        assertThat(problem.accepted()).contains(accepted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    group: orders                    | group: 'or ders'               | group                     | 1 to 64
                    application: matching-engine     | application: Matching          | application               | 1 to 64
                    variants: [tree, array]          | variants: []                   | variants                  | a list of 1 to 8
                    variants: [tree, array]          | variants: tree                 | variants                  | a list of 1 to 8
                    variants: [tree, array]          | variants: [tree, A]            | variants[1]               | 1 to 64
                    variants: [tree, array]          | variants: [tree, {}]           | variants[1]               | 1 to 64
                    variants: [tree, array]          | variants: [{name: a}]          | variants[0].variant       | 1 to 64
                    variants: [tree, array]          | variants: [{variant: a, process: {java: /none}}] | variants[0].process.java | bin/java
                    variants: [tree, array]          | variants: [{variant: a, process: {options: [x]}}] | variants[0].process.options[0] | -Xmx2g
                    variants: [tree, array]          | variants: [{variant: a, process: {options: [-Xmx2g, -Dlevel: debug]}}] | variants[0].process.options[1] | -Xmx2g
                    variants: [tree, array]          | variants: [{variant: a, process: {replace-at: 5%}}] | variants[0].process.replace-at | 10% to 95%
                    variants: [tree, array]          | variants: [{variant: a, process: {options: [-ea], command: [x]}}] | variants[0].process.command | either command, or java
                    variants: [tree, array]          | variants: [{variant: a, jar: a.jar, process: {command: [x]}}] | variants[0].jar | not both
                    variants: [tree, array]          | variants: [{variant: a, jar: [a.jar]}] | variants[0].jar | a jar
                    variants: [tree, array]          | variants: [{variant: a, settings: {b: []}}] | variants[0].settings.b | a string
                    node: n2                         | node: n1                       | members[1].node           | no other member
                    node: n2                         | nod: n2                        | members[1].node           | 1 to 64
                    '[::1]:7002'                     | localhost                      | members[1].raft-address   | host:port
                    '[::1]:7002'                     | localhost:65536                | members[1].raft-address   | host:port
                    '[::1]:7002'                     | 0.0.0.0:7002                   | members[1].raft-address   | wildcard
                    '[::1]:7002'                     | localhost:8001                 | members[1].raft-address   | nowhere else
                    localhost:8002                   | localhost:8001                 | members[1].client-address | nowhere else
                    node: n1\\ndata                  | node: n3\\ndata                | node                      | n1, n2
                    data-directory: data/n1          | data-directory:                | data-directory            | a directory
                    data-directory: data/n1          | data-directory: ~/data         | data-directory            | '~' is not expanded
                    data-directory: data/n1          | data-directory: $HOME/data     | data-directory            | not expanded here
                    group: orders                    | #                              | group                     | 1 to 64
                    """, quoteCharacter = '`')
    void namesTheFaultyMemberOrName(String right, String wrong, String key, String accepted) {
        String yaml = MINIMAL.replace(right.replace("\\n", "\n"), wrong.replace("\\n", "\n"));
        assertThat(yaml).isNotEqualTo(MINIMAL);

        List<Problem> problems = problems(yaml);

        assertThat(problems).anySatisfy(problem -> {
            assertThat(problem.key()).isEqualTo(key);
            assertThat(problem.accepted()).contains(accepted);
        });
    }

    @Test
    void tellsEverythingAtOnceInTheOrderOfTheFile() {
        List<Problem> problems = problems("""
                node: n9
                members:
                  - {node: n1, raft-address: a:1, client-address: a:2}
                  - {node: n1, raft-address: a:1, client-address: a:3}
                limits: {kept: 3, entry-inputs: 0}
                """);

        assertThat(problems)
                .extracting(Problem::key)
                .containsExactly(
                        "group",
                        "data-directory",
                        "application",
                        "variants",
                        "node",
                        "members[1].raft-address",
                        "members[1].node",
                        "limits.entry-inputs",
                        "limits.kept");
    }

    @Test
    void saysWhereTextIsNotYaml() {
        Problem problem = onlyProblem("group: orders\nnode: 'n1\n");

        assertThat(problem.where()).isEqualTo(FILE + ":3:1");
        assertThat(problem.found()).startsWith("not YAML: ");
    }

    @Test
    void refusesASecondDocumentAndAnythingButKeys() {
        assertThat(onlyProblem(MINIMAL + "---\n" + MINIMAL).found()).startsWith("not YAML: ");
        assertThat(problems("[1, 2]").get(0).found()).isEqualTo("found a list of 2");
        assertThat(problems("")).extracting(Problem::key).contains("group", "node", "members");
    }

    @Test
    void makesNoObjectsFromTags() {
        Problem problem = onlyProblem(MINIMAL.replace("group: orders", "group: !!java.net.URL [x]"));

        assertThat(problem.key()).isEqualTo("group");
    }

    @Test
    void messageIsOneLineForEachProblem() {
        assertThatThrownBy(() -> NodeConfigReader.parse(MINIMAL + "limits: {connections: 0}\n", FILE))
                .hasMessage("/etc/dsfm/n1.yaml:13: limits.connections: found '0'; "
                        + "accepted: an integer from 1 to 100000, such as 10000");
    }

    @Test
    void namesAFileThatIsMissingOrNotText(@TempDir Path directory) throws IOException {
        Path missing = directory.resolve("no.yaml");
        assertThatThrownBy(() -> NodeConfigReader.read(missing)).hasMessageContaining(missing + ": no such file");

        Path binary = Files.write(directory.resolve("binary.yaml"), new byte[] {(byte) 0xff, 0});
        assertThatThrownBy(() -> NodeConfigReader.read(binary)).hasMessageContaining("not valid UTF-8");

        assertThatThrownBy(() -> NodeConfigReader.read(directory)).hasMessageContaining("cannot be read");
    }

    @Test
    void saysWhenThePermissionsHideAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("n1.yaml"), MINIMAL);
        Files.setPosixFilePermissions(file, Set.of());
        assumeFalse(Files.isReadable(file), "root reads every file");

        assertThatThrownBy(() -> NodeConfigReader.read(file)).hasMessageContaining("permission denied");
    }

    private static Problem onlyProblem(String yaml) {
        List<Problem> problems = problems(yaml);
        assertThat(problems).hasSize(1);
        return problems.get(0);
    }

    private static List<Problem> problems(String yaml) {
        return catchThrowableOfType(ConfigException.class, () -> NodeConfigReader.parse(yaml, FILE))
                .problems();
    }
}
