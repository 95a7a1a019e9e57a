/** Threading primitives: serialized inline work, wake-up signals, and fatal error reporting. */
@NullMarked
package io.dsfm.ratis.support.thread;

import org.jspecify.annotations.NullMarked;
