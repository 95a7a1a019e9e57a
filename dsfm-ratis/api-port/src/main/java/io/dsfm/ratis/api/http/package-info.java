/** HTTP requests as values, independent of the HTTP version. Nothing here does I/O. */
@NullMarked
package io.dsfm.ratis.api.http;

import org.jspecify.annotations.NullMarked;
