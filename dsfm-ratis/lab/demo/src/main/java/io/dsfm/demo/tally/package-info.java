/** The service of the poison drill, which has one implementation and a bug. */
@NullMarked
package io.dsfm.demo.tally;

import org.jspecify.annotations.NullMarked;
