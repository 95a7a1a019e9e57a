package io.dsfm.ratis.template;

import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Turns the module {@code sample-matching-engine}, which the build copies into this package's resources, into a template.
 *
 * <p>Threading: stateless.
 */
final class EngineTemplate {

    private static final Sample SAMPLE = Sample.MATCHING_ENGINE;
    private static final String MODULE = "sample-matching-engine";
    private static final String MODULE_PACKAGE = "io.dsfm.sample.matching";
    private static final String SPECIFICATION = "docs/specification.md";
    private static final Pattern LINK_TO_PAGE = Pattern.compile("\\[([^]\\[]+)]\\(([\\w./-]+)(#[\\w-]+)?\\)");

    private EngineTemplate() {}

    /** Returns the template's files by path, given the module's sources. */
    static Map<String, String> of(Map<String, String> sources) throws IOException {
        Map<String, String> files = new LinkedHashMap<>();
        sources.forEach((path, text) -> files.put(
                path.replace(
                        MODULE_PACKAGE.replace('.', '/'), SAMPLE.packageName().replace('.', '/')),
                standalone(text)));
        files.put(
                SPECIFICATION,
                withoutLinksToPages(standalone(OwnArtifacts.text(SAMPLE.folder() + "/" + SPECIFICATION))));
        return files;
    }

    private static String standalone(String text) {
        return text.replace(MODULE_PACKAGE, SAMPLE.packageName())
                .replace("\"matching-engine\"", "\"@application@\"")
                .replace("`matching-engine`", "`@application@`")
                .replace("mvn -pl " + MODULE + " -am ", "mvn ")
                .replace(MODULE + "/" + SPECIFICATION, SPECIFICATION);
    }

    /** The project has no copy of the other pages, so this says where they are. */
    private static String withoutLinksToPages(String specification) {
        URI base = URI.create(MODULE + "/" + SPECIFICATION);
        return LINK_TO_PAGE
                .matcher(specification)
                .replaceAll(link ->
                        Matcher.quoteReplacement(link.group(1) + " (DSFM's `" + base.resolve(link.group(2)) + "`)"));
    }
}
