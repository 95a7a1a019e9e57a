package io.dsfm.service.schema;

import static io.dsfm.statemachine.SchemaChange.Impact.BREAKING;
import static io.dsfm.statemachine.SchemaChange.Impact.INCOMPATIBLE;
import static io.dsfm.statemachine.SchemaChange.Impact.NOTICE;
import static io.dsfm.statemachine.SchemaChange.Impact.UNUSED_STATE;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.dsfm.service.schema.Schema.TableType;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.SchemaChange.Impact;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares two builds as their clients and consumers see them. The {@link Catalog} protects the stored bytes; this
 * covers the names and the JSON around them.
 *
 * <p>Changing the meaning of something that both builds have is breaking. Removing something is how an API retires it,
 * and so is only reported.
 */
public final class Changes {

    private final Schema earlier;
    private final Schema later;
    private final Set<SchemaChange> changes = new LinkedHashSet<>();

    /** The earlier build's requests, replies and field types, which are probably not events themselves. */
    private final Set<Descriptor> parts = new HashSet<>();

    private Changes(Schema earlier, Schema later) {
        this.earlier = earlier;
        this.later = later;
    }

    /** Lists the changes from an encoded schema to another. There are none if the bytes are not a service's schema. */
    public static List<SchemaChange> between(byte[] earlier, Schema later) {
        Schema decoded;
        try {
            decoded = Schema.decode(earlier);
        } catch (IllegalArgumentException e) {
            return List.of();
        }
        return new Changes(decoded, later).find();
    }

    private List<SchemaChange> find() {
        Evolution.apply(Catalog.of(earlier), later).forEach(problem -> add(INCOMPATIBLE, problem));
        String service = earlier.service().getFullName();
        if (!service.equals(later.service().getFullName())) {
            add(
                    BREAKING,
                    "service " + service + " is now " + later.service().getFullName()
                            + ", so calls on the API port would not find it");
        }
        earlier.service().getMethods().forEach(this::method);
        List<Descriptor> messages = earlier.possibleEvents().stream()
                .filter(type -> !type.getFile().getName().startsWith("google/protobuf/"))
                .filter(type -> !type.getFullName().equals(IndexEntry.NAME))
                .toList();
        messages.stream()
                .flatMap(type -> type.getFields().stream())
                .map(FieldRecord::valueOf)
                .filter(field -> field.getJavaType() == JavaType.MESSAGE)
                .forEach(field -> parts.add(field.getMessageType()));
        messages.forEach(this::message);
        for (TableType table : earlier.tables()) {
            if (!later.hasTable(table.name()) && !table.row().getFullName().equals(IndexEntry.NAME)) {
                add(UNUSED_STATE, abandoned(table.name(), "any rows that it has"));
            }
        }
        return new ArrayList<>(changes);
    }

    /** Describes a table that a build does not declare, given a phrase for its rows. */
    public static String abandoned(String table, String rows) {
        return "table " + table + " is not declared, so no handler can read " + rows
                + "; the data is kept until a @Migration method drops the table";
    }

    private void method(MethodDescriptor was) {
        parts.add(was.getInputType());
        parts.add(was.getOutputType());
        MethodDescriptor now = later.method(was.getName());
        if (now == null) {
            String subject = "method " + was.getName();
            for (MethodDescriptor heir : later.service().getMethods()) {
                if (earlier.method(heir.getName()) == null
                        && Catalog.Signature.of(heir).equals(Catalog.Signature.of(was))) {
                    add(BREAKING, subject + " is renamed to " + heir.getName() + ", so its calls would fail");
                    return;
                }
            }
            add(NOTICE, subject + " is removed, so its calls will fail");
        } else if (Schema.isQuery(was) != Schema.isQuery(now)) {
            add(
                    BREAKING,
                    "method " + was.getName() + " is now a " + (Schema.isQuery(now) ? "query" : "command")
                            + ", which clients call differently and with another permission");
        }
    }

    private void message(Descriptor was) {
        Impact ofRename = parts.contains(was) && was.getContainingType() != null ? NOTICE : BREAKING;
        String name = earlier.eventName(was);
        Descriptor now = later.message(was.getFullName());
        if (now == null) {
            removed(was, ofRename);
            return;
        }
        if (!name.equals(later.eventName(now))) {
            add(
                    ofRename,
                    "events of " + was.getFullName() + " are exported with the type " + later.eventName(now)
                            + " instead of " + name + ", because of another message named " + was.getName());
        }
        was.getFields().forEach(field -> field(field, now));
    }

    /** A new message with the same fields is taken for the removed one under another name. */
    private void removed(Descriptor was, Impact ofRename) {
        String name = earlier.eventName(was);
        String effect = ", so subscribers that filter by it would miss events";
        for (Descriptor heir : later.messages()) {
            if (later.eventName(heir).equals(name)) {
                String change = " was " + was.getFullName() + ", and is now " + heir.getFullName();
                add(ofRename, "event type " + name + change + effect);
                return;
            }
        }
        String subject = "message " + was.getFullName();
        for (Descriptor heir : later.messages()) {
            if (earlier.message(heir.getFullName()) == null
                    && !was.getFields().isEmpty()
                    && heir.toProto().getFieldList().equals(was.toProto().getFieldList())) {
                add(ofRename, subject + " is renamed to " + heir.getName() + effect);
                return;
            }
        }
        add(NOTICE, subject + " is removed, so consumers will get no more such events");
    }

    private void field(FieldDescriptor was, Descriptor type) {
        String subject = "field " + was.getFullName();
        FieldDescriptor now = type.findFieldByNumber(was.getNumber());
        if (now == null) {
            add(NOTICE, subject + " is removed, so JSON output will lack it and JSON requests must omit it");
            return;
        }
        if (!was.getName().equals(now.getName())) {
            add(NOTICE, subject + " is renamed to " + now.getName() + ", which changes its name in JSON");
        } else if (!was.getJsonName().equals(now.getJsonName())) {
            add(
                    BREAKING,
                    "the JSON name of " + subject + " was " + was.getJsonName() + ", and is now " + now.getJsonName());
        }
        if (!FieldRecord.typeOf(was).equals(FieldRecord.typeOf(now)) || was.isRepeated() != now.isRepeated()) {
            return; // already reported as incompatible
        }
        if (!defaultOf(was).equals(defaultOf(now))) {
            add(
                    BREAKING,
                    "the default value of " + subject + " has changed, and with it every message without the field");
        }
        if (FieldRecord.valueOf(was).getJavaType() == JavaType.ENUM) {
            enumeration(
                    FieldRecord.valueOf(was).getEnumType(),
                    FieldRecord.valueOf(now).getEnumType());
        }
    }

    private static Object defaultOf(FieldDescriptor field) {
        if (field.getJavaType() == JavaType.MESSAGE) {
            return "";
        }
        return field.getDefaultValue() instanceof EnumValueDescriptor value
                ? value.getNumber()
                : field.getDefaultValue();
    }

    private void enumeration(EnumDescriptor was, EnumDescriptor now) {
        for (EnumValueDescriptor value : was.getValues()) {
            String subject = "value " + value.getName() + " of enum " + was.getFullName();
            EnumValueDescriptor printed = now.findValueByNumber(value.getNumber());
            if (printed == null) {
                add(NOTICE, subject + " is removed, so JSON requests must not use it");
                continue;
            }
            boolean isNameGone = now.findValueByName(value.getName()) == null;
            // Of several aliases, JSON output has the first.
            String printedBefore = was.findValueByNumber(value.getNumber()).getName();
            if (isNameGone || !printed.getName().equals(printedBefore)) {
                add(NOTICE, subject + " is now " + printed.getName() + " in JSON");
            }
        }
    }

    private void add(Impact impact, String description) {
        changes.add(new SchemaChange(impact, description));
    }
}
