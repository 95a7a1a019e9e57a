/** Developing an application: {@code new}, {@code update} and {@code dev}. */
@NullMarked
package io.dsfm.ratis.cli.project;

import org.jspecify.annotations.NullMarked;
