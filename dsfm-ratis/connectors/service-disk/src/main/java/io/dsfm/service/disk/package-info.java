/** The engine that keeps a service's tables in RocksDB, with bounded memory. Knows nothing about Protobuf or transactions. */
@NullMarked
package io.dsfm.service.disk;

import org.jspecify.annotations.NullMarked;
