package io.dsfm.ratis.cli.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.StreamOptions.Source;
import org.junit.jupiter.api.Test;

/** The values of {@code --source}. */
final class TailCommandTest {

    private final TailCommand.SourceConverter converter = new TailCommand.SourceConverter();

    @Test
    void acceptsLeaderAndFollowerAndTheirDeprecatedAliases() {
        assertThat(converter.convert("any")).isSameAs(Source.ANY);
        assertThat(converter.convert("leader")).isSameAs(Source.LEADER);
        assertThat(converter.convert("primary")).isSameAs(Source.LEADER);
        assertThat(converter.convert("follower")).isSameAs(Source.FOLLOWER);
        assertThat(converter.convert("secondary")).isSameAs(Source.FOLLOWER);
    }

    @Test
    void namesAnUnknownSource() {
        assertThatThrownBy(() -> converter.convert("n1")).hasMessage("found 'n1'; accepted: any, leader or follower");
    }
}
