/** Stores an archive in S3 or a compatible server. Knows nothing of what the objects contain. */
@NullMarked
package io.dsfm.archive.s3;

import org.jspecify.annotations.NullMarked;
