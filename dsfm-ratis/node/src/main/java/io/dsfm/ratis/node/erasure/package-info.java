/** Measures the age of the data that a node stores, and deletes what is too old. */
@NullMarked
package io.dsfm.ratis.node.erasure;

import org.jspecify.annotations.NullMarked;
