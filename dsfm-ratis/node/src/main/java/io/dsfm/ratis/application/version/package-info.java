/**
 * Works with several versions of one application: transfers state between them, and compares two of them on the same
 * log. Independent of where the log is stored.
 */
@NullMarked
package io.dsfm.ratis.application.version;

import org.jspecify.annotations.NullMarked;
