package io.dsfm.ratis.harness.report;

import static io.dsfm.ratis.harness.report.Text.escape;

import io.dsfm.ratis.harness.report.Report.Layout;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Renders a report as one HTML file, with the stylesheet and the plots inline. */
final class HtmlRenderer {

    private HtmlRenderer() {}

    static String render(Report report) {
        Text verdict = report.verdict;
        return String.format(
                Locale.ROOT,
                """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%1$s</title>
            <style>
            %2$s</style>
            </head>
            <body>
            <header><div><h1>%1$s</h1><p class="quiet">%3$s</p></div>%4$s</header>
            <main>
            %5$s</main>
            </body>
            </html>
            """,
                escape(report.title),
                stylesheet(),
                escape(report.subtitle),
                verdict == null ? "" : element("strong", "", verdict),
                join(report.sections, HtmlRenderer::section));
    }

    private static String section(Report.Section section) {
        String title = escape(section.title());
        String body = (section.note().isEmpty() ? "" : element("p", "", Text.Tone.QUIET.of(section.note())))
                + join(section.blocks(), HtmlRenderer::block);
        if (section.layout() == Layout.COLLAPSED) {
            return "<details class=\"wide\"><summary>" + title + "</summary>\n" + body + "</details>\n";
        }
        return "<section class=\"" + cssClass(section.layout()) + "\">"
                + (title.isEmpty() ? "" : "<h2>" + title + "</h2>\n") + body + "</section>\n";
    }

    private static String block(Block block) {
        if (block instanceof Text text) {
            return element("p", "", text) + "\n";
        } else if (block instanceof Table table) {
            return "<table>\n" + row(table, "th", table.header()) + join(table.rows, row -> row(table, "td", row))
                    + "</table>\n";
        } else if (block instanceof Plot plot) {
            return (plot.isWide() ? "<figure class=\"full\">" : "<figure>") + plot.svg() + "</figure>";
        } else if (block instanceof Block.Items items) {
            return "<ul>\n" + join(items.items(), item -> element("li", "", item) + "\n") + "</ul>\n";
        } else if (block instanceof Block.Tiles tiles) {
            return "<div class=\"tiles\">\n"
                    + join(
                            tiles.figures().entrySet(),
                            tile -> "<div><b>" + escape(tile.getValue()) + "</b>" + escape(tile.getKey()) + "</div>\n")
                    + "</div>\n";
        } else if (block instanceof Block.Shares shares) {
            return join(
                    shares.counts().entrySet(),
                    count -> bar(count.getKey(), count.getValue(), shares.share(count.getValue())));
        }
        return ((Block.Html) block).markup();
    }

    private static String bar(String name, long count, double share) {
        return String.format(
                Locale.ROOT,
                "<div class=\"bar\">%s<div><i style=\"width:%.1f%%\"></i></div><span>%,d (%.1f%%)</span></div>%n",
                escape(name),
                share * 100,
                count,
                share * 100);
    }

    private static String row(Table table, String tag, List<Text> cells) {
        return cells.isEmpty()
                ? ""
                : IntStream.range(0, cells.size())
                        .mapToObj(i -> element(tag, table.isRightAligned(i) ? "number" : "", cells.get(i)))
                        .collect(Collectors.joining("", "<tr>", "</tr>\n"));
    }

    private static String element(String tag, String cssClass, Text text) {
        String classes = (cssClass + " " + (text.tone() == Text.Tone.PLAIN ? "" : cssClass(text.tone()))).strip();
        String content = text.link().isEmpty()
                ? escape(text.value())
                : "<a href=\"" + escape(text.link()) + "\">" + escape(text.value()) + "</a>";
        return "<" + tag + (classes.isEmpty() ? "" : " class=\"" + classes + "\"") + ">" + content + "</" + tag + ">";
    }

    private static String cssClass(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static <T> String join(Collection<T> items, Function<T, String> render) {
        return items.stream().map(render).collect(Collectors.joining());
    }

    private static String stylesheet() {
        try (InputStream in =
                Objects.requireNonNull(HtmlRenderer.class.getResourceAsStream("report.css"), "report.css")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read a resource: name=report.css", e);
        }
    }
}
