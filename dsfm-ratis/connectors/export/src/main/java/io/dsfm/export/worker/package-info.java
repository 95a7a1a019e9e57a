/** Calls outside systems for the events of a service, at least once, and submits the answers. */
@NullMarked
package io.dsfm.export.worker;

import org.jspecify.annotations.NullMarked;
