package io.dsfm.shaded.log;

import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Formats each enabled message and passes it to a {@link Destination}. */
final class ForwardingLogger extends LegacyAbstractLogger {

    private final transient Destination destination;

    ForwardingLogger(String name, Destination destination) {
        this.name = name;
        this.destination = destination;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        destination.log(level, MessageFormatter.basicArrayFormat(pattern, arguments), cause);
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return destination.isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return destination.isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return destination.isEnabled(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return destination.isEnabled(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return destination.isEnabled(Level.ERROR);
    }
}
