/** Reads a service's tables as bytes, from a running instance or from stored data. It knows no row types. */
@NullMarked
package io.dsfm.ratis.node.tables;

import org.jspecify.annotations.NullMarked;
