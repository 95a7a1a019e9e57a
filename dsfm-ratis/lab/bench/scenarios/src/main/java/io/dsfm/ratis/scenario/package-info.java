/** The command line that the ledger scenarios and the variant race share. It must not know any scenario. */
@NullMarked
package io.dsfm.ratis.scenario;

import org.jspecify.annotations.NullMarked;
