package io.dsfm.ratis.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArchiveOriginTest {

    @Test
    void anArchiveIsKeptOnlyIfItHasAllThatIsWanted() {
        ArchiveOrigin wanted = new ArchiveOrigin("a.jar\n", "", true, 10);

        assertThat(wanted.covers(wanted)).isTrue();
        assertThat(wanted.covers(new ArchiveOrigin("a.jar\n", "", false, 9))).isTrue();
        assertThat(List.of(
                        new ArchiveOrigin("b.jar\n", "", true, 10),
                        new ArchiveOrigin("a.jar\n", "-XX:-UseCompressedOops", true, 10),
                        new ArchiveOrigin("a.jar\n", "", false, 10),
                        new ArchiveOrigin("a.jar\n", "", true, 9)))
                .noneMatch(present -> present.covers(wanted));
    }

    @Test
    void anArchiveIsUsableWithFurtherJarsOnlyAtTheEndOfTheClassPath() {
        ArchiveOrigin present = new ArchiveOrigin("a.jar\nb.jar\n", "", false, 0);

        assertThat(List.of("a.jar\nb.jar\n", "a.jar\nb.jar\nlab.jar\n", "a.jar\n", "lab.jar\na.jar\nb.jar\n"))
                .map(program -> present.isUsableBy(new ArchiveOrigin(program, "", false, 0)))
                .containsExactly(true, true, false, false);
    }

    @Test
    void onlyAWholeTextIsRead() throws Exception {
        ArchiveOrigin origin = ArchiveOrigin.of(new Training(List.of(), Duration.ofSeconds(40), true));
        String text = origin.text();

        assertThat(ArchiveOrigin.parse(text)).contains(origin);
        assertThat(ArchiveOrigin.parse(text.substring(0, text.length() - 2))).isEmpty();
        assertThat(ArchiveOrigin.parse("")).isEmpty();
    }
}
