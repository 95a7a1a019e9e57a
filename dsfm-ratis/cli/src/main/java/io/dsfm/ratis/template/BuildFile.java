package io.dsfm.ratis.template;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** The file in which a project's build has DSFM's version, while {@link ProjectUpdate} edits it in memory. */
interface BuildFile {

    /** Collects what an update tells its user. */
    record Notes(List<String> changes, List<String> warnings) {}

    BuildTool tool();

    /** Returns the path of the file, relative to the project. */
    String name();

    /** Returns DSFM's version before the update. */
    String version();

    /** Whether the build depends on this artifact of DSFM. */
    boolean dependsOn(String artifact);

    /** Returns the name of the project's jar, without the extension. */
    String jarName();

    /**
     * Sets DSFM's version, and whatever else that version needs.
     *
     * @param provided the artifact ids that the project's repository has at that version
     */
    void update(String version, boolean isService, Set<String> provided, Notes notes) throws IOException;

    /** Whether a dependency still has a version, in a way that {@link #update} could not change. */
    boolean stillUses(String version);

    byte[] bytes();

    /** Returns the numbers with which a version starts. */
    static int[] numbers(String version) {
        return Arrays.stream(version.split("[.-]", -1))
                .takeWhile(part -> part.matches("\\d{1,9}"))
                .limit(3) // a checksum may follow
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    static boolean isOlder(String version, String other) {
        return Arrays.compare(numbers(version), numbers(other)) < 0;
    }
}
