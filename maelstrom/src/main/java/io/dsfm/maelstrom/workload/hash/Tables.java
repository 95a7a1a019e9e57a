package io.dsfm.maelstrom.workload.hash;

import io.dsfm.maelstrom.workload.store.Key;
import io.dsfm.maelstrom.workload.store.SnapshotWriter;
import io.dsfm.maelstrom.workload.store.StateDigest;
import io.dsfm.maelstrom.workload.store.StoreApplication;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The registers, lists and numbers, with the running sum of their hashes for the digest.
 *
 * <p>Threading: the instance's thread.
 */
final class Tables {

    private final Map<Key, byte[]> registers = new HashMap<>();
    private final Map<Key, GrowingList> lists = new HashMap<>();
    private final Map<Key, Long> numbers = new HashMap<>();
    private final UndoLog undo;
    private long sum;

    private static final class GrowingList {
        private final List<byte[]> items = new ArrayList<>();
        private long chain = StateDigest.EMPTY_CHAIN;
        private long bytes;
    }

    Tables(UndoLog undo) {
        this.undo = undo;
    }

    byte @Nullable [] register(Key key) {
        return registers.get(key);
    }

    /** The size of a register's value, or 0 if it is absent. */
    long registerBytes(Key key) {
        byte @Nullable [] held = registers.get(key);
        return held == null ? 0 : held.length;
    }

    void setRegister(Key key, byte[] value) {
        byte @Nullable [] before = registers.get(key);
        replaceRegister(key, value);
        undo.onChange(() -> replaceRegister(key, before));
    }

    private void replaceRegister(Key key, byte @Nullable [] value) {
        byte @Nullable [] before = value == null ? registers.remove(key) : registers.put(key, value);
        sum -= before == null ? 0 : StateDigest.ofRegister(key, before);
        sum += value == null ? 0 : StateDigest.ofRegister(key, value);
    }

    @Nullable
    Long number(Key key) {
        return numbers.get(key);
    }

    void setNumber(Key key, long number) {
        Long before = numbers.get(key);
        replaceNumber(key, number);
        undo.onChange(() -> replaceNumber(key, before));
    }

    private void replaceNumber(Key key, @Nullable Long number) {
        Long before = number == null ? numbers.remove(key) : numbers.put(key, number);
        sum -= before == null ? 0 : StateDigest.ofNumber(key, before);
        sum += number == null ? 0 : StateDigest.ofNumber(key, number);
    }

    /** Appends an item and returns its index. */
    int append(Key key, byte[] item) {
        GrowingList list = lists.computeIfAbsent(key, unknown -> new GrowingList());
        long chainBefore = list.chain;
        long sumBefore = sum;
        sum -= list.items.isEmpty() ? 0 : StateDigest.ofList(key, list.chain);
        list.chain = StateDigest.chain(list.chain, item);
        list.items.add(item);
        list.bytes += StoreApplication.itemBytes(item);
        sum += StateDigest.ofList(key, list.chain);
        undo.onChange(() -> {
            list.items.remove(list.items.size() - 1);
            list.bytes -= StoreApplication.itemBytes(item);
            list.chain = chainBefore;
            sum = sumBefore;
            if (list.items.isEmpty()) {
                lists.remove(key);
            }
        });
        return list.items.size() - 1;
    }

    /** A live view of a list's items, which the caller must not retain. */
    List<byte[]> items(Key key) {
        GrowingList list = lists.get(key);
        return list == null ? List.of() : list.items;
    }

    /** The size of a list, counting 4 extra bytes per item. */
    long listBytes(Key key) {
        GrowingList list = lists.get(key);
        return list == null ? 0 : list.bytes;
    }

    List<Key> registerKeys() {
        return List.copyOf(new TreeSet<>(registers.keySet()));
    }

    void writeTo(SnapshotWriter writer) throws IOException {
        writer.count(registers.size());
        for (Key key : registerKeys()) {
            writer.register(key, registers.get(key));
        }
        writer.count(lists.size());
        for (Key key : new TreeSet<>(lists.keySet())) {
            writer.list(key, items(key));
        }
        writer.count(numbers.size());
        for (Key key : new TreeSet<>(numbers.keySet())) {
            writer.number(key, numbers.get(key));
        }
    }

    long digest() {
        return StateDigest.of(sum, (long) registers.size() + lists.size() + numbers.size());
    }

    void clear() {
        registers.clear();
        lists.clear();
        numbers.clear();
        sum = 0;
    }
}
