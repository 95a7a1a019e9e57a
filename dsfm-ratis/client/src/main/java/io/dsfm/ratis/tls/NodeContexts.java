package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.NodeConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;

/** What a node builds from one version of its TLS files. A connection keeps the version with which it was opened. */
record NodeContexts(
        Credentials own,
        Trust trust,
        Validity validity,
        SslContext toNodes,
        SslContext fromNodes,
        SslContext fromClients) {

    static NodeContexts of(Credentials own, Trust trust, NodeConfig.ClientCertificates clientCertificates) {
        boolean isRequired = clientCertificates == NodeConfig.ClientCertificates.REQUIRED;
        return new NodeContexts(
                own,
                trust,
                Validity.of(own.chain(), trust.certificates(), isRequired),
                withoutHostCheck(own, trust), // the node's URI is verified instead of its host
                server(own, trust, ClientAuth.REQUIRE),
                server(own, trust, isRequired ? ClientAuth.REQUIRE : ClientAuth.NONE));
    }

    static SslContext withoutHostCheck(Credentials own, Trust trust) {
        return ClientTls.build(SslContextBuilder.forClient()
                .keyManager(own.key(), own.chain())
                .trustManager(trust.manager())
                .endpointIdentificationAlgorithm(null));
    }

    private static SslContext server(Credentials own, Trust trust, ClientAuth clients) {
        return ClientTls.build(SslContextBuilder.forServer(own.key(), own.chain())
                .trustManager(trust.manager())
                .clientAuth(clients));
    }
}
