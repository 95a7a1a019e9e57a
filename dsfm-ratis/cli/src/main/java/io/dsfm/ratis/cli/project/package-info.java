/** Developing an application: {@code new} and {@code dev}. */
@NullMarked
package io.dsfm.ratis.cli.project;

import org.jspecify.annotations.NullMarked;
