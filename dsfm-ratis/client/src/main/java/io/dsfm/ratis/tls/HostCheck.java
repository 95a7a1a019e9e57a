package io.dsfm.ratis.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Extends the JDK's verification of a node's certificate in two cases: a host name with an underscore, which the JDK
 * rejects although Docker and DNS allow it, and a node that is dialed under a name of which it knows nothing.
 *
 * <p>Threading: thread-safe.
 */
final class HostCheck extends X509ExtendedTrustManager {

    private final X509ExtendedTrustManager jdk;
    private final List<String> serverNames;

    /** Accepts {@code serverNames} in addition to the host that was dialed. */
    HostCheck(Trust trust, List<String> serverNames) {
        this.jdk = trust.manager();
        this.serverNames = serverNames;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            jdk.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException rejected) {
            jdk.checkServerTrusted(chain, authType); // everything but the name
            String host = engine.getPeerHost();
            boolean isOfHost = AlternativeNames.areOfHost(chain[0], host);
            if (isOfHost
                    ? host.indexOf('_') >= 0
                    : serverNames.stream().anyMatch(name -> AlternativeNames.areOfHost(chain[0], name))) {
                return;
            }
            if (isOfHost) {
                throw rejected;
            }
            CertificateException explained = new CertificateException(
                    "No subject alternative names match " + host
                            + (serverNames.isEmpty() ? "" : " or " + serverNames) + ": found "
                            + AlternativeNames.describe(chain[0])
                            + "; through a forwarded port, pass one of its hosts with --tls-server-name or ClientTls.Builder.serverName");
            explained.addSuppressed(rejected);
            throw explained;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        jdk.checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        jdk.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        jdk.checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return jdk.getAcceptedIssuers();
    }
}
