/** Verifies bearer tokens, and keeps the keys for that up to date. It knows neither gRPC calls nor HTTP requests. */
@NullMarked
package io.dsfm.ratis.api.token;

import org.jspecify.annotations.NullMarked;
