package io.dsfm.service.wire;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * What the encoding of a message type depends on. A layout refers to no descriptor or generated class, so caching it
 * keeps no application's class loader alive.
 *
 * <p>Threading: immutable once {@code of} has returned it.
 */
final class Layout {

    /** The content of an unknown group. */
    static final Layout UNKNOWN = new Layout(0, false, null);

    private static final String ANY = "google.protobuf.Any";

    private static final Map<Descriptor, Layout> BY_DESCRIPTOR = new WeakHashMap<>();

    /** A lock-free shortcut. The references are weak, because a message class may outlive this library's loader. */
    private static final ClassValue<AtomicReference<WeakReference<Layout>>> BY_CLASS = new ClassValue<>() {
        @Override
        protected AtomicReference<WeakReference<Layout>> computeValue(Class<?> type) {
            return new AtomicReference<>(new WeakReference<>(null));
        }
    };

    /** In ascending order of their numbers. */
    final WireField[] fields;

    final boolean isMapEntry;
    /** For {@code google.protobuf.Any}, the types whose contents are known, by full name. */
    final @Nullable Map<String, Layout> anyTypes;

    private final int[] numbers;
    private int requiredCount;

    private Layout(int fieldCount, boolean isMapEntry, @Nullable Map<String, Layout> anyTypes) {
        this.fields = new WireField[fieldCount];
        this.numbers = new int[fieldCount];
        this.isMapEntry = isMapEntry;
        this.anyTypes = anyTypes;
    }

    static Layout of(Message message) {
        if (message instanceof DynamicMessage) {
            return of(message.getDescriptorForType());
        }
        AtomicReference<WeakReference<Layout>> shortcut = BY_CLASS.get(message.getClass());
        Layout layout = shortcut.get().get();
        if (layout == null) {
            layout = of(message.getDescriptorForType());
            if (!layout.isMapEntry) { // all map entries share one class
                shortcut.set(new WeakReference<>(layout));
            }
        }
        return layout;
    }

    private static synchronized Layout of(Descriptor root) {
        Layout layout = BY_DESCRIPTOR.get(root);
        if (layout == null) {
            Map<String, Layout> built = new HashMap<>();
            layout = build(root, built);
            if (built.containsKey(ANY)) {
                ProtoFiles.messages(List.of(root.getFile())).values().forEach(type -> build(type, built));
            }
            BY_DESCRIPTOR.put(root, layout);
        }
        return layout;
    }

    private static Layout build(Descriptor type, Map<String, Layout> built) {
        Layout layout = built.get(type.getFullName());
        if (layout != null) {
            return layout;
        }
        List<FieldDescriptor> fields = type.getFields().stream()
                .sorted(Comparator.comparingInt(FieldDescriptor::getNumber))
                .toList();
        layout = new Layout(
                fields.size(),
                type.getOptions().getMapEntry(),
                type.getFullName().equals(ANY) ? built : null);
        built.put(type.getFullName(), layout);
        for (int i = 0; i < fields.size(); i++) {
            FieldDescriptor field = fields.get(i);
            boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
            layout.fields[i] = new WireField(field, isMessage ? build(field.getMessageType(), built) : UNKNOWN);
            layout.numbers[i] = field.getNumber();
            layout.requiredCount += field.isRequired() ? 1 : 0;
        }
        return layout;
    }

    /** Returns the field with this positive number, or null if it is unknown. */
    @Nullable
    WireField field(int number) {
        if (number <= numbers.length && numbers[number - 1] == number) {
            return fields[number - 1];
        }
        int index = Arrays.binarySearch(numbers, number);
        return index < 0 ? null : fields[index];
    }

    int requiredCount() {
        return requiredCount;
    }
}
