/**
 * Checks a configuration against the machine before a node starts: variants, ports, file permissions and cores.
 */
@NullMarked
package io.dsfm.ratis.node.preflight;

import org.jspecify.annotations.NullMarked;
