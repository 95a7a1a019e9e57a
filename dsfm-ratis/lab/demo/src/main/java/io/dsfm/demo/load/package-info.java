/**
 * Order entry for the demo: adapts the shared load generator to traders that submit orders and journal their results. It
 * knows nothing about nodes or faults.
 */
@NullMarked
package io.dsfm.demo.load;

import org.jspecify.annotations.NullMarked;
