/** Running a node as a process: {@code node}, its warm-up, its heap and its shutdown. */
@NullMarked
package io.dsfm.ratis.cli.node;

import org.jspecify.annotations.NullMarked;
