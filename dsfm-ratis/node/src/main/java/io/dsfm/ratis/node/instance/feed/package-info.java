/**
 * Feeds the log to its readers, without the skipped inputs, and decides when it may be flushed or purged.
 */
@NullMarked
package io.dsfm.ratis.node.instance.feed;

import org.jspecify.annotations.NullMarked;
