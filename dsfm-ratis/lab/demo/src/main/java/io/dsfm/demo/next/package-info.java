/**
 * The next version of the matching engine, for the upgrade drill: it charges a fee for each trade. Its providers are
 * registered only in the jars that the drill builds, so that no group is configured with them by accident.
 */
@NullMarked
package io.dsfm.demo.next;

import org.jspecify.annotations.NullMarked;
