/** Reads a service's tables as bytes, from a running instance or from stored data. It knows no row types. */
@NullMarked
package io.dsfm.ratis.stored.tables;

import org.jspecify.annotations.NullMarked;
