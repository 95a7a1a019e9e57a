package io.dsfm.archive.s3;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;

/**
 * Fails a response that ends before its {@code Content-Length}. {@code HttpURLConnection} does not on JDK 17
 * (JDK-8335135), and the SDK takes a listing without a body for an empty one.
 */
final class LengthCheck implements ExecutionInterceptor {

    private static final long ANY_LENGTH = 0;

    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        if (context.httpRequest().method() != SdkHttpMethod.GET) {
            return context.responseBody();
        }
        long length = context.httpResponse()
                .firstMatchingHeader("Content-Length")
                .map(Long::parseLong)
                .orElse(ANY_LENGTH);
        return context.responseBody().map(body -> new Checked(body, length));
    }

    private static final class Checked extends InputStream {
        private final InputStream body;
        private long missingBytes;

        Checked(InputStream body, long length) {
            this.body = body;
            missingBytes = length;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int count;
            try {
                count = body.read(bytes, offset, length);
            } catch (SdkException e) {
                throw new IOException(e.getMessage(), e);
            }
            if (count < 0 && missingBytes > 0) {
                throw new IOException(
                        "the connection closed before the end of the response: missingBytes=" + missingBytes);
            }
            missingBytes -= Math.max(0, count);
            return count;
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
