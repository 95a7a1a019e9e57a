/**
 * Reports of the benchmarks, the demo and the Maelstrom harness. A program describes its content as a {@link
 * io.dsfm.ratis.harness.report.Report} and renders it for the terminal or as one self-contained HTML page. This package
 * depends on no other package of the project.
 */
@NullMarked
package io.dsfm.ratis.harness.report;

import org.jspecify.annotations.NullMarked;
