package io.dsfm.sample.matching;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts an event to a map keyed by record component name. Enum constants are spelled as in the text format. */
final class EventFields {

    private EventFields() {}

    static Map<String, Object> of(Record whole) {
        Map<String, Object> parts = new LinkedHashMap<>();
        for (RecordComponent component : whole.getClass().getRecordComponents()) {
            Object value = value(component, whole);
            if (value != null) {
                parts.put(component.getName(), plain(value));
            }
        }
        return parts;
    }

    private static @Nullable Object value(RecordComponent component, Record whole) {
        try {
            return component.getAccessor().invoke(whole);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot read record component: " + component, e); // every accessor is public
        }
    }

    private static Object plain(Object value) {
        if (value instanceof Record part) {
            return of(part);
        }
        if (value instanceof Enum<?> constant) {
            return ResultText.name(constant);
        }
        return value instanceof Integer || value instanceof Long || value instanceof Boolean ? value : value.toString();
    }
}
