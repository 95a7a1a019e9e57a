/** The service of the history drill. */
@NullMarked
package io.dsfm.demo.ledger;

import org.jspecify.annotations.NullMarked;
