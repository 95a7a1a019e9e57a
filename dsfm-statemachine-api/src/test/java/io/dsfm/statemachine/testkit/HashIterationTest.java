package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class HashIterationTest {

    private final Map<String, String> other = new TreeMap<>();
    private final List<Object> out = new ArrayList<>();

    void wrongLoop() {
        Map<String, String> map = new HashMap<>();
        map.put("a", "b");
        for (var entry : map.entrySet()) {
            out.add(entry);
        }
    }

    void wrongForEach() {
        var map = new HashMap<>(other);
        map.forEach((key, value) -> out.add(key));
    }

    void wrongSet() {
        Set<Object> set = new HashSet<>(out);
        set.stream().limit(1).forEach(out::add);
    }

    void wrongGrouping() {
        out.addAll(out.stream().collect(Collectors.groupingBy(Object::toString)).keySet());
    }

    void rightLookup() {
        Map<String, String> map = new HashMap<>();
        Set<String> seen = new HashSet<>();
        for (var entry : other.entrySet()) {
            out.add(seen.add(entry.getKey()) + map.put(entry.getValue(), ""));
        }
        other.forEach((key, value) -> out.add(key));
    }

    void rightSorted() {
        Map<String, String> map = new HashMap<>(other);
        map.keySet().stream().sorted().forEach(out::add);
    }

    void rightCopy() {
        Map<String, String> map = new TreeMap<>(new HashMap<>(other));
        out.addAll(map.values());
    }

    @Test
    void findsIterationOnlyOverAMethodsOwnHashCollection() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("HashIterationTest.class")) {
            assertThat(ClassFile.read(in).methods().stream()
                            .filter(method -> HashIteration.find(method).isPresent())
                            .map(ClassFile.Method::name))
                    .containsExactlyInAnyOrder("wrongLoop", "wrongForEach", "wrongSet", "wrongGrouping");
        }
    }
}
