package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.fault.recovery.WaitReason;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Links in every Markdown file lead to a file and a heading, and the indexes list every page. */
final class PagesTest {

    private static final Path HOME = Path.of("../..");
    /** Its links are relative to the root of the archive, which has the repository's layout. */
    private static final Path ARCHIVE_README = HOME.resolve("dsfm-ratis/dist/package/src/assembly/README.md");

    private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```$|^    .*?$|`[^`\\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s#]*)#?([^)\\s]*)\\)");
    private static final Pattern VARIABLE = Pattern.compile("(?m)^  ([A-Z_]{6,}) ");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

    @Test
    void linksLeadSomewhere() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : pages()) {
            Matcher link = LINK.matcher(CODE.matcher(Files.readString(page)).replaceAll(""));
            while (link.find()) {
                if (!link.group(1).contains("://") && !isThere(page, link.group(1), link.group(2))) {
                    broken.add(HOME.relativize(page) + ": " + link.group(1) + "#" + link.group(2));
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    @Test
    void indexLinksToEveryPage() throws IOException {
        Path docs = HOME.resolve("docs");
        String index = Files.readString(docs.resolve("README.md"));
        String decisions = Files.readString(docs.resolve("internals/adr/README.md"));

        assertThat(pages().stream().filter(page -> page.startsWith(docs) && !page.endsWith("README.md")))
                .hasSizeGreaterThan(30)
                .allSatisfy(page -> {
                    if (page.getParent().endsWith("adr")) {
                        assertThat(decisions).contains("(" + page.getFileName() + ")");
                    } else {
                        assertThat(index)
                                .contains("(" + page.getParent().getFileName() + "/" + page.getFileName() + ")");
                    }
                });
    }

    @Test
    void configurationHasEveryVariableOfTheHelp() throws IOException {
        String help = Dsfm.commandLine(Map.of(), InputStream.nullInputStream()).getUsageMessage();
        String page = Files.readString(HOME.resolve("docs/reference/configuration.md"));

        assertThat(VARIABLE.matcher(help).results().map(variable -> variable.group(1)))
                .hasSizeGreaterThan(5)
                .allSatisfy(name -> assertThat(page).contains("| `" + name + "` |"));
    }

    @Test
    void runbookHasEveryWaitReason() throws IOException {
        String page = Files.readString(HOME.resolve("docs/operating/waits.md"));

        for (WaitReason reason : EnumSet.complementOf(EnumSet.of(WaitReason.UNKNOWN))) {
            assertThat(page).contains("`" + reason.code() + "`");
        }
    }

    /** Every Markdown file, outside build output and hidden directories. */
    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>();
        addPages(HOME, pages);
        return pages;
    }

    private static void addPages(Path directory, List<Path> pages) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(file);
                } else if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
                        && !name.startsWith(".")
                        && !name.equals("target")) {
                    addPages(file, pages);
                }
            }
        }
    }

    private static boolean isThere(Path page, String file, String heading) throws IOException {
        Path directory = page.equals(ARCHIVE_README) ? HOME : page.getParent();
        Path target = file.isEmpty() ? page : directory.resolve(file);
        return Files.exists(target) && (heading.isEmpty() || anchors(target).contains(heading));
    }

    /** As GitHub makes them. */
    private static List<String> anchors(Path page) throws IOException {
        return HEADING.matcher(FENCED.matcher(Files.readString(page)).replaceAll(""))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }
}
