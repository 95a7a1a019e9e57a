/** Measures how much of a JVM's heap is live data. Host processes use it too, so it needs only the JDK. Not public API. */
@NullMarked
package io.dsfm.ratis.support.memory;

import org.jspecify.annotations.NullMarked;
