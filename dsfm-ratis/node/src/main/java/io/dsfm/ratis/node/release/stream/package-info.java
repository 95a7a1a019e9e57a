/** The result stream: committed results are checked, retained for a while and sent to subscribers. */
@NullMarked
package io.dsfm.ratis.node.release.stream;

import org.jspecify.annotations.NullMarked;
