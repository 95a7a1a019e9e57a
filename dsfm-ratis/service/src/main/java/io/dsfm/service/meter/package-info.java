/**
 * Counts the work of a call, and stops it at a limit. The count depends on the application's bytecode and its data, never
 * on a clock or the JVM. This package knows nothing about tables or transactions.
 */
@NullMarked
package io.dsfm.service.meter;

import org.jspecify.annotations.NullMarked;
