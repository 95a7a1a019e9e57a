/** The export sink for Kafka. */
@NullMarked
package io.dsfm.export.kafka;

import org.jspecify.annotations.NullMarked;
