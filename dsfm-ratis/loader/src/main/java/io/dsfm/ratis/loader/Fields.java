package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.GenericDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the fields that a file's columns name, and tells the well-known types apart. */
final class Fields {
    private static final String WELL_KNOWN = "google.protobuf.";
    private static final Pattern SIGNED_NAME = Pattern.compile("(?i)(MINUS|PLUS|NEG|NEGATIVE|UTC|GMT|_M)_?\\d");

    private Fields() {}

    /** Finds a name as it is, or else the only one that differs just in case, spaces, hyphens and underscores. */
    static <T extends GenericDescriptor> @Nullable T find(List<T> all, String name) {
        for (T each : all) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        String bare = name.replaceAll("[_\\h\\v]|(?<=.)-(?=.)", "");
        List<T> similar = all.stream()
                .filter(each -> each.getName().replace("_", "").equalsIgnoreCase(bare))
                .toList();
        return similar.size() == 1 ? similar.get(0) : null;
    }

    /**
     * Finds an enum value in any case, and with a space, a hyphen or nothing for an underscore. Other signs have a meaning, as in
     * {@code A-} and {@code UTC-1}.
     */
    static @Nullable EnumValueDescriptor constant(EnumDescriptor type, String text) {
        EnumValueDescriptor found = find(type.getValues(), text);
        if (found == null || found.getName().equalsIgnoreCase(text)) {
            return found;
        }
        String name = found.getName();
        boolean hasSameWords = name.equalsIgnoreCase(text.replaceAll("\\h|-(?=\\pL)", "_"));
        return hasSameWords || name.replaceAll("(?<!\\d)_|_(?!\\d)", "").equalsIgnoreCase(text) ? found : null;
    }

    /** Finds an enum value whose words are divided differently, as in {@code e-mail} or {@code tier-1}, unless a hyphen may be a sign. */
    static @Nullable EnumValueDescriptor looseConstant(EnumDescriptor type, String text) {
        EnumValueDescriptor found = find(type.getValues(), text);
        if (found == null || !joinWords(found.getName()).equalsIgnoreCase(joinWords(text))) {
            return null;
        }
        boolean hasSignedValues = type.getValues().stream()
                .anyMatch(value -> SIGNED_NAME.matcher(value.getName()).find());
        return hasSignedValues && text.matches(".*-\\d.*") ? null : found;
    }

    /** Removes each single separator between words. Two numbers stay apart. */
    private static String joinWords(String name) {
        return name.replaceAll("(?<=\\p{Alnum})[-\\h](?=\\p{Alnum})", "_").replaceAll("(?<!\\d)_|_(?!\\d)", "");
    }

    /** Returns the fields from the request to a column such as {@code transfer.cents}. */
    static List<FieldDescriptor> path(Descriptor request, String column) {
        List<FieldDescriptor> path = new ArrayList<>();
        Descriptor type = request;
        for (String name : column.split("\\.", -1)) {
            FieldDescriptor field = type == null ? null : find(type.getFields(), name);
            if (field == null) {
                throw unknownColumn(column, type == null ? request : type);
            }
            path.add(field);
            type = field.getJavaType() == JavaType.MESSAGE && !field.isRepeated() ? field.getMessageType() : null;
        }
        return path;
    }

    static IllegalArgumentException unknownColumn(String name, Descriptor type) {
        var names = type.getFields().stream().map(FieldDescriptor::getName).toList();
        String advice = name.equals(CsvDump.KEY) || name.equals(CsvDump.OTHER_KEY)
                ? "--ignore key leaves out the key of a table dump"
                : "--ignore leaves a column out, and --columns names those of a file without a header";
        return new IllegalArgumentException(
                "unknown column '%.80s' in the first row, accepted: a header with the fields %s; %s"
                        .formatted(name, names, advice));
    }

    /** Returns the simple name of the field's message or enum if that is a well-known type, and otherwise "". */
    static String wellKnown(FieldDescriptor field) {
        String name = switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> "";
        };
        return name.startsWith(WELL_KNOWN) ? name.substring(WELL_KNOWN.length()) : "";
    }

    /** Returns the field inside a wrapper such as {@code Int64Value}, or else the field itself. */
    static FieldDescriptor unwrapped(FieldDescriptor field) {
        boolean isWrapper = field.getJavaType() == JavaType.MESSAGE
                && field.getMessageType().getFile().getName().equals("google/protobuf/wrappers.proto");
        return isWrapper ? field.getMessageType().findFieldByNumber(1) : field;
    }
}
