/**
 * Connects the relocated SLF4J, through which DSFM and its libraries log, to the logging of the surrounding program. The
 * build relocates this package's imports, so it reaches the program's own SLF4J by reflection.
 */
@NullMarked
package io.dsfm.shaded.log;

import org.jspecify.annotations.NullMarked;
