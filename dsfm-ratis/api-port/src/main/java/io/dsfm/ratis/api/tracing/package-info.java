/**
 * Reports calls to their callers' traces. No other package knows OpenTelemetry. That library is optional, so
 * {@code TracingSetup} must work without it, and only {@code OwnSdk} may use more than its API.
 */
@NullMarked
package io.dsfm.ratis.api.tracing;

import org.jspecify.annotations.NullMarked;
