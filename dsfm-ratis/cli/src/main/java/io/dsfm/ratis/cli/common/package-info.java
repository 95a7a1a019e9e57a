/** What all commands share: their base class, option converters, output and the report of a failure. */
@NullMarked
package io.dsfm.ratis.cli.common;

import org.jspecify.annotations.NullMarked;
