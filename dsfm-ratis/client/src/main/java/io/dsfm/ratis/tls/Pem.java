package io.dsfm.ratis.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.dsfm.ratis.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads certificates and private keys from PEM or DER files. A PEM file may hold both, in any order. */
final class Pem {

    private static final String CERTIFICATES = "a PEM file with certificates ('BEGIN CERTIFICATE')";
    private static final String KEY = "a PEM file with an unencrypted RSA, EC or EdDSA key in PKCS#8, PKCS#1 or SEC1";

    private static final String BEGIN = "-----BEGIN";
    private static final Pattern LABEL = Pattern.compile(" ([A-Za-z0-9 #]+)-----");
    private static final Set<String> CERTIFICATE_LABELS =
            Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE", "PKCS7");
    private static final Set<String> KEY_LABELS = Set.of("PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY");

    /** A block, whose body is null if its end line is missing. */
    private record Block(String label, @Nullable String body) {}

    private Pem() {}

    /** Returns all certificates in file order; at least one. */
    static List<X509Certificate> certificates(NamedFile file) throws ConfigException {
        byte[] bytes = file.read(CERTIFICATES);
        List<Block> blocks = blocks(bytes);
        List<Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            if (blocks.isEmpty()) {
                certificates.addAll(factory.generateCertificates(new ByteArrayInputStream(bytes)));
            }
            for (Block block : blocks) {
                String body = body(block, file, CERTIFICATES);
                if (CERTIFICATE_LABELS.contains(block.label())) {
                    ByteArrayInputStream in = new ByteArrayInputStream(decode(body));
                    // OpenSSL's trust settings follow the certificate.
                    Collection<? extends Certificate> found = block.label().startsWith("TRUSTED")
                            ? List.of(factory.generateCertificate(in))
                            : factory.generateCertificates(in);
                    certificates.addAll(found);
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw file.wrong("which holds something else (" + e.getMessage() + ")", CERTIFICATES + conversion(file));
        }
        if (certificates.isEmpty()) {
            throw file.wrong("which holds no certificate", CERTIFICATES);
        }
        return certificates.stream().map(X509Certificate.class::cast).toList();
    }

    /** Returns the first private key in the file. */
    static PrivateKey key(NamedFile file) throws ConfigException {
        byte[] bytes = file.read(KEY);
        List<Block> blocks = blocks(bytes);
        Block block = blocks.stream()
                .filter(found -> found.label().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElse(null);
        if (block == null) {
            try {
                return PrivateKeys.decode(bytes, new byte[0]);
            } catch (GeneralSecurityException e) {
                throw file.wrong("which holds no private key", KEY + conversion(file));
            }
        }
        String body = body(block, file, KEY);
        if (block.label().startsWith("ENCRYPTED") || body.contains("Proc-Type: 4,ENCRYPTED")) {
            throw file.wrong(
                    "whose key has a password",
                    KEY + "; to decrypt it, run: openssl pkey -in " + file.shellWord() + " -out decrypted.key");
        }
        if (!KEY_LABELS.contains(block.label())) {
            throw file.wrong("whose key is in another format (" + block.label() + ")", KEY);
        }
        try {
            String curve = blocks.stream()
                    .filter(found -> found.label().equals("EC PARAMETERS"))
                    .map(Block::body)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("");
            return PrivateKeys.decode(decode(body), decode(curve));
        } catch (IllegalArgumentException | GeneralSecurityException e) {
            throw file.wrong("whose key cannot be read (" + e.getMessage() + ")", KEY);
        }
    }

    private static String conversion(NamedFile file) {
        return file.path().toString().toLowerCase(Locale.ROOT).matches(".*\\.(p12|pfx)")
                ? "; to convert PKCS#12, run: openssl pkcs12 -in " + file.shellWord() + " -nodes -out converted.pem"
                : "";
    }

    private static String body(Block block, NamedFile file, String accepted) throws ConfigException {
        String body = block.body();
        if (body == null) {
            throw file.wrong("which is truncated", accepted);
        }
        return body;
    }

    private static byte[] decode(String body) {
        return Base64.getMimeDecoder().decode(body);
    }

    private static List<Block> blocks(byte[] bytes) {
        // Dropping zero bytes turns ASCII text in UTF-16, as PowerShell writes it, into ASCII.
        String[] parts = new String(bytes, ISO_8859_1).replace("\0", "").split(BEGIN, -1);
        List<Block> blocks = new ArrayList<>();
        for (int i = 1; i < parts.length; i++) {
            Matcher label = LABEL.matcher(parts[i]);
            boolean hasLabel = label.lookingAt();
            int end = hasLabel ? parts[i].indexOf("-----END", label.end()) : -1;
            blocks.add(
                    new Block(hasLabel ? label.group(1) : "", end < 0 ? null : parts[i].substring(label.end(), end)));
        }
        return blocks;
    }
}
