package io.dsfm.ratis.api.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.service.Keys;
import io.dsfm.service.Pair;
import io.dsfm.service.Triple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableJsonTest {
    private final TableJson json = new TableJson(TablePage.getDefaultInstance());

    @Test
    void aNestedKeyIsEncodedAsTheServiceDoesAndPrintedBack() {
        var keys = Keys.tuple(Keys.tuple(Keys.STRING, Keys.INT), Keys.LONG, Keys.BYTES);
        byte[] key = keys.encode(new Triple<>(Pair.of("a\0", -1), Long.MAX_VALUE, ByteString.copyFromUtf8("a")));
        String text = "[[\"a\\u0000\", -1], \"9223372036854775807\", \"YQ==\"]";

        assertThat(json.key(keys.name(), key)).isEqualTo(text);
        assertThat(json.parseKey(keys.name(), text, false)).isEqualTo(key);
        assertThat(key).startsWith(json.parseKey(keys.name(), "[[\"a\\u0000\"]]", true));
    }

    @Test
    void aTuplesPrefixHasWholePartsAndAStringsPrefixIsOpen() {
        assertThat(json.parseKey("(string,long)", "[\"ann\"]", true)).isEqualTo(Keys.STRING.encode("ann"));
        assertThat(json.parseKey("string", "an", true)).containsExactly('a', 'n');
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ann", "[]", "[\"a\"]", "[\"a\",1,2]", "[\"a\",1.5]", "[null,1]", "[[\"a\"],1]", "{}"})
    void aWrongKeyIsRefusedWithItsType(String text) {
        assertThatThrownBy(() -> json.parseKey("(string,long)", text, false))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("(string,long)");
    }
}
