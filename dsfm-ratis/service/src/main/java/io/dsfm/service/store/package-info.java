/** Ordered tables of bytes, and the engine that keeps them on the heap. Knows nothing about Protobuf or transactions. */
@NullMarked
package io.dsfm.service.store;

import org.jspecify.annotations.NullMarked;
