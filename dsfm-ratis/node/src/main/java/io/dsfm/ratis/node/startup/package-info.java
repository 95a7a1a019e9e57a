/** Checks of the machine and the configuration at startup. They use no other part of the node. */
@NullMarked
package io.dsfm.ratis.node.startup;

import org.jspecify.annotations.NullMarked;
