/** The data of a demo run, its presentation, and the progress output. This package neither measures nor verifies anything. */
@NullMarked
package io.dsfm.demo.report;

import org.jspecify.annotations.NullMarked;
