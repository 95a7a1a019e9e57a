/**
 * The {@code txn-list-append} workload on the service layer: a Protobuf handler and one managed table. Must not depend
 * on the store's variants.
 */
@NullMarked
package io.dsfm.maelstrom.workload.service;

import org.jspecify.annotations.NullMarked;
