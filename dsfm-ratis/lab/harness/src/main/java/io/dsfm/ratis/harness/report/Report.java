package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A document: a title, an optional verdict, and sections of {@linkplain Block blocks}. Empty blocks are omitted, and so
 * is a section whose blocks are all empty.
 *
 * <p>Threading: one thread.
 */
public final class Report {

    /** How a section is laid out on an HTML page. The terminal ignores it. */
    public enum Layout {
        /** A card as wide as the page. */
        WIDE,
        /** A card that shares its row with another. */
        HALF,
        /** A wide card that shows only its title until it is clicked. */
        COLLAPSED,
        /** The blocks without a card around them. */
        BARE
    }

    record Section(Layout layout, String title, String note, List<Block> blocks) {}

    final String title;
    final String subtitle;
    final List<Section> sections = new ArrayList<>();

    @Nullable
    Text verdict;

    /** Starts a report. The subtitle may be empty. */
    public Report(String title, String subtitle) {
        this.title = title;
        this.subtitle = subtitle;
    }

    /** Sets the overall result, which is shown at the top of a page and on the last line in a terminal. */
    public Report verdict(boolean isGood, String text) {
        verdict = Text.verdict(isGood, text);
        return this;
    }

    /** Adds a wide section. The title and the note below it may be empty. */
    public Report section(String heading, String note, Block... blocks) {
        return section(Layout.WIDE, heading, note, blocks);
    }

    public Report section(Layout layout, String heading, String note, Block... blocks) {
        List<Block> shown =
                Arrays.stream(blocks).filter(block -> !block.isEmpty()).toList();
        if (!shown.isEmpty()) {
            sections.add(new Section(layout, heading, note, shown));
        }
        return this;
    }

    /** Renders the report for a terminal, with ANSI colours if {@code isColoured}. */
    public String text(boolean isColoured) {
        return new TextRenderer(isColoured).render(this);
    }

    /** Renders the report as a page that has no scripts and loads no other files. */
    public String html() {
        return HtmlRenderer.render(this);
    }
}
