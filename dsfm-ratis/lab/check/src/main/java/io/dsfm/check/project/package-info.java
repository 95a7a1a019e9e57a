/** Finds and loads what the user has written: the application, its {@code FaultCheck}, and its calls. It starts no node. */
@NullMarked
package io.dsfm.check.project;

import org.jspecify.annotations.NullMarked;
