package io.dsfm.ratis.api;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.service.Services;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A node that runs three instances of {@link Vault}, with all ports, TLS and tokens. For each right, a certificate and a
 * token of that name have only that right. Those named {@link #NOBODY} have none.
 */
final class VaultNode implements AutoCloseable {

    static final String NODE = "n1";
    static final String NOBODY = "nobody";

    private static final String CONFIG = """
        group: test
        node: n1
        data-directory: data
        application: vault
        variants: [{variant: heap, name: a}, {variant: heap, name: b}, {variant: heap, name: c}]
        arbiter: {policy: 'agree:2'}
        timeouts: {idle: 10m} # a probe's connection is silent while the other ports are tested
        members:
          - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d', http-address: '127.0.0.1:%d'}
        api: 127.0.0.1:%d
        tls: {certificate: tls/n1.pem, key: tls/n1.key, trust: tls/ca.pem, client-certificates: required}
        tokens: {issuer: i, audience: a, keys: keys.json}
        permissions:
          - {name: 'token:secret_*', may: [submit]}
          - {name: 'token:auditor', may: [submit, query], methods: [Wipe, Audit]}
          - {name: 'token:wiper', may: [submit], methods: [Wipe, Audit]}
          - {name: 'token:wiper', may: [query]}
        """;

    final Certificates certificates;
    final NodeConfig config;

    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
    private final DsfmNode node;

    VaultNode(Path directory) throws Exception {
        certificates = Certificates.in(directory.resolve("tls"));
        certificates.node("test", NODE, NodeConfig.ClientCertificates.REQUIRED);
        callers().forEach(certificates::client);
        Files.writeString(directory.resolve("keys.json"), new JWKSet(key).toString());
        StringBuilder text =
                new StringBuilder(CONFIG.formatted(FreePorts.find(4).toArray()));
        for (Right right : Caller.ANYBODY.rights()) { // 'delegate' allows nothing on its own
            for (String name : List.of(right.text(), "token:" + right.text())) {
                text.append("  - {name: '%s', may: [%s]}\n".formatted(name, right.text()));
            }
        }
        config = NodeConfigReader.parse(text.toString(), directory.resolve("node.yaml"));
        node = DsfmNode.start(config, new StateMachineCatalog(List.of(Services.variant(Vault.class, "heap"))));
        Stub.eventually("the node is ready", node::isReady);
    }

    static List<String> callers() {
        List<String> names = new ArrayList<>(List.of(NOBODY));
        for (Right right : Caller.ANYBODY.rights()) {
            names.add(right.text());
        }
        return names;
    }

    String token(String subject) throws JOSEException {
        return token(key, subject);
    }

    static String token(ECKey key, String subject) throws JOSEException {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer("i")
                .audience("a")
                .subject(subject)
                .claim("exp", Instant.now().getEpochSecond() + 3_600)
                .build();
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), claims);
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    @Override
    public void close() {
        node.close();
    }
}
