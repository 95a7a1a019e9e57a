/** Shows a verdict: as text for a terminal, as a page with the timeline, and as a list of all calls. It decides nothing. */
@NullMarked
package io.dsfm.check.report;

import org.jspecify.annotations.NullMarked;
