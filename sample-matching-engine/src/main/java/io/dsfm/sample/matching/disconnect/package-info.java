/** An example of cancel-on-disconnect, with a heartbeat and a timer. It wraps an engine, which knows nothing of it. */
@NullMarked
package io.dsfm.sample.matching.disconnect;

import org.jspecify.annotations.NullMarked;
