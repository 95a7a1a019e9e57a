package io.dsfm.ratis.template;

import io.dsfm.ratis.template.PomText.Element;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The POM of a project. An update changes single values, and keeps all other bytes.
 *
 * <p>Threading: not thread-safe.
 */
final class PomFile implements BuildFile {

    static final String NAME = "pom.xml";

    private static final String VERSION_REFERENCE = "${dsfm.version}";
    private static final String LOCAL_URL = ".*\\$\\{(project\\.)?base(dir|Uri)}/?repository/?";

    private final PomText pom;
    private final String previous;

    PomFile(Path project) throws IOException, NotAProjectException {
        pom = new PomText(Files.readAllBytes(project.resolve(NAME)));
        previous = pom.value(pom.first("project/properties/dsfm\\.version")
                .orElseThrow(() -> new NotAProjectException("pom.xml has no property dsfm.version")));
        if (previous.contains("${")) {
            throw new NotAProjectException("dsfm.version in pom.xml is " + previous, "the version itself");
        }
    }

    @Override
    public BuildTool tool() {
        return BuildTool.MAVEN;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        return previous;
    }

    @Override
    public boolean dependsOn(String artifact) {
        return ownDependencies().stream()
                .anyMatch(one -> pom.value(one, "artifactId").equals(artifact));
    }

    @Override
    public void update(String version, boolean isService, Set<String> provided, Notes notes) throws IOException {
        Properties versions = SampleFolder.versions();
        setVersion(version, provided, notes);
        if (isService) {
            raiseProtobuf(versions.getProperty("protobuf"), notes);
        }
        addTestOptions(versions.getProperty("jvm-opens"), notes);
        addRepository(notes);
    }

    @Override
    public byte[] bytes() {
        return pom.bytes();
    }

    private List<Element> ownDependencies() {
        return pom.all(".*/dependencies/dependency").stream()
                .filter(dependency -> pom.value(dependency, "groupId").equals("io.dsfm"))
                .toList();
    }

    @Override
    public boolean stillUses(String version) {
        return ownDependencies().stream()
                .map(dependency -> pom.value(dependency, "version"))
                .filter(value -> value.matches("\\$\\{.+}") && !value.equals(VERSION_REFERENCE))
                .map(reference -> reference.substring("${".length(), reference.length() - 1))
                .flatMap(name -> pom.all(".*/properties/" + Pattern.quote(name)).stream())
                .anyMatch(property -> pom.value(property).equals(version));
    }

    @Override
    public String jarName() {
        return pom.all("project/build/finalName").stream()
                .map(pom::value)
                .filter(PomFile::isPlainName)
                .findFirst()
                .or(() -> pom.first("project/artifactId").map(pom::value).filter(PomFile::isPlainName))
                .orElse("application");
    }

    private static boolean isPlainName(String name) {
        return name.matches("[\\w.-]+");
    }

    private void setVersion(String version, Set<String> provided, Notes notes) {
        for (Element property : pom.all(".*/properties/dsfm\\.version")) { // a profile may repeat it
            if (!previous.equals(version) && pom.value(property).equals(previous)) {
                set(property, "dsfm.version", version, notes);
            }
        }
        for (Element dependency : ownDependencies()) {
            String artifact = pom.value(dependency, "artifactId");
            Optional<Element> own = pom.child(dependency, "version");
            String value = own.map(pom::value).orElse(VERSION_REFERENCE);
            if (!value.equals(VERSION_REFERENCE) && !value.equals(version)) {
                if (own.isPresent() && value.equals(previous)) {
                    set(own.get(), "the version of " + artifact, VERSION_REFERENCE, notes);
                } else {
                    notes.warnings()
                            .add("pom.xml keeps " + artifact + " at " + value + "; change that to "
                                    + VERSION_REFERENCE);
                }
            }
            if (!provided.contains(artifact)) {
                notes.warnings()
                        .add("repository/ does not provide " + artifact + "; Maven must find " + version
                                + " of it in another repository, see docs/reference/public-api.md");
            }
        }
    }

    /** The library's generated code refuses to run on an older Protobuf. A newer one is the user's choice. */
    private void raiseProtobuf(String required, Notes notes) {
        List<Element> properties = pom.all(".*/properties/protobuf\\.version").stream()
                .filter(element -> BuildFile.numbers(pom.value(element)).length > 0)
                .toList();
        if (properties.isEmpty()) {
            notes.warnings()
                    .add("pom.xml has no plain protobuf.version; make sure that protobuf-java is " + required
                            + " or newer");
        }
        for (Element property : properties) {
            if (BuildFile.isOlder(pom.value(property), required)) {
                set(property, "protobuf.version", required, notes);
            }
        }
    }

    private void set(Element element, String name, String value, Notes notes) {
        notes.changes().add("pom.xml: changed " + name + " from " + pom.value(element) + " to " + value);
        pom.setValue(element, value);
    }

    /** Projects of 1.0 ran their tests without the options that Agrona needs. A user's own options, or a parent's, stay. */
    private void addTestOptions(String options, Notes notes) {
        boolean hasSurefire = pom.all("project/build/plugins/plugin").stream()
                .anyMatch(plugin -> pom.value(plugin, "artifactId").equals("maven-surefire-plugin"));
        boolean mayHaveOwn = pom.first(".*/argLine|project/parent").isPresent();
        if (hasSurefire && !mayHaveOwn) {
            pom.append(pom.first("project/properties").orElseThrow(), "        <argLine>" + options + "</argLine>");
            notes.changes().add("pom.xml: added argLine, so that tests run with the same --add-opens as nodes");
        }
    }

    /** The first projects had no repository of their own. */
    private void addRepository(Notes notes) throws IOException {
        List<Element> repositories = pom.all(".*/repositories/repository");
        if (repositories.stream().anyMatch(one -> pom.value(one, "url").matches(LOCAL_URL))) {
            return;
        }
        if (repositories.stream().anyMatch(one -> pom.value(one, "id").equals("dsfm-api"))) {
            notes.warnings()
                    .add("the repository dsfm-api in pom.xml has another URL; copy the contents of repository/ there");
            return;
        }
        String template = OwnArtifacts.text("common/pom.xml");
        Optional<Element> list = pom.first("project/repositories");
        if (list.isPresent()) {
            pom.append(list.get(), linesOf(template, "repository"));
        } else {
            pom.append(pom.first("project").orElseThrow(), "\n" + linesOf(template, "repositories"));
        }
        notes.changes().add("pom.xml: added the repository dsfm-api");
    }

    private static String linesOf(String template, String element) {
        int start = template.lastIndexOf('\n', template.indexOf("<" + element + ">")) + 1;
        return template.substring(start, template.indexOf('\n', template.indexOf("</" + element + ">")));
    }
}
