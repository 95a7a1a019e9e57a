package io.dsfm.ratis.cli.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.proto.LoggedInput;
import java.io.PrintWriter;
import java.io.Writer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The search in a log that has only the hashes of keys. {@link TailRequestsTest} covers a log with their text. */
final class KeySearchTest {

    @Test
    void aHashIsFoundIfItsOwnerIsNobodyTheCallerOrNamed() {
        assertThat(search("k", null).matches(1, request("", ""))).isTrue();
        assertThat(search("k", null).matches(1, request("ann", "ann"))).isTrue();
        assertThat(search("k", "ann").matches(1, request("ann", ""))).isTrue();

        assertThat(search("k", null).matches(1, request("ann", ""))).isFalse();
        assertThat(search("other", null).matches(1, request("", ""))).isFalse();
    }

    private static KeySearch search(String key, @Nullable String owner) {
        return new KeySearch(key, owner, new PrintWriter(Writer.nullWriter()));
    }

    private static LoggedInput request(String owner, String caller) {
        return LoggedInput.newBuilder()
                .setCaller(caller)
                .setKeyHash(ByteString.copyFrom(RequestKey.of(owner, "k").bytes()))
                .build();
    }
}
