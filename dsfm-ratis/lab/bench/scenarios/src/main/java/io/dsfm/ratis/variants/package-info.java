/** Measures when racing two instances hides their pauses: on one node, each instance alone and then both. */
@NullMarked
package io.dsfm.ratis.variants;

import org.jspecify.annotations.NullMarked;
