/**
 * Reads the journal of a DSFM 1.2 gateway, which is Java-serialized. Each record has the name and the needed fields of a class
 * of that gateway. Delete this package and {@code JournalImport} if you have no such journal.
 */
@NullMarked
package io.dsfm.sample.matching.fix.legacy;

import org.jspecify.annotations.NullMarked;
