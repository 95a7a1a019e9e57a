/**
 * The demo: runs a group of real processes under load, injects faults, and verifies the results. {@code Demo} performs
 * one run, and each drill is a {@code Scenario} that customizes it. The subpackages submit orders ({@code load}),
 * inject faults ({@code fault}), verify results ({@code check}) and present them ({@code report}).
 */
@NullMarked
package io.dsfm.demo;

import org.jspecify.annotations.NullMarked;
