/**
 * The backup format: a snapshot and the log after it, in one stream that is written and read sequentially. This package
 * knows neither where the stream is stored nor what snapshots and entries contain.
 */
@NullMarked
package io.dsfm.ratis.stored.backup.format;

import org.jspecify.annotations.NullMarked;
