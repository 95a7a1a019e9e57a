package io.dsfm.service.schema;

import com.google.protobuf.Descriptors.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The tables, methods and types of all versions that a group has run. It remembers what a version has removed, because
 * rows and events still hold that data and old clients still send it.
 *
 * <p>Determinism: the bytes depend only on names, numbers and types, not on comments, options or the Protobuf version.
 *
 * <p>Threading: immutable once published. Only an {@link Evolution} modifies its private copy.
 */
public final class Catalog {

    private static final int FORMAT = 1;

    /** A table's key and row types, or a method's request and reply types. */
    public record Signature(String from, String to) {
        static Signature of(MethodDescriptor method) {
            return new Signature(
                    method.getInputType().getFullName(), method.getOutputType().getFullName());
        }
    }

    final SortedMap<String, Signature> tables = new TreeMap<>();
    final SortedMap<String, Signature> methods = new TreeMap<>();
    final SortedSet<String> timers = new TreeSet<>();
    /** The fields by number, for each message that a table, method or timer has used, or that may have been an event. */
    final SortedMap<String, SortedMap<Integer, FieldRecord>> messages = new TreeMap<>();
    /** The sorted names by number, for each enum that those messages have used. */
    final SortedMap<String, SortedMap<Integer, List<String>>> enums = new TreeMap<>();

    private Catalog() {}

    /** Returns the catalog of a group that has run only this build. */
    public static Catalog of(Schema schema) {
        Catalog catalog = new Catalog();
        List<String> problems = Evolution.apply(catalog, schema);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException("inconsistent schema: " + String.join("; ", problems));
        }
        return catalog;
    }

    /**
     * Returns the catalog after a switch to another version, which may be an earlier one.
     *
     * @throws IOException if that version would misread stored data or clients' messages; it names every problem
     */
    public Catalog evolve(Schema next) throws IOException {
        Catalog catalog = copy();
        List<String> problems = Evolution.apply(catalog, next);
        if (!problems.isEmpty()) {
            throw new IOException("incompatible schema: " + String.join("; ", problems));
        }
        return catalog;
    }

    /** Returns the key and row types of each table and index. */
    public SortedMap<String, Signature> tables() {
        return Collections.unmodifiableSortedMap(tables);
    }

    /** Returns, for each field number of a message, every name that it has had. */
    public List<List<String>> fieldNames(String message) {
        return messages.getOrDefault(message, Collections.emptySortedMap()).values().stream()
                .map(FieldRecord::names)
                .toList();
    }

    /** Forgets a table whose rows are gone. Its row type stays, because a handler may have emitted rows as events. */
    public Catalog withoutTable(String name) {
        Catalog catalog = copy();
        catalog.tables.remove(name);
        return catalog;
    }

    private Catalog copy() {
        return decode(encode());
    }

    public byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            writeSignatures(out, tables);
            writeSignatures(out, methods);
            writeNames(out, timers);
            writeTypes(out, messages, field -> {
                writeNames(out, field.names());
                out.writeUTF(field.type());
                out.writeUTF(field.typeName());
                out.writeUTF(field.cardinality());
                out.writeInt(field.oneof());
            });
            writeTypes(out, enums, names -> writeNames(out, names));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not a catalog. */
    public static Catalog decode(byte[] bytes) {
        Catalog catalog = new Catalog();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int format = in.readUnsignedByte();
            if (format != FORMAT) {
                throw new IOException("unknown format " + format + ", accepted: " + FORMAT);
            }
            readSignatures(in, catalog.tables);
            readSignatures(in, catalog.methods);
            catalog.timers.addAll(readNames(in));
            readTypes(
                    in,
                    catalog.messages,
                    () -> new FieldRecord(readNames(in), in.readUTF(), in.readUTF(), in.readUTF(), in.readInt()));
            readTypes(in, catalog.enums, () -> readNames(in));
            if (in.available() > 0) {
                throw new IOException("trailing bytes");
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("not the catalog of a service: " + e, e);
        }
        return catalog;
    }

    private interface MemberWriter<T> {
        void write(T member) throws IOException;
    }

    private interface MemberReader<T> {
        T read() throws IOException;
    }

    private static <T> void writeTypes(
            DataOutputStream out, Map<String, SortedMap<Integer, T>> types, MemberWriter<T> writer) throws IOException {
        writeNames(out, types.keySet());
        for (SortedMap<Integer, T> members : types.values()) {
            out.writeInt(members.size());
            for (Map.Entry<Integer, T> member : members.entrySet()) {
                out.writeInt(member.getKey());
                writer.write(member.getValue());
            }
        }
    }

    private static <T> void readTypes(
            DataInputStream in, Map<String, SortedMap<Integer, T>> types, MemberReader<T> reader) throws IOException {
        for (String name : readNames(in)) {
            SortedMap<Integer, T> members = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                members.put(in.readInt(), reader.read());
            }
            types.put(name, members);
        }
    }

    private static void writeSignatures(DataOutputStream out, Map<String, Signature> signatures) throws IOException {
        writeNames(out, signatures.keySet());
        for (Signature signature : signatures.values()) {
            out.writeUTF(signature.from());
            out.writeUTF(signature.to());
        }
    }

    private static void readSignatures(DataInputStream in, Map<String, Signature> signatures) throws IOException {
        for (String name : readNames(in)) {
            signatures.put(name, new Signature(in.readUTF(), in.readUTF()));
        }
    }

    private static void writeNames(DataOutputStream out, Collection<String> names) throws IOException {
        out.writeInt(names.size());
        for (String name : names) {
            out.writeUTF(name);
        }
    }

    private static List<String> readNames(DataInputStream in) throws IOException {
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        return names;
    }
}
