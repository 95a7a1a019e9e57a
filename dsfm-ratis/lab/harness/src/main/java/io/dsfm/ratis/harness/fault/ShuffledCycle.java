package io.dsfm.ratis.harness.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Draws items in random order, each once before any repeats. List an item several times to give it more weight.
 *
 * <p>Threading: one thread.
 */
public final class ShuffledCycle<T> {

    private final List<T> items;
    private final Random random;
    private final List<T> left = new ArrayList<>();

    public ShuffledCycle(List<T> items, Random random) {
        this.items = List.copyOf(items);
        this.random = random;
    }

    public T draw() {
        if (left.isEmpty()) {
            left.addAll(items);
            Collections.shuffle(left, random);
        }
        return left.remove(left.size() - 1);
    }
}
