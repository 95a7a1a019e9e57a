/** How a command finds a running group, asks its nodes and learns the formats of its application. */
@NullMarked
package io.dsfm.ratis.cli.connect;

import org.jspecify.annotations.NullMarked;
