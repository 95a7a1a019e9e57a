package io.dsfm.ratis.network.access;

import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs who has read which table, or a backup, through one port. It is never given a key or a row. The first read is logged
 * at once, and the same reader's repeats are rate-limited, so a dump of many pages is one line.
 *
 * <p>Threading: thread-safe.
 */
public final class ReadLog {

    private static final Logger LOG = LoggerFactory.getLogger(ReadLog.class);

    /** A caller's name must not be able to forge a line. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

    private final String port;
    private final RateLimitedWarning limiter = new RateLimitedWarning();

    public ReadLog(String port) {
        this.port = port;
    }

    /** Call it only after a successful read, so that {@code table} exists and is not just the caller's text. */
    public void onTableRead(Caller caller, @Nullable SocketAddress address, String table) {
        log("table read: table=" + table + ", " + reader(caller, address));
    }

    /** A backup has all tables. */
    public void onBackupRead(Caller caller, @Nullable SocketAddress address) {
        log("backup read: " + reader(caller, address));
    }

    private void log(String text) {
        String line = UNPRINTABLE.matcher(text).replaceAll("?");
        limiter.log(LOG, Level.INFO, line, line);
    }

    /** Omits the reader's own port number, which would make each of its connections a new reader. */
    private String reader(Caller caller, @Nullable SocketAddress address) {
        String host = address instanceof InetSocketAddress inet ? ", address=" + inet.getHostString() : "";
        return "port=" + port + host + ", caller=" + name(caller);
    }

    /** Which of a caller's names are set depends on whether permissions and callers are configured. */
    private static String name(Caller caller) {
        if (!caller.name().isEmpty()) {
            return caller.name();
        }
        if (!caller.identity().isEmpty()) {
            return caller.identity();
        }
        return caller.keyOwner().isEmpty() ? "anonymous" : caller.keyOwner();
    }
}
