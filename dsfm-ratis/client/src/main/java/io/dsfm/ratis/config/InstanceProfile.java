package io.dsfm.ratis.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a node runs one instance.
 *
 * <p>Threading: immutable.
 *
 * @param variant the name of the variant
 * @param name a display name of a-z, 0-9, '.' and '-'; empty for none
 * @param settings application-defined settings for the variant's provider, in file order
 * @param process the host process of an out-of-process instance; null to run inside the node
 * @param jar the jar or class directory to load the variant from; null for the class path
 * @param role whether this is a full instance or a shadow
 */
public record InstanceProfile(
        String variant,
        String name,
        Map<String, String> settings,
        @Nullable ProcessOptions process,
        @Nullable Path jar,
        Role role) {

    /**
     * The role of an instance.
     *
     * <p>{@link #SHADOW} is an alias of the deprecated constant, so that programs compiled against that constant keep
     * working. Compare it with {@code ==}; it cannot be a {@code case} label or be passed to {@link #valueOf}.
     */
    public enum Role {
        /** Its outputs can be released as results. */
        FULL,
        /**
         * The same as {@link #SHADOW}.
         *
         * @deprecated use {@link #SHADOW}
         */
        @Deprecated
        CANDIDATE;

        /** Runs behind the log, typically as the next version. Its outputs are compared but never released. */
        public static final Role SHADOW = CANDIDATE;
    }

    /** Copies the map. */
    public InstanceProfile {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
    }

    /** Creates a full instance of a variant on the class path. */
    public InstanceProfile(
            String variant, String name, Map<String, String> settings, @Nullable ProcessOptions process) {
        this(variant, name, settings, process, null, Role.FULL);
    }

    /** Returns a full in-process instance without settings. */
    public static InstanceProfile of(String variant) {
        return new InstanceProfile(variant, "", Map.of(), null);
    }

    /** Returns a copy that runs out of process, or inside the node for null. */
    public InstanceProfile in(@Nullable ProcessOptions options) {
        return new InstanceProfile(variant, name, settings, options, jar, role);
    }

    /** Returns a copy with the given name. */
    public InstanceProfile named(String text) {
        return new InstanceProfile(variant, text, settings, process, jar, role);
    }

    /** Returns a copy that is loaded from the given jar or class directory. */
    public InstanceProfile from(Path classes) {
        return new InstanceProfile(variant, name, settings, process, classes, role);
    }

    /** Returns a copy that runs as a shadow. */
    public InstanceProfile asShadow() {
        return new InstanceProfile(variant, name, settings, process, jar, Role.SHADOW);
    }

    /** Whether this instance is a shadow. */
    public boolean isShadow() {
        return role == Role.SHADOW;
    }

    /**
     * Returns a copy that runs as a shadow.
     *
     * @deprecated use {@link #asShadow()}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // the annotation would add a dependency
    public InstanceProfile asCandidate() {
        return asShadow();
    }

    /**
     * Whether this instance is a shadow.
     *
     * @deprecated use {@link #isShadow()}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // the annotation would add a dependency
    public boolean isCandidate() {
        return isShadow();
    }

    /** Whether an external command runs this instance, rather than a JVM that DSFM starts. */
    public boolean hasProgram() {
        return process != null && !process.command().isEmpty();
    }

    /**
     * Returns a text that distinguishes this instance from others of its variant: its name if it has one, otherwise its
     * jar and process options. Empty for an unnamed in-process instance from the class path.
     */
    public String profile() {
        if (!name.isEmpty()) {
            return name;
        }
        List<String> parts = new ArrayList<>();
        if (jar != null) {
            parts.add(ProcessOptions.fileName(jar).replaceFirst("\\.jar$", ""));
        }
        if (process != null) {
            parts.add(process.profile());
        }
        return String.join(",", parts);
    }

    /** Returns the variant and the profile, such as {@code ladder} or {@code ladder@steady}. */
    public String label() {
        return profile().isEmpty() ? variant : variant + "@" + profile();
    }
}
