/**
 * Verifies a demo run independently of the group. Inputs and results are journaled as they occur, and replayed through
 * a fresh engine afterwards. This package never contacts a node and does not know how the group works.
 */
@NullMarked
package io.dsfm.demo.check;

import org.jspecify.annotations.NullMarked;
