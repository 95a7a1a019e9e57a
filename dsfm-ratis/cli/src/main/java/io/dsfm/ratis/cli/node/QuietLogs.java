package io.dsfm.ratis.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * While open, limits the threads of one thread group to errors, so that the logs of warm-up nodes are not mistaken for
 * those of the real node. Does nothing at level DEBUG.
 *
 * <p>Threading: any thread.
 */
final class QuietLogs extends TurboFilter implements AutoCloseable {

    private final ThreadGroup threads = Thread.currentThread().getThreadGroup();
    private final String kept;

    private QuietLogs(String kept) {
        this.kept = kept;
    }

    /** Limits the calling thread's group and its subgroups, except in the loggers whose names start with {@code kept}. */
    static QuietLogs except(String kept) {
        QuietLogs quiet = new QuietLogs(kept);
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                && context.getLogger(kept).getEffectiveLevel().isGreaterOrEqual(Level.INFO)) {
            context.addTurboFilter(quiet);
        }
        return quiet;
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable failure) {
        boolean isSilenced = !level.isGreaterOrEqual(Level.ERROR)
                && threads.parentOf(Thread.currentThread().getThreadGroup())
                && !logger.getName().startsWith(kept);
        return isSilenced ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getTurboFilterList().remove(this);
        }
    }
}
