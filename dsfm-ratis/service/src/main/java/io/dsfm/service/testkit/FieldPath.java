package io.dsfm.service.testkit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Where a value is in the request or the response of one method, or in an event. The elements of a repeated field share a
 * path. A root creates each of its paths once, so paths are compared by identity.
 */
final class FieldPath {

    private static final Pattern WORD_BOUNDARY = Pattern.compile("_|(?<=[a-z0-9])(?=[A-Z])");
    /** They are in the names of most messages, and say nothing about a value. */
    private static final Set<String> FILLERS = Set.of("", "request", "reply", "response");

    private static final int CONTAINED_NAME_FACTOR = 4;
    private static final int SHARED_WORD_FACTOR = 3;
    private static final int SHARED_WORDS_MAX = 2;
    /** Low, since a field always matches its own name. A method would otherwise keep repeating the ids that it has used up. */
    private static final int OWN_SIMILARITY = 4;

    private final String type;
    /** The words of the field's name. */
    private final Set<String> name;
    /** Also has those of its message, and of the enclosing field or the method: {@code Payment.id} is a payment id. */
    private final Set<String> qualifiedName;

    private final Map<FieldDescriptor, FieldPath> children = new HashMap<>();
    private final Set<FieldPath> aliases = new HashSet<>();

    private FieldPath(String type, Set<String> name, Set<String> qualifiedName) {
        this.type = type;
        this.name = name;
        this.qualifiedName = qualifiedName;
    }

    /** Returns a new root, for a message of the method or event with this name. */
    static FieldPath root(String name) {
        return new FieldPath("", words(name), words(name));
    }

    FieldPath child(FieldDescriptor field) {
        return children.computeIfAbsent(field, this::newChild);
    }

    private FieldPath newChild(FieldDescriptor field) {
        Set<String> qualified = words(field.getName());
        qualified.addAll(words(field.getContainingType().getName()));
        qualified.addAll(name);
        return new FieldPath(type(field), words(field.getName()), qualified);
    }

    /** Whether a value at the other path is valid at this one. */
    boolean hasTypeOf(FieldPath other) {
        return type.equals(other.type);
    }

    /** Notes that a value from this path was accepted in a field, whose name thus describes it too. */
    void addAlias(FieldPath field) {
        aliases.add(field);
    }

    /** How strongly the names suggest that the source's values belong in this field: from 1 (not at all) to 144. */
    int similarity(FieldPath source) {
        int best = nameSimilarity(source);
        for (FieldPath alias : source.aliases) {
            best = Math.max(best, nameSimilarity(alias));
        }
        return best;
    }

    private int nameSimilarity(FieldPath other) {
        if (other == this) {
            return OWN_SIMILARITY;
        }
        int similarity = 1;
        if (other.qualifiedName.containsAll(name)) {
            similarity *= CONTAINED_NAME_FACTOR;
        }
        if (qualifiedName.containsAll(other.name)) {
            similarity *= CONTAINED_NAME_FACTOR;
        }
        int shared = 0;
        for (String word : qualifiedName) {
            if (shared < SHARED_WORDS_MAX && other.qualifiedName.contains(word)) {
                shared++;
                similarity *= SHARED_WORD_FACTOR;
            }
        }
        return similarity;
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> "message " + field.getMessageType().getFullName();
            case ENUM -> "enum " + field.getEnumType().getFullName();
            default -> field.getJavaType().name();
        };
    }

    /** Drops a final s, so that an element of {@code ids} is an {@code id}. */
    private static Set<String> words(String name) {
        Set<String> words = new HashSet<>();
        for (String word : WORD_BOUNDARY.split(name, -1)) {
            String lower = word.toLowerCase(Locale.ROOT);
            words.add(lower.endsWith("s") ? lower.substring(0, lower.length() - 1) : lower);
        }
        words.removeAll(FILLERS);
        return words;
    }
}
