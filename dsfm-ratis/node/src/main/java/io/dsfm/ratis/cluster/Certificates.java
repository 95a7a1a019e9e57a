package io.dsfm.ratis.cluster;

import io.dsfm.ratis.config.Directories;
import io.dsfm.ratis.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A certificate authority for local tests and demos. It creates keys and certificates with the JDK's {@code keytool}
 * and stores them as the PEM files that nodes and clients read.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link ClusterException}, with keytool's output.
 */
public final class Certificates {

    private static final String AUTHORITY = "authority";
    private static final String PASSWORD = "of no use to anybody";
    private static final int VALID_DAYS = 90;
    private static final long KEYTOOL_SECONDS = 60;
    private static final int LINE = 64;

    /** The password is no secret, so stretching it would only cost time. */
    private static final List<String> QUICK_KEYTOOL = List.of(
            "-J-XX:TieredStopAtLevel=1",
            "-J-Dkeystore.pkcs12.keyPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.certPbeIterationCount=1",
            "-J-Dkeystore.pkcs12.macIterationCount=1");

    private final Path directory;
    private final Path store;

    private Certificates(Path directory) {
        this.directory = directory.toAbsolutePath();
        this.store = this.directory.resolve("keys.p12");
    }

    /** Creates a CA in {@code directory}, which is created if missing and must not already contain one. */
    public static Certificates in(Path directory) {
        Certificates made = new Certificates(directory);
        try {
            Directories.create(directory);
            made.keytool(List.of(
                    "-alias",
                    AUTHORITY,
                    "-dname",
                    "CN=" + AUTHORITY + " " + directory.getFileName(),
                    "-ext",
                    "bc:c=ca:true",
                    "-ext",
                    "ku:c=keyCertSign"));
            Files.writeString(
                    made.trust(),
                    pem("CERTIFICATE", made.open().getCertificate(AUTHORITY).getEncoded()));
            return made;
        } catch (IOException | GeneralSecurityException e) {
            throw new ClusterException("cannot write certificate: directory=" + directory, e);
        }
    }

    /** Returns the CA certificate that nodes and clients must trust. */
    public Path trust() {
        return directory.resolve("ca.pem");
    }

    /** Returns the path of the certificate with this name. */
    public Path certificate(String name) {
        return directory.resolve(name + ".pem");
    }

    /** Returns the path of the private key with this name. */
    public Path key(String name) {
        return directory.resolve(name + ".key");
    }

    /** Issues a certificate for a node on localhost and returns the TLS section of the node's configuration. */
    public NodeConfig.Tls node(String group, String node, NodeConfig.ClientCertificates ofClients) {
        make(node, List.of("uri:dsfm:" + group + "/" + node, "ip:127.0.0.1", "dns:localhost"), 0, VALID_DAYS);
        return new NodeConfig.Tls(certificate(node), key(node), trust(), ofClients);
    }

    /** Issues a client certificate. */
    public void client(String name) {
        make(name, List.of("dns:" + name), 0, VALID_DAYS);
    }

    /**
     * Issues a certificate.
     *
     * @param name the common name, also used for the file names
     * @param names the subject alternative names, in keytool's syntax
     * @param fromDays the start of the validity period in days from now; negative for the past
     * @param validDays the length of the validity period
     */
    public void make(String name, List<String> names, int fromDays, int validDays) {
        List<String> options = new ArrayList<>(List.of("-alias", name, "-dname", "CN=" + name, "-signer", AUTHORITY));
        options.addAll(List.of("-ext", "san=" + String.join(",", names)));
        options.addAll(List.of("-startdate", (fromDays < 0 ? "" : "+") + fromDays + "d"));
        options.addAll(List.of("-validity", String.valueOf(validDays)));
        keytool(options);
        try {
            KeyStore opened = open();
            StringBuilder chain = new StringBuilder();
            for (Certificate certificate : opened.getCertificateChain(name)) {
                chain.append(pem("CERTIFICATE", certificate.getEncoded()));
            }
            Files.writeString(certificate(name), chain);
            Key key = opened.getKey(name, PASSWORD.toCharArray());
            Files.writeString(key(name), pem("PRIVATE KEY", key.getEncoded()));
        } catch (IOException | GeneralSecurityException e) {
            throw new ClusterException("cannot write certificate: name=" + name + ", directory=" + directory, e);
        }
    }

    private KeyStore open() throws IOException, GeneralSecurityException {
        return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    private void keytool(List<String> options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(QUICK_KEYTOOL);
        command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
        command.addAll(List.of("-storetype", "PKCS12", "-keystore", store.toString(), "-storepass", PASSWORD));
        command.addAll(options);
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(KEYTOOL_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                process.destroyForcibly();
                throw new ClusterException("keytool failed: options=" + options + "\n" + output);
            }
        } catch (IOException e) {
            throw new ClusterException("cannot run keytool: command=" + command, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException("interrupted while creating a certificate: options=" + options, e);
        }
    }

    private static String pem(String kind, byte[] encoded) {
        String body = Base64.getMimeEncoder(LINE, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
    }
}
