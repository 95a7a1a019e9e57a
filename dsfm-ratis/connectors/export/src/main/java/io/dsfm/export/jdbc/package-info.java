/** The export sink for SQL databases. It needs only {@code java.sql} and a driver. */
@NullMarked
package io.dsfm.export.jdbc;

import org.jspecify.annotations.NullMarked;
