package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.ConfigException;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** The CAs that this side trusts. */
final class Trust {

    private final X509ExtendedTrustManager manager;

    private final List<X509Certificate> certificates;

    private Trust(TrustManagerFactory factory, List<X509Certificate> certificates) {
        this.certificates = List.copyOf(certificates);
        this.manager = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    static Trust load(NamedFile file) throws ConfigException {
        List<X509Certificate> certificates = Pem.certificates(file);
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < certificates.size(); i++) {
                store.setCertificateEntry("trust-" + i, certificates.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return new Trust(factory, certificates);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JVM cannot create a trust store: file=" + file.path(), e);
        }
    }

    List<X509Certificate> certificates() {
        return certificates;
    }

    X509ExtendedTrustManager manager() {
        return manager;
    }

    /** Checks that peers with the same CAs would accept this chain from both a server and a client. */
    void check(List<X509Certificate> chain) throws CertificateException {
        X509Certificate[] certificates = chain.toArray(X509Certificate[]::new);
        manager.checkServerTrusted(certificates, "UNKNOWN"); // TLS 1.3 ignores the key exchange type
        manager.checkClientTrusted(certificates, "UNKNOWN");
    }
}
