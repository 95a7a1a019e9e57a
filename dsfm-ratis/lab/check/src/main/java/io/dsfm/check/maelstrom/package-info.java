/**
 * {@code dsfm maelstrom}: finds a project's application and mapping, and passes them to the script {@code maelstrom/run}. The
 * nodes, the harnesses and the summary are those with which DSFM tests itself.
 */
@NullMarked
package io.dsfm.check.maelstrom;

import org.jspecify.annotations.NullMarked;
