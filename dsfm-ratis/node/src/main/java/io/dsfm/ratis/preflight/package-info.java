/**
 * Checks a configuration against the machine before a node starts: the variants must exist, and the ports must be free.
 */
@NullMarked
package io.dsfm.ratis.preflight;

import org.jspecify.annotations.NullMarked;
