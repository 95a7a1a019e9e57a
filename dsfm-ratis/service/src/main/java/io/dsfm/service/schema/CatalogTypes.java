package io.dsfm.service.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.dsfm.service.wire.ProtoFiles;
import io.dsfm.service.wire.ProtoFiles.WellKnown;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Rebuilds message types from a catalog, to print rows whose {@link Schema} is not at hand. They have the fields of all
 * versions. Packages become enclosing messages, so that one file holds every type under its full name.
 */
public final class CatalogTypes {
    private final Map<String, DescriptorProto.Builder> scopes = new HashMap<>(Map.of("", DescriptorProto.newBuilder()));
    private final Set<String> names = new HashSet<>();

    private CatalogTypes() {}

    /** Returns the catalog's messages and the well-known ones, by full name. */
    public static Map<String, Descriptor> of(Catalog catalog) {
        CatalogTypes types = new CatalogTypes();
        catalog.enums.forEach(types::addEnum);
        catalog.messages.forEach((name, fields) -> {
            types.scope(name);
            fields.forEach((number, field) -> types.addField(name, number, field));
        });
        var file = FileDescriptorProto.newBuilder()
                .setName("catalog")
                .setSyntax("proto3")
                .addAllMessageType(types.scope("").getNestedTypeList())
                .addAllEnumType(types.scope("").getEnumTypeList());
        WellKnown.FILES.forEach(known -> file.addDependency(known.getName()));
        try {
            FileDescriptor[] imports = WellKnown.FILES.toArray(FileDescriptor[]::new);
            return ProtoFiles.messages(List.of(FileDescriptor.buildFrom(file.build(), imports, true)));
        } catch (DescriptorValidationException e) {
            throw new IllegalArgumentException("cannot rebuild the row types from the catalog: " + e.getMessage(), e);
        }
    }

    private DescriptorProto.Builder scope(String name) {
        if (!scopes.containsKey(name)) {
            // The imports already declare this name as a package.
            scopes.put(
                    name,
                    scope(parent(name))
                            .addNestedTypeBuilder()
                            .setName(name.equals("google") ? "google_" : simple(name)));
        }
        return scopes.get(name);
    }

    private void addEnum(String name, Map<Integer, List<String>> values) {
        var type = scope(parent(name)).addEnumTypeBuilder().setName(simple(name));
        // The first value is the default, so 0 must precede negative numbers.
        values.keySet().stream()
                .sorted(Integer::compareUnsigned)
                .forEach(number ->
                        type.addValueBuilder().setNumber(number).setName(unique(parent(name), values.get(number))));
    }

    private void addField(String owner, int number, FieldRecord record) {
        DescriptorProto.Builder message = scope(owner);
        var field = message.addFieldBuilder().setNumber(number).setName(unique(owner, record.names()));
        String type = record.type();
        if (type.startsWith("map<")) {
            String[] parts = type.split("<|, |>", -1);
            String entry = owner + ".Map_" + number;
            scope(entry).getOptionsBuilder().setMapEntry(true);
            setType(scope(entry).addFieldBuilder().setName("key").setNumber(1), parts[1], "");
            setType(scope(entry).addFieldBuilder().setName("value").setNumber(2), parts[2], record.typeName());
            setType(field, entry, entry);
        } else {
            setType(field, type, record.typeName());
        }
        if (record.cardinality().equals("repeated")) {
            field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        } else if (!record.cardinality().equals("singular")) { // a oneof of its own gives it presence
            field.setOneofIndex(message.getOneofDeclCount());
            message.addOneofDeclBuilder().setName("_oneof_" + number);
        }
    }

    private static void setType(FieldDescriptorProto.Builder field, String type, String typeName) {
        String kind = type.equals(typeName) ? "message" : type.split(" ", -1)[0];
        field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + kind.toUpperCase(Locale.ROOT)));
        if (!typeName.isEmpty()) {
            field.setTypeName("." + nameOf(typeName));
        }
    }

    /** Returns the name under which {@link #of} has a type. It differs for those such as {@code google.type.Money}. */
    public static String nameOf(String type) {
        return type.replaceFirst("^google\\.(?!protobuf\\.)", "google_.");
    }

    /** Two versions may have used one name for different numbers. */
    private String unique(String scope, List<String> candidates) {
        String name = candidates.get(0);
        return names.add(scope + "." + name) ? name : unique(scope, List.of(name + "_"));
    }

    private static String parent(String name) {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    private static String simple(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }
}
