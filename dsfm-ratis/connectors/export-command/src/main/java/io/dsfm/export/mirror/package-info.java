/**
 * Keeps PostgreSQL tables equal to a service's tables. It is internal to {@code dsfm export --tables}, and knows nothing
 * of the command line.
 */
@NullMarked
package io.dsfm.export.mirror;

import org.jspecify.annotations.NullMarked;
