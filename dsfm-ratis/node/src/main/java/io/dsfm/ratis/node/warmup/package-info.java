/**
 * Warms up a fresh JVM by running the leader's code paths beside the running node, and builds the class
 * archive.
 */
@NullMarked
package io.dsfm.ratis.node.warmup;

import org.jspecify.annotations.NullMarked;
