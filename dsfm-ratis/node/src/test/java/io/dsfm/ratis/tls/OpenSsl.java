package io.dsfm.ratis.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Makes keys and certificates with the {@code openssl} program, as operators do. Skips the test if it is missing. */
record OpenSsl(Path directory) {

    static final String NODE_NAMES = "URI:dsfm:g/n1,IP:127.0.0.1";

    private static final String NEW_KEY = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    private static final int NOT_FOUND = 127;

    /** Runs a shell command in the directory, without a terminal. */
    void run(String command) throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "no shell");
        Process process = new ProcessBuilder("/bin/sh", "-ec", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assumeTrue(process.waitFor() != NOT_FOUND, "no openssl");
        assertThat(process.exitValue()).as("%s: %s", command, output).isZero();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    /** Makes NAME.pem and NAME.key of a root CA. */
    void root(String name, int days) throws IOException, InterruptedException {
        run("openssl req -x509 %s -days %d -subj /CN=%s -keyout %s.key -out %s.pem"
                .formatted(NEW_KEY, days, name, name, name));
    }

    void intermediate(String name, String issuer, int days) throws IOException, InterruptedException {
        issue(name, issuer, days, NEW_KEY + " -keyout " + name + ".key", "basicConstraints=critical,CA:TRUE");
    }

    void leaf(String name, String issuer, int days, String names) throws IOException, InterruptedException {
        issue(name, issuer, days, NEW_KEY + " -keyout " + name + ".key", "subjectAltName=" + names);
    }

    /** Makes NAME.pem for the key that {@code keyOptions} of {@code openssl req} select. */
    void issue(String name, String issuer, int days, String keyOptions, String extension)
            throws IOException, InterruptedException {
        Files.writeString(file("extensions"), extension);
        run("openssl req -new %s -subj /CN=%s -out request".formatted(keyOptions, name)
                + "; openssl x509 -req -in request -CA %s.pem -CAkey %s.key -CAcreateserial -days %d -extfile extensions -out %s.pem"
                        .formatted(issuer, issuer, days, name));
    }

    /** Loads the files as node n1 of group g, which advertises this host. */
    NodeTls node(String host, String certificate, String key, String trust, NodeConfig.ClientCertificates clients)
            throws ConfigException {
        NodeConfig config = NodeConfigReader.parse("""
                group: g
                node: n1
                data-directory: data
                application: a
                variants: [v]
                members: [{node: n1, raft-address: '%s:1', client-address: '%s:2'}]
                """.formatted(host, host), file("n1.yaml"));
        return Objects.requireNonNull(NodeTls.load(
                config.with(new NodeConfig.Tls(file(certificate), file(key), file(trust), clients)), "n1.yaml"));
    }
}
