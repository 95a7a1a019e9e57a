package io.dsfm.ratis.harness.report;

import java.util.List;
import java.util.Map;

/** One element of a report's section. */
public sealed interface Block permits Text, Table, Plot, Block.Items, Block.Tiles, Block.Shares, Block.Html {

    boolean isEmpty();

    record Items(List<Text> items) implements Block {

        public static Items of(Text.Tone tone, List<String> items) {
            return new Items(items.stream().map(tone::of).toList());
        }

        @Override
        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    /** Headline figures by name, side by side. */
    record Tiles(Map<String, String> figures) implements Block {
        @Override
        public boolean isEmpty() {
            return figures.isEmpty();
        }
    }

    /** Counts by name, drawn as bars that show each count's share of the total. */
    record Shares(Map<String, Long> counts) implements Block {

        double share(long count) {
            long total = counts.values().stream().mapToLong(Long::longValue).sum();
            return (double) count / Math.max(1, total);
        }

        @Override
        public boolean isEmpty() {
            return counts.isEmpty();
        }
    }

    /** Markup that is copied into the page as is, so its author must {@linkplain Text#escape escape} text. Not shown in a terminal. */
    record Html(String markup) implements Block {
        @Override
        public boolean isEmpty() {
            return markup.isEmpty();
        }
    }
}
