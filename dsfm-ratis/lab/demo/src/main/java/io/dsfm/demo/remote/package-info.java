/**
 * Runs a demo client in a child process, so that it can be killed like a node. The demo exchanges frames with the
 * client over standard input and output.
 */
@NullMarked
package io.dsfm.demo.remote;

import org.jspecify.annotations.NullMarked;
