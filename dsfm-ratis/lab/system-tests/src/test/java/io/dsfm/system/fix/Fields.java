package io.dsfm.system.fix;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** A FIX message by tag. Tests write it as {@code 35=D 11=a}. */
record Fields(Map<Integer, String> byTag) {

    static Fields of(String text) {
        Map<Integer, String> byTag = new LinkedHashMap<>();
        for (String field : text.split(text.contains("\001") ? "\001" : " ", 0)) {
            String[] parts = field.split("=", 2);
            byTag.put(Integer.parseInt(parts[0]), parts[1]);
        }
        return new Fields(byTag);
    }

    /** Returns the empty string for an absent field. */
    String get(int tag) {
        return byTag.getOrDefault(tag, "");
    }

    long number(int tag) {
        return Long.parseLong(get(tag));
    }

    boolean has(String fields) {
        return byTag.entrySet().containsAll(of(fields).byTag.entrySet());
    }

    @Override
    public String toString() {
        return byTag.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }
}
