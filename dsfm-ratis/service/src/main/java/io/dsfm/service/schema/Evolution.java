package io.dsfm.service.schema;

import static io.dsfm.service.schema.FieldRecord.NO_ONEOF;
import static io.dsfm.service.schema.FieldRecord.REQUIRED;

import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.dsfm.service.schema.Catalog.Signature;
import io.dsfm.service.schema.Schema.TableType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Adds one version to a catalog, and finds what contradicts the earlier ones.
 *
 * <p>A new name for a number looks the same as a reused number, and a new number for a name looks the same as a typo
 * that loses the stored values. The version declares either change as deliberate by reserving the old name or number. A
 * pair of name and number that the catalog already has is always accepted, which allows going back.
 */
final class Evolution {

    private static final String NEW_FIELD = " (add a field with a new number instead)";

    private final Catalog catalog;
    private final List<String> problems = new ArrayList<>();
    private final Set<String> visited = new HashSet<>();

    private Evolution(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Modifies the catalog, and returns the problems. If there are any, the catalog must be discarded. */
    static List<String> apply(Catalog catalog, Schema next) {
        Evolution evolution = new Evolution(catalog);
        next.tables().forEach(evolution::table);
        next.service().getMethods().forEach(evolution::method);
        for (Descriptor timer : next.timers()) {
            catalog.timers.add(timer.getFullName());
            evolution.message(timer);
        }
        // Only running a handler shows what it emits, and consumers read old events with their newest schema.
        next.possibleEvents().forEach(evolution::message);
        return evolution.problems;
    }

    private void table(TableType table) {
        Signature now = new Signature(table.keyType(), table.row().getFullName());
        Signature old = catalog.tables.computeIfAbsent(table.name(), name -> now);
        String advice = old.to().equals(IndexEntry.NAME) || now.to().equals(IndexEntry.NAME)
                ? " (an index keeps its name and key type, and shares its name with no table; choose a new name)"
                : " (declare a table with a new name, and copy the rows in a @Migration method)";
        same("the key type of table " + table.name(), old.from(), now.from(), advice);
        same("the row type of table " + table.name(), old.to(), now.to(), advice);
        message(table.row());
    }

    private void method(MethodDescriptor method) {
        Signature now = Signature.of(method);
        Signature old = catalog.methods.computeIfAbsent(method.getName(), name -> now);
        String advice = " (add a method with a new name instead)";
        same("the request type of method " + method.getName(), old.from(), now.from(), advice);
        same("the reply type of method " + method.getName(), old.to(), now.to(), advice);
        message(method.getInputType());
        message(method.getOutputType());
    }

    private void message(Descriptor type) {
        if (!isFirstVisit(type)) {
            return;
        }
        SortedMap<Integer, FieldRecord> known = catalog.messages.get(type.getFullName());
        SortedMap<Integer, FieldRecord> old = known == null ? new TreeMap<>() : known;
        SortedMap<Integer, FieldRecord> all = new TreeMap<>(old);
        for (FieldDescriptor field : type.getFields()) {
            FieldRecord was = old.get(field.getNumber());
            FieldRecord now = FieldRecord.of(field, oneof(field, old));
            if (was != null) {
                compare(field, was, now, old);
            } else if (known != null && field.isRequired()) {
                problems.add("field " + field.getFullName() + " is new and required (make it optional)");
            }
            if (was == null || !was.names().contains(field.getName())) {
                old.forEach((number, other) -> {
                    if (other.names().contains(field.getName()) && !type.isReservedNumber(number)) {
                        problems.add(renumbered("field " + field.getFullName(), number, field.getNumber()));
                    }
                });
            }
            all.put(field.getNumber(), was == null ? now : was.withName(field.getName()));
        }
        old.forEach((number, was) -> {
            if (was.cardinality().equals(REQUIRED) && type.findFieldByNumber(number) == null) {
                problems.add(
                        "required field " + type.getFullName() + "." + join(was.names()) + " is missing (keep it)");
            }
        });
        catalog.messages.put(type.getFullName(), all);
        for (FieldDescriptor field : type.getFields()) {
            FieldDescriptor value = FieldRecord.valueOf(field);
            if (value.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                message(value.getMessageType());
            } else if (value.getJavaType() == FieldDescriptor.JavaType.ENUM) {
                enumeration(value.getEnumType());
            }
        }
    }

    private void compare(FieldDescriptor field, FieldRecord was, FieldRecord now, Map<Integer, FieldRecord> old) {
        Descriptor type = field.getContainingType();
        String subject = "field " + field.getFullName() + " = " + field.getNumber();
        String reused = "field number " + field.getNumber() + " of " + type.getFullName() + " is reused: it was '"
                + was.type() + " " + join(was.names()) + "', and is now '" + now.type() + " " + field.getName() + "'";
        if (!was.type().equals(now.type())) {
            problems.add(reused + NEW_FIELD);
        } else if (!was.names().contains(field.getName())
                && !was.names().stream().allMatch(type::isReservedName)) {
            problems.add(reused + renameAdvice(was.names()));
        } else if ((was.oneof() == NO_ONEOF) != (now.oneof() == NO_ONEOF)) {
            problems.add(
                    subject + " has moved " + (was.oneof() == NO_ONEOF ? "into" : "out of") + " a oneof" + NEW_FIELD);
        } else if (was.oneof() != now.oneof() || isSplitOff(field, was, old)) {
            problems.add(subject + " has moved to another oneof" + NEW_FIELD);
        } else {
            same("the cardinality of " + subject, was.cardinality(), now.cardinality(), NEW_FIELD);
        }
    }

    /** Identifies the field's oneof by a member that the catalog knows, or else by its lowest number. */
    private static int oneof(FieldDescriptor field, Map<Integer, FieldRecord> old) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof == null) {
            return NO_ONEOF;
        }
        List<Integer> numbers = oneof.getFields().stream()
                .map(FieldDescriptor::getNumber)
                .sorted()
                .toList();
        return numbers.stream()
                .map(old::get)
                .filter(Objects::nonNull)
                .map(FieldRecord::oneof)
                .filter(id -> id != NO_ONEOF)
                .findFirst()
                .orElse(numbers.get(0));
    }

    /** Whether the field's former oneof continues as another one, without the field. */
    private static boolean isSplitOff(FieldDescriptor field, FieldRecord was, Map<Integer, FieldRecord> old) {
        return was.oneof() != NO_ONEOF
                && field.getContainingType().getFields().stream()
                        .filter(other -> oneof(other, old) == was.oneof())
                        .min(Comparator.comparingInt(FieldDescriptor::getNumber))
                        .filter(first -> !Objects.equals(first.getContainingOneof(), field.getContainingOneof()))
                        .isPresent();
    }

    private void enumeration(EnumDescriptor type) {
        if (!isFirstVisit(type)) {
            return;
        }
        EnumDescriptorProto proto = type.toProto();
        SortedMap<Integer, List<String>> old = catalog.enums.getOrDefault(type.getFullName(), new TreeMap<>());
        Map<Integer, List<String>> now = new HashMap<>();
        for (EnumValueDescriptor value : type.getValues()) {
            now.merge(value.getNumber(), List.of(value.getName()), FieldRecord::union);
            if (old.getOrDefault(value.getNumber(), List.of()).contains(value.getName())) {
                continue;
            }
            old.forEach((number, names) -> {
                if (names.contains(value.getName())
                        && proto.getReservedRangeList().stream()
                                .noneMatch(range -> range.getStart() <= number && number <= range.getEnd())) {
                    problems.add(renumbered(
                            "value " + value.getName() + " of enum " + type.getFullName(), number, value.getNumber()));
                }
            });
        }
        old.forEach((number, was) -> {
            List<String> names = now.get(number);
            if (names != null
                    && Collections.disjoint(was, names)
                    && !proto.getReservedNameList().containsAll(was)) {
                problems.add("number " + number + " of enum " + type.getFullName() + " is reused: it was " + join(was)
                        + ", and is now " + join(names) + renameAdvice(was));
            }
        });
        now.forEach((number, names) -> old.merge(number, names, FieldRecord::union));
        catalog.enums.put(type.getFullName(), old);
    }

    /** Protobuf's own types are left out, since their fields depend on the library's version. */
    private boolean isFirstVisit(GenericDescriptor type) {
        return !type.getFile().getName().startsWith("google/protobuf/") && visited.add(type.getFullName());
    }

    private void same(String subject, String old, String now, String advice) {
        if (!old.equals(now)) {
            problems.add(subject + " was " + old + ", and is now " + now + advice);
        }
    }

    private static String renameAdvice(List<String> oldNames) {
        return " (use a new number, or declare a rename with 'reserved \"" + String.join("\", \"", oldNames) + "\";')";
    }

    private static String renumbered(String subject, int old, int now) {
        return subject + " had number " + old + ", and now has " + now + " (restore the number, or give up the stored"
                + " values with 'reserved " + old + ";')";
    }

    private static String join(List<String> names) {
        return String.join("/", names);
    }
}
