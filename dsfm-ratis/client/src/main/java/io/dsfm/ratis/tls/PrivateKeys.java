package io.dsfm.ratis.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Decodes unencrypted private keys from DER. The JDK reads only PKCS#8, so PKCS#1 and SEC1 keys are wrapped in it.
 *
 * <p>Source: RFC 5208 (PKCS#8), RFC 8017 (PKCS#1) and RFC 5915 (SEC1).
 */
final class PrivateKeys {

    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    /** The tag of a SEC1 key's curve. */
    private static final int PARAMETERS = 0xa0;
    /** Marks a length that is followed by its bytes. */
    private static final int LONG_FORM = 0x80;

    private static final byte[] VERSION = element(INTEGER, new byte[] {0});
    /** The object identifier rsaEncryption, and its null parameters. */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
    /** The object identifier id-ecPublicKey. */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private record Element(int tag, byte[] content) {}

    private PrivateKeys() {}

    /**
     * Decodes a key in any of the three formats, which differ in the type of their second element.
     *
     * @param curve the content of an EC PARAMETERS block, for a SEC1 key that names no curve; empty for none
     */
    static PrivateKey decode(byte[] der, byte[] curve) throws GeneralSecurityException {
        List<Element> outer = elements(der);
        List<Element> parts = outer.size() == 1 ? elements(outer.get(0).content()) : List.of();
        if (parts.size() < 2 || parts.get(0).tag() != INTEGER) {
            throw new InvalidKeySpecException("not a private key");
        }
        if (parts.get(1).tag() == INTEGER) {
            return generate("RSA", wrap(element(SEQUENCE, RSA), der));
        }
        if (parts.get(1).tag() == OCTET_STRING) {
            byte[] named = parts.stream()
                    .filter(part -> part.tag() == PARAMETERS)
                    .findFirst()
                    .map(Element::content)
                    .orElse(curve);
            return generate("EC", wrap(element(SEQUENCE, EC, named), der));
        }
        GeneralSecurityException failure = new InvalidKeySpecException("its type or curve is not supported");
        for (String algorithm : ALGORITHMS) {
            try {
                return generate(algorithm, der);
            } catch (GeneralSecurityException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static PrivateKey generate(String algorithm, byte[] pkcs8) throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key));
    }

    private static byte[] element(int tag, byte[]... contents) {
        int length = Arrays.stream(contents).mapToInt(content -> content.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int lengthBytes = length < LONG_FORM ? 1 : Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
        if (length >= LONG_FORM) {
            out.write(LONG_FORM | lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >> (i * Byte.SIZE));
        }
        Arrays.stream(contents).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static List<Element> elements(byte[] der) throws InvalidKeySpecException {
        ByteBuffer in = ByteBuffer.wrap(der);
        List<Element> elements = new ArrayList<>();
        try {
            while (in.hasRemaining()) {
                int tag = in.get() & 0xff;
                int first = in.get() & 0xff;
                int length = first < LONG_FORM ? first : 0;
                for (int i = LONG_FORM; i < first; i++) {
                    length = (length << Byte.SIZE) | (in.get() & 0xff);
                }
                int start = in.position();
                in.position(start + length);
                elements.add(new Element(tag, Arrays.copyOfRange(der, start, in.position())));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new InvalidKeySpecException("malformed DER", e);
        }
        return elements;
    }
}
