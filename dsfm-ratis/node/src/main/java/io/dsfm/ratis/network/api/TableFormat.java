package io.dsfm.ratis.network.api;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dsfm.ratis.proto.TableInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts keys and rows to and from JSON, given the types in a {@link TableInfo}. Threading: one thread. */
public interface TableFormat {
    /** The name under which pending timers are read. */
    String TIMERS = "$timers";

    /**
     * Encodes a key or a prefix. A tuple is a JSON array, and any other key is plain text.
     *
     * @throws IllegalArgumentException with the text and what is accepted
     */
    byte[] parseKey(String keyType, String text, boolean isPrefix);

    String key(String keyType, byte[] key);

    String row(String rowType, byte[] row);

    /** Returns each field's name and whether it is a number; nothing if the type's JSON is not an object of its fields. */
    Map<String, Boolean> columns(String rowType);

    /** Returns the {@link #columns} that hold a {@code google.protobuf.Value}, which may be any JSON value. */
    Set<String> freeFormColumns(String rowType);

    /** Returns the parts of a key, with tuples flattened: each a Long, Integer, String or ByteString. */
    List<Object> keyParts(String keyType, byte[] key);

    /** Returns the message type with this full name. */
    Descriptor type(String fullName);

    /** Returns, for each field number of a message, its names in all versions that the group has run. */
    List<List<String>> fieldNames(String fullName);

    /** Parses a row as a handler would, or throws {@link IllegalArgumentException}. */
    Message parse(String rowType, byte[] row);

    /** Returns the JSON of one field. */
    String field(Message row, FieldDescriptor field);

    /** Finds a table, or throws {@link IllegalArgumentException}. */
    static TableInfo find(List<TableInfo> tables, String name) {
        if (name.equals(TIMERS)) {
            return TableInfo.newBuilder()
                    .setName(name)
                    .setKeyType("(time,long)")
                    .setRowType("google.protobuf.Any")
                    .build();
        }
        List<String> names = tables.stream().map(TableInfo::getName).toList();
        if (!names.contains(name)) {
            throw new IllegalArgumentException("no such table: table=" + name + ", accepted: " + names);
        }
        return tables.get(names.indexOf(name));
    }
}
