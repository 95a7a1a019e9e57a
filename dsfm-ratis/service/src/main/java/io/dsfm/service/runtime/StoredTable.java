package io.dsfm.service.runtime;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Prefix;
import io.dsfm.service.Rejection;
import io.dsfm.service.Row;
import io.dsfm.service.Scan;
import io.dsfm.service.Table;
import io.dsfm.service.schema.Schema.TableType;
import io.dsfm.service.wire.Canonical;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A typed table on top of {@link Rows}. */
final class StoredTable<K, V extends Message> implements Table<K, V> {

    /** Excludes '$', with which the names of {@link SystemTables} start. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

    private final Rows rows;
    private final Access access;
    private final TableSlot slot;
    final Keys<K> keys;
    private final V prototype;
    private final TableType type;
    private final List<StoredIndex<?, K, V>> indexes = new ArrayList<>();

    /** Set for a table that the constructor declares. */
    @Nullable
    Indexes declarer;

    StoredTable(Rows rows, Access access, String name, Keys<K> keys, V prototype) {
        requireValidName(name);
        this.rows = rows;
        this.access = access;
        this.slot = rows.table(name);
        this.keys = Objects.requireNonNull(keys, "keys");
        this.prototype = Objects.requireNonNull(prototype, "prototype");
        this.type = new TableType(name, keys.name(), prototype.getDescriptorForType());
    }

    static void requireValidName(String name) {
        if (!NAME.matcher(Objects.requireNonNull(name, "name")).matches()) {
            throw new IllegalArgumentException("invalid table name: name='" + name
                    + "', accepted: 1 to 64 ASCII letters, digits, '_', '-' and '.'");
        }
    }

    TableType type() {
        return type;
    }

    TableSlot slot() {
        return slot;
    }

    @Override
    public @Nullable V get(K key) {
        byte[] value = read(key);
        return value == null ? null : parse(value);
    }

    @Override
    public boolean contains(K key) {
        return read(key) != null;
    }

    @Override
    public void put(K key, V value) {
        access.requireWrite(slot.name());
        rows.poll();
        if (Objects.requireNonNull(value, "the row is null").getDescriptorForType() != type.row()) {
            throw new IllegalArgumentException("wrong row type: table=" + slot.name() + ", type="
                    + value.getDescriptorForType().getFullName() + ", accepted: "
                    + type.row().getFullName());
        }
        byte[] keyBytes = keys.encode(key);
        requireSize("key", keyBytes, KEY_BYTES_MAX);
        byte[] valueBytes = Canonical.encode(value);
        requireSize("row", valueBytes, ROW_BYTES_MAX);
        write(keyBytes, valueBytes);
    }

    @Override
    public boolean delete(K key) {
        access.requireWrite(slot.name());
        rows.poll();
        byte[] keyBytes = keys.encode(key);
        return keyBytes.length <= KEY_BYTES_MAX && write(keyBytes, null) != null;
    }

    @Override
    public <I> Index<I, K, V> index(String name, Keys<I> indexKeys, Function<V, @Nullable I> function) {
        if (declarer == null || !access.isIn(Access.Phase.CONSTRUCTOR)) {
            throw new IllegalStateException("an index must be declared in the service's constructor: index=" + name);
        }
        StoredIndex<I, K, V> index = declarer.declare(this, name, indexKeys, Objects.requireNonNull(function));
        indexes.add(index);
        return index;
    }

    /** As {@link Rows#put}. If an index function throws, nothing is written, since the handler may catch the exception. */
    byte @Nullable [] write(byte[] key, byte @Nullable [] value) {
        if (indexes.isEmpty()) {
            return rows.put(slot, key, value);
        }
        byte[][] entries = new byte[indexes.size()][];
        Arrays.setAll(entries, i -> value == null ? null : indexes.get(i).entry(key, value));
        byte[] before = rows.put(slot, key, value);
        for (int i = 0; i < entries.length; i++) {
            indexes.get(i).stored().onWrite(key, indexes.get(i).oldEntry(key, before), entries[i]);
        }
        return before;
    }

    @Override
    public long size() {
        access.requireRead(slot.name());
        rows.poll();
        return slot.rowCount();
    }

    @Override
    public Scan<K, V> scan() {
        return range(Rows.FIRST_KEY, null);
    }

    @Override
    public Scan<K, V> scan(K from, K end) {
        return range(keys.encode(from), keys.encode(end));
    }

    @Override
    public Scan<K, V> scan(Prefix<K> prefix) {
        byte[] from = keys.encodePrefix(prefix);
        return range(from, endOfPrefix(from));
    }

    @Override
    public Scan<K, V> scanFrom(K from) {
        return range(keys.encode(from), null);
    }

    @Override
    public String toString() {
        return "Table[" + slot.name() + "]";
    }

    /** Checks that the table may be read, and returns the number of the current call. */
    long requireRead() {
        access.requireRead(slot.name());
        rows.poll();
        return access.call();
    }

    List<byte[]> batch(byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
        boolean isEmpty = end != null && Arrays.compareUnsigned(from, end) >= 0;
        return isEmpty ? List.of() : rows.scan(slot, from, end, isDescending, rowsMax);
    }

    Row<K, V> row(byte[] key, byte[] value) {
        rows.onRow();
        return new Row<>(keys.decode(key), parse(value));
    }

    private Scan<K, V> range(byte[] from, byte @Nullable [] end) {
        access.requireRead(slot.name());
        return new RangeScan<>(this, this::row, from, end, false, Long.MAX_VALUE);
    }

    byte @Nullable [] read(K key) {
        access.requireRead(slot.name());
        byte[] keyBytes = keys.encode(key);
        return keyBytes.length > KEY_BYTES_MAX ? null : rows.get(slot, keyBytes);
    }

    V parse(byte[] value) {
        try {
            return Canonical.parseStored(prototype, value);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(
                    "a stored row is not a valid " + type.row().getFullName() + ": table=" + slot.name(), e);
        }
    }

    void requireSize(String what, byte[] bytes, int bytesMax) {
        if (bytes.length > bytesMax) {
            throw new Rejection(
                    Code.RESOURCE_EXHAUSTED,
                    what + " too large: table=" + slot.name() + ", bytes=" + bytes.length + ", accepted: up to "
                            + bytesMax);
        }
    }

    /** Returns the lowest key above all that start with the prefix, or null if there is none. */
    static byte @Nullable [] endOfPrefix(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(prefix, last + 1);
                end[last]++;
                return end;
            }
        }
        return null;
    }
}
