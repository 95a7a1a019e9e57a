/**
 * The user's code: its jars, its host processes and its versions. It knows nothing of running nodes or of where the log
 * is stored.
 */
@NullMarked
package io.dsfm.ratis.application;

import org.jspecify.annotations.NullMarked;
