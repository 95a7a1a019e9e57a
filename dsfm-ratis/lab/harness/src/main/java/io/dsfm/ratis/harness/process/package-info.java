/**
 * Drives and measures the processes under test: line protocols, periodic pauses, CPU time and memory.
 */
@NullMarked
package io.dsfm.ratis.harness.process;

import org.jspecify.annotations.NullMarked;
