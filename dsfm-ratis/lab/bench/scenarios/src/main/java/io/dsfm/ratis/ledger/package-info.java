/** Measures what the service library costs: one ledger on tables, and the same ledger written on the SPI. */
@NullMarked
package io.dsfm.ratis.ledger;

import org.jspecify.annotations.NullMarked;
