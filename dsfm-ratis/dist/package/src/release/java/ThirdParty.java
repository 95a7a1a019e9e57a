import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Writes the SBOM and the third-party licenses of a release. The CycloneDX plugin knows only the dependency graph. This
 * program removes the dependencies that are not shipped, and adds the libraries that are shaded into the jars. It fails
 * if a jar is missing from the SBOM, or lacks a license.
 *
 * <p>Arguments: the plugin's SBOM, the directory of the jars, the copyright notices, the two files to write, and any
 * number of {@code JAR=PURL,PURL...} for shaded libraries that have no Maven metadata in their jar.
 */
final class ThirdParty {

    private static final String OWN_GROUP = "io.dsfm";
    private static final String LICENSE_FILE = "(?i)(.*/)?[^/]*(license|notice)[^/]*(?<!\\.class)";
    private static final String MAVEN_METADATA = "META-INF/maven/.*/pom\\.properties";

    private final String copyrights;
    /** Package URLs by the name of the jar. An entry is removed when its jar is found. */
    private final Map<String, List<String>> declaredContents = new TreeMap<>();

    private final Set<String> libraries = new TreeSet<>();
    /** The SPDX text of each license, by its id. */
    private final Map<String, String> standardTexts = new TreeMap<>();
    /** The jars that contain each text. Many share one. */
    private final Map<String, Set<String>> jarsByText = new LinkedHashMap<>();

    private ThirdParty(String copyrights, List<String> declarations) {
        this.copyrights = copyrights;
        for (String declaration : declarations) {
            String[] parts = declaration.strip().split("\\s*[=,]\\s*");
            declaredContents.put(parts[0], List.of(parts).subList(1, parts.length));
        }
    }

    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = new ObjectMapper();
        JsonNode sbom = json.readTree(Path.of(arguments[0]).toFile());
        ThirdParty thirdParty = new ThirdParty(
                Files.readString(Path.of(arguments[2])), List.of(arguments).subList(5, arguments.length));

        thirdParty.match(sbom, jarsByHash(Path.of(arguments[1])));

        sbom.findParents("text").forEach(license -> ((ObjectNode) license).remove("text"));
        write(Path.of(arguments[3]), sbom.toPrettyString() + "\n");
        write(Path.of(arguments[4]), thirdParty.licenses());
    }

    /** Makes the SBOM describe exactly these jars, and collects their licenses. */
    private void match(JsonNode sbom, Map<String, Path> jars) throws IOException {
        Set<String> notShipped = new HashSet<>();
        for (JsonNode component : sbom.get("components")) {
            Path jar = jars.remove(sha256(component));
            if (jar == null) {
                notShipped.add(component.get("bom-ref").asText());
            } else {
                describe((ObjectNode) component, jar);
            }
        }
        require(jars.isEmpty(), "jars are missing from the SBOM: " + jars.values());
        require(
                declaredContents.isEmpty(),
                "no such jars: " + declaredContents.keySet()
                        + "; check what their new versions contain, and update dsfm-ratis/dist/package/pom.xml");

        remove(
                sbom.get("components"),
                each -> notShipped.contains(each.get("bom-ref").asText()));
        remove(
                sbom.get("dependencies"),
                each -> notShipped.contains(each.get("ref").asText()));
        sbom.findValues("dependsOn").forEach(list -> remove(list, each -> notShipped.contains(each.asText())));
    }

    private void describe(ObjectNode component, Path jar) throws IOException {
        String name = jar.getFileName().toString();
        Set<String> contents = new TreeSet<>(declaredContents.getOrDefault(name, List.of()));
        declaredContents.remove(name);
        for (String metadata : read(jar, MAVEN_METADATA)) {
            Properties found = new Properties();
            found.load(new StringReader(metadata));
            contents.add("pkg:maven/%s/%s@%s"
                    .formatted(found.get("groupId"), found.get("artifactId"), found.get("version")));
        }
        contents.remove(component.get("purl").asText().replaceFirst("\\?.*", ""));
        contents.forEach(purl -> addNested(component.withArray("components"), purl));

        if (!component.get("group").asText().equals(OWN_GROUP) || !contents.isEmpty()) {
            StringBuilder entry = new StringBuilder(name + ": " + String.join(" or ", collectLicenses(component, jar)));
            contents.forEach(purl -> entry.append("\n    contains ").append(purl));
            libraries.add(entry.toString());
        }
    }

    /** Keeps the license texts of a jar, and returns the names of its licenses. */
    private List<String> collectLicenses(JsonNode component, Path jar) throws IOException {
        List<String> names = new ArrayList<>();
        for (JsonNode license : component.path("licenses").findValues("license")) {
            String name = license.path(license.has("id") ? "id" : "name").asText();
            names.add(name);
            if (license.has("text")) {
                byte[] text =
                        Base64.getDecoder().decode(license.at("/text/content").asText());
                standardTexts.put(name, new String(text, UTF_8).strip());
            }
        }
        require(!names.isEmpty(), "a library declares no license: " + jar);

        List<String> texts = read(jar, LICENSE_FILE);
        for (String text : texts) {
            jarsByText
                    .computeIfAbsent(text, unused -> new TreeSet<>())
                    .add(jar.getFileName().toString());
        }
        boolean hasCopyright = copyrights.contains("\n" + component.get("group").asText() + ": ");
        require(
                !texts.isEmpty() || hasCopyright || names.contains("Apache-2.0"),
                jar + " has no license file; add its copyright notice to src/release/copyrights.txt");
        return names;
    }

    private String licenses() {
        StringBuilder out = new StringBuilder();
        section(out, "Third-party libraries in DSFM", String.join("\n", libraries));
        section(out, "Copyright notices", copyrights.strip());
        standardTexts.forEach((name, text) -> section(out, "License " + name, text));
        jarsByText.forEach((text, jars) -> section(out, "From " + String.join("\nand ", jars), text));
        return out.toString();
    }

    private static void section(StringBuilder out, String title, String text) {
        String rule = "=".repeat(100);
        out.append(String.join("\n", rule, title, rule, "", text, "", ""));
    }

    private static void addNested(ArrayNode components, String purl) {
        String[] pathAndVersion = purl.split("@");
        String[] path = pathAndVersion[0].split("/");
        ObjectNode component = components.addObject().put("type", "library");
        component.put("group", path[1]).put("name", path[2]).put("purl", purl);
        if (pathAndVersion.length > 1) {
            component.put("version", pathAndVersion[1]);
        }
    }

    private static Map<String, Path> jarsByHash(Path directory) throws Exception {
        Map<String, Path> jars = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path jar : files.filter(Files::isRegularFile).toList()) {
                byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
                jars.put(HexFormat.of().formatHex(hash), jar);
            }
        }
        return jars;
    }

    /** Returns the empty string for a component that has no file. */
    private static String sha256(JsonNode component) {
        for (JsonNode hash : component.path("hashes")) {
            if (hash.get("alg").asText().equals("SHA-256")) {
                return hash.get("content").asText();
            }
        }
        return "";
    }

    /** Returns the text of each entry whose name matches. */
    private static List<String> read(Path jar, String pattern) throws IOException {
        List<String> texts = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                if (entry.getName().matches(pattern)) {
                    String text = new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
                    texts.add(text.replace("\r\n", "\n").strip());
                }
            }
        }
        return texts;
    }

    private static void remove(JsonNode array, Predicate<JsonNode> isRemoved) {
        ((ArrayNode) array).removeIf(isRemoved);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            System.err.println("[ERROR] " + problem);
            System.exit(1);
        }
    }
}
