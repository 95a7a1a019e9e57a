/** Variants from jars of their own, compiled by the tests. */
@NullMarked
package io.dsfm.ratis.application.jar;

import org.jspecify.annotations.NullMarked;
