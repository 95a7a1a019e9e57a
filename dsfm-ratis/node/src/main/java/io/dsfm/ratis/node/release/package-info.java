/**
 * The path from execution to released results. The arbiter compares the instances' outcomes. The first outcome for each
 * input goes to the release gate, which decides when it is sent to the client and the result stream.
 */
@NullMarked
package io.dsfm.ratis.node.release;

import org.jspecify.annotations.NullMarked;
