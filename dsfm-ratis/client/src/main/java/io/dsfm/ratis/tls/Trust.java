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
record Trust(X509ExtendedTrustManager manager, List<X509Certificate> certificates) {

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
            return new Trust((X509ExtendedTrustManager) factory.getTrustManagers()[0], certificates);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("this JVM cannot create a trust store: file=" + file.path(), e);
        }
    }

    /** Checks that peers with the same CAs would accept this chain from both a server and a client. */
    void check(List<X509Certificate> chain) throws CertificateException {
        X509Certificate[] certificates = chain.toArray(X509Certificate[]::new);
        manager.checkServerTrusted(certificates, "UNKNOWN"); // TLS 1.3 ignores the key exchange type
        manager.checkClientTrusted(certificates, "UNKNOWN");
    }
}
