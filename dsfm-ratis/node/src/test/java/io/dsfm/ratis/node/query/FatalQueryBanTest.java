package io.dsfm.ratis.node.query;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a restarted node tells the others about the query that crashed it. */
final class FatalQueryBanTest {

    private long nowNanos;

    @Test
    void announcesTheBanUntilItsLinksHaveHadTimeToComeUp() {
        QueryBans bans = new QueryBans(() -> nowNanos);
        bans.onCrashed(7);
        assertThat(bans.renewOwn()).hasSize(1);

        nowNanos = QueryBans.ANNOUNCE_NANOS - 1;
        assertThat(bans.renewOwn()).extracting(QueryBans.Ban::query).containsExactly(7L);

        nowNanos++;
        assertThat(bans.renewOwn()).hasSize(1);
        assertThat(bans.renewOwn()).isEmpty();
    }
}
