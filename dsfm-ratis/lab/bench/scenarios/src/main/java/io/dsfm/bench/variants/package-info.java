/** The service under test. It is outside {@code io.dsfm.ratis}, whose classes a node neither isolates nor guards. */
@NullMarked
package io.dsfm.bench.variants;

import org.jspecify.annotations.NullMarked;
