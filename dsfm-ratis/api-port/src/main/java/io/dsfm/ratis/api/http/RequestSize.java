package io.dsfm.ratis.api.http;

import io.dsfm.ratis.api.call.Refusal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** The size limit of a request. It applies before and after decompression. */
public record RequestSize(int bytesMax) {

    /** Refuses a request that is known to have at least the given size. */
    public void require(long sizeBytes) throws Refusal {
        if (sizeBytes > bytesMax) {
            throw Refusal.tooLarge("request too large: at least " + sizeBytes + " bytes, accepted: up to " + bytesMax
                    + "; send less, or raise limits.input-bytes");
        }
    }

    /** Decompresses the bytes from {@code offset} on, and stops as soon as the result is too large. */
    public byte[] gunzip(byte[] bytes, int offset) throws Refusal {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes, offset, bytes.length - offset))) {
            byte[] plain = in.readNBytes(bytesMax + 1);
            require(plain.length);
            return plain;
        } catch (IOException | StackOverflowError e) { // JDK 17 recurses once for each empty gzip member
            throw Refusal.invalid("the request is declared as gzip, but is not valid gzip");
        }
    }
}
