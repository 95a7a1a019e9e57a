/**
 * The randomized test of whole nodes. {@code Planner} draws a schedule of overlapping faults, {@code Run} plays it, and {@code
 * Promise} says what the group must do meanwhile. No schedule is written for a particular bug.
 */
package io.dsfm.ratis.faults.random;
