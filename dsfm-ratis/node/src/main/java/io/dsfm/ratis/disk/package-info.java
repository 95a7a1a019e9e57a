/** Keeps slow work of the file system away from the threads that results wait for. */
@NullMarked
package io.dsfm.ratis.disk;

import org.jspecify.annotations.NullMarked;
