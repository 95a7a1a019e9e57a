package io.dsfm.statemachine;

/**
 * Rewrites an application's classes as DSFM loads them. A library lists its transformer in {@code META-INF/services}. It
 * applies to the jar or the {@code DSFM_CLASSPATH} that contains it, and not to classes on the JVM's own class path.
 *
 * <p>Threading: called on any thread, and again while it runs, for the classes that it uses itself.
 *
 * <p>Determinism: the result may depend only on the arguments.
 */
public interface ClassTransformer {

    /** Whether to transform the class with this binary name. Must be false for the classes that the transformer uses. */
    boolean accepts(String name);

    /** Returns the class file to load in place of this one. */
    byte[] transform(byte[] classFile);
}
