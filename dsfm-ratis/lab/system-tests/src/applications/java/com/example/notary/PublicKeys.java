package com.example.notary;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Security;
import java.security.spec.X509EncodedKeySpec;
import org.bouncycastle.jce.interfaces.ECPublicKey;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/** Bouncy Castle as a security provider. The JVM keeps the first provider of a name, and ignores later ones. */
final class PublicKeys {

    static {
        Security.addProvider(new BouncyCastleProvider());
    }

    private PublicKeys() {}

    static boolean isValid(byte[] encoded) {
        try {
            PublicKey key = KeyFactory.getInstance("EC", "BC").generatePublic(new X509EncodedKeySpec(encoded));
            return key instanceof ECPublicKey point && point.getQ().isValid();
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
