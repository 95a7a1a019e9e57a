/** A trader's side of FIX, for trying the gateway. It is not part of the gateway, and uses none of its classes. */
@NullMarked
package io.dsfm.sample.matching.fix.demo;

import org.jspecify.annotations.NullMarked;
