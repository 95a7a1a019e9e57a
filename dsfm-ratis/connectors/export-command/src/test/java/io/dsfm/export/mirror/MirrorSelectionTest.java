package io.dsfm.export.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MirrorSelectionTest {

    private static final List<List<String>> RENAMED = List.of(List.of("id"), List.of("new", "old"));

    private static Selection excluding(String field) {
        return new Selection(List.of("t"), List.of("t." + field));
    }

    private static List<String> keep(Selection selection, String field, List<List<String>> history) {
        return selection.keep("t", List.of("id", field), history, name -> false);
    }

    @Test
    void eitherNameExcludesAFieldAfterARenameAndAfterARollback() {
        for (String entry : List.of("old", "old?", "new", "new?")) {
            assertThat(keep(excluding(entry), "new", RENAMED)).containsExactly("id");
            assertThat(keep(excluding(entry), "old", RENAMED)).containsExactly("id");
        }
    }

    @Test
    void followsANameToAnotherNumber() {
        List<List<String>> history = List.of(List.of("new", "newest"), List.of("new", "old"));

        assertThat(keep(excluding("old?"), "newest", history)).containsExactly("id");
    }

    @Test
    void storedAliasesCoverAGroupThatNeverRanTheRename() {
        Selection first = excluding("old?");
        keep(first, "new", RENAMED);
        Selection restarted = excluding("new?");
        restarted.addAliases(first.aliases());

        assertThat(keep(restarted, "old", List.of(List.of("old")))).containsExactly("id");
    }

    @Test
    void refusesAReservedNameUnlessItsFieldIsKnown() {
        assertThat(excluding("old?").keep("t", List.of("id"), RENAMED, "old"::equals))
                .containsExactly("id");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> excluding("old?").keep("t", List.of("new"), List.of(List.of("new")), "old"::equals))
                .withMessageContaining("may have been renamed");
    }

    @Test
    void refusesANestedField() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> excluding("address.street?"))
                .withMessageContaining("nested field");
    }
}
