package io.dsfm.maelstrom.workload.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SharedListTest {

    @Test
    void appendAfterARollbackLeavesAFrozenVersionAlone() {
        SharedList marked = new SharedList().append(new byte[] {1});
        SharedList frozen = marked.append(new byte[] {2});

        SharedList current = marked.append(new byte[] {3});

        assertThat(frozen.from(0, 2)).containsExactly(new byte[] {1}, new byte[] {2});
        assertThat(current.from(0, 2)).containsExactly(new byte[] {1}, new byte[] {3});
    }
}
