/** The service under test. It is outside {@code io.dsfm.ratis}, whose classes a node neither isolates nor meters. */
@NullMarked
package io.dsfm.bench.ledger;

import org.jspecify.annotations.NullMarked;
