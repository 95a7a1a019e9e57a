package io.dsfm.ratis.node.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.EntryId;
import org.junit.jupiter.api.Test;

class UnreleasedEntriesTest {

    private final UnreleasedEntries awaited = new UnreleasedEntries(2);

    @Test
    void onlyTheOldestEntryMakesRoomAtTheLimit() {
        awaited.add(new EntryId(1, 5));
        assertThat(awaited.mayHaveRoom(4)).isTrue();
        awaited.add(new EntryId(1, 6));
        assertThat(awaited.mayHaveRoom(4)).isFalse();
        assertThat(awaited.mayHaveRoom(5)).isTrue();
    }

    @Test
    void anEntryOfAnEarlierTermDoesNotHideRoom() {
        awaited.add(new EntryId(1, 500));
        awaited.add(new EntryId(1, 501));
        assertThat(awaited.count(3, 20)).isZero();
        awaited.add(new EntryId(3, 21));
        awaited.add(new EntryId(3, 22));
        assertThat(awaited.mayHaveRoom(21)).isTrue();
    }

    @Test
    void whatIsAnsweredIsNotAwaited() {
        awaited.add(new EntryId(1, 5));
        awaited.add(new EntryId(1, 6));
        awaited.add(new EntryId(1, 8));
        assertThat(awaited.count(1, 4)).isEqualTo(3);
        assertThat(awaited.count(1, 7)).isEqualTo(1);
        assertThat(awaited.count(1, 8)).isZero();
    }

    /** It may have been truncated: nothing that comes later would ever say that it is answered. */
    @Test
    void whatThisNodeAppendedInAnEarlierLeadershipIsNotAwaited() {
        awaited.add(new EntryId(1, 500));
        awaited.add(new EntryId(1, 501));
        assertThat(awaited.count(3, 20)).isZero();
        awaited.add(new EntryId(3, 21));
        assertThat(awaited.count(3, 20)).isEqualTo(1);
    }
}
