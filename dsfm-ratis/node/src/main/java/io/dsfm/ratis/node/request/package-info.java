/**
 * Admits or refuses clients' requests, serves their views of tables, and keeps out of the log what an older member
 * could not read.
 */
@NullMarked
package io.dsfm.ratis.node.request;

import org.jspecify.annotations.NullMarked;
