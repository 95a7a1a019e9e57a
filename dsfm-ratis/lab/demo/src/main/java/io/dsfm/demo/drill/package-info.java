/**
 * The state machines of the fault drills: the matching engine plus one variant with injected faults. They use a
 * separate application name, so that a real group cannot be configured with the faulty variant by accident.
 */
@NullMarked
package io.dsfm.demo.drill;

import org.jspecify.annotations.NullMarked;
