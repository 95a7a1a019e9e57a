/**
 * Admits or refuses clients' requests, serves their views of tables, and keeps out of the log what an older member
 * could not read ({@code GroupFeatures}). {@code UsedFeatures} tells the network which nodes are too old for the data.
 */
@NullMarked
package io.dsfm.ratis.node.request;

import org.jspecify.annotations.NullMarked;
