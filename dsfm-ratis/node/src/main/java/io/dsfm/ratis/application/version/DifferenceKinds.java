package io.dsfm.ratis.application.version;

import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes how two outputs differ, so that similar differences can be grouped by name. */
final class DifferenceKinds {

    private DifferenceKinds() {}

    /** Maps each event type that differs to a prefix that says how: "no ", "other " or "new ". */
    static Map<String, String> events(Given earlier, Given later, TextFormat format) {
        Map<Integer, List<Event>> before = byType(earlier);
        Map<Integer, List<Event>> after = byType(later);
        Map<String, String> found = new LinkedHashMap<>();
        before.forEach((type, events) -> {
            List<Event> others = after.getOrDefault(type, List.of());
            if (!events.equals(others)) {
                found.put(name(type, format), others.isEmpty() ? "no " : "other ");
            }
        });
        after.forEach((type, events) -> {
            if (!before.containsKey(type)) {
                found.put(name(type, format), "new ");
            }
        });
        return found;
    }

    /** Returns a short description, such as {@code reply, new fee}. */
    static String describe(Given earlier, Given later, Map<String, String> events, TextFormat format) {
        List<String> parts = new ArrayList<>();
        if (!Arrays.equals(earlier.reply(), later.reply())) {
            parts.add("reply");
        }
        events.forEach((type, change) -> parts.add(change + type));
        TimersAndCalls before = TimersAndCalls.of(earlier, format);
        TimersAndCalls after = TimersAndCalls.of(later, format);
        if (!before.timers().equals(after.timers())) {
            parts.add("timers");
        }
        if (!before.sentCalls().equals(after.sentCalls())) {
            parts.add("sent calls");
        }
        return parts.isEmpty() ? "order of events" : String.join(", ", parts);
    }

    static String name(int type, TextFormat format) {
        return OutputText.line(() -> format.formatEventType(type));
    }

    private static Map<Integer, List<Event>> byType(Given given) {
        Map<Integer, List<Event>> byType = new LinkedHashMap<>();
        for (Event event : given.events()) {
            byType.computeIfAbsent(event.type(), type -> new ArrayList<>()).add(event);
        }
        return byType;
    }
}
