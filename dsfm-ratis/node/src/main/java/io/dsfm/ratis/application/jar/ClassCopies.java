package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.jvm.Registries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The copies of one build's classes. The first instance runs the original, which also serves the provider. A copy is added only if
 * all are in use, so static initializers run once for each instance that runs at the same time. The exception is a variant
 * that has {@link Leftovers}.
 *
 * <p>Threading: thread-safe. No application code runs under its lock.
 */
final class ClassCopies {

    private final BuildLoader build;
    private final ClassCopy original;
    private final List<ClassCopy> all = new ArrayList<>();
    private final Map<String, ClassCopy> byVariant = new HashMap<>();
    private final Map<String, Leftovers> leftovers = new ConcurrentHashMap<>();
    private @Nullable ClassCopy forText;
    private boolean hasInstances;
    private volatile boolean areSeveral;
    private volatile boolean hasExecuted;

    ClassCopies(BuildLoader build) {
        this.build = build;
        this.original = new ClassCopy(build, new Registries(build), this);
        all.add(original);
    }

    ClassCopy original() {
        return original;
    }

    /** Takes the first copy that is not in use. The caller releases it. */
    synchronized ClassCopy take() {
        for (ClassCopy copy : all) {
            if (copy.tryTake()) {
                return copy;
            }
        }
        return takeNew();
    }

    /** Takes a copy that has never been used. The caller releases it. */
    synchronized ClassCopy takeNew() {
        ClassCopy added = newCopy();
        added.retain();
        all.add(added);
        return added;
    }

    /** Keeps a copy from being taken again. */
    synchronized void discard(ClassCopy copy) {
        all.remove(copy);
    }

    Leftovers leftoversOf(String name) {
        return leftovers.computeIfAbsent(name, unused -> new Leftovers(this, name));
    }

    void onExecuted() {
        hasExecuted = true;
    }

    /** Whether any machine of the build has executed an input. */
    boolean hasExecuted() {
        return hasExecuted;
    }

    /** Gives a variant's further machines outside a node another copy. */
    synchronized void replaceOfVariant(String name, ClassCopy next) {
        byVariant.put(name, next);
    }

    /** Returns the copy for a variant's machines outside a node, in a command or a host process. It is never released. */
    synchronized ClassCopy ofVariant(String name) {
        return byVariant.computeIfAbsent(name, unused -> take());
    }

    /** Lets a variant's further machines run the original, unless a node's instance may run that on another thread. */
    synchronized boolean tryShareOriginal(String name) {
        if (!hasInstances) {
            byVariant.put(name, original);
        }
        return !hasInstances;
    }

    /** Notes that a node's threads may run this build. */
    synchronized void onInstance() {
        hasInstances = true;
    }

    /**
     * Returns the copy for the text format, which a node calls while its instances run. Beside a single instance, that must be the
     * original, because a second initializer could take a lock or a port away from it.
     */
    synchronized ClassCopy forText() {
        if (!hasInstances || all.stream().filter(ClassCopy::isInUse).count() <= 1) {
            return original;
        }
        if (forText == null) {
            forText = newCopy();
        }
        return forText;
    }

    private ClassCopy newCopy() {
        areSeveral = true;
        return new InstanceLoader(build).copy();
    }

    boolean areSeveral() {
        return areSeveral;
    }

    /** The original defines every class before a copy does, so it knows whether any of them has a security provider. */
    boolean mayConfuseProviders() {
        return areSeveral && original.registries().providers().hasProviderClass();
    }
}
