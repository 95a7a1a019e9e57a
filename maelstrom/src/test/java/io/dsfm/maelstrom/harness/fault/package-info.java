/** Tests of the nemesis. */
@NullMarked
package io.dsfm.maelstrom.harness.fault;

import org.jspecify.annotations.NullMarked;
