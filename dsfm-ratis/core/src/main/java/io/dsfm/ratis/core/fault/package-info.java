/**
 * What the group does when the application is faulty: instances disagree, or a call does not finish.
 */
@NullMarked
package io.dsfm.ratis.core.fault;

import org.jspecify.annotations.NullMarked;
