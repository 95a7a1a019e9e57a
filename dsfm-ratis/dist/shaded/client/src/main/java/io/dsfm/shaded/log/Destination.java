package io.dsfm.shaded.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** One logger of the surrounding program. */
interface Destination {

    boolean isEnabled(Level level);

    void log(Level level, String message, @Nullable Throwable cause);
}
