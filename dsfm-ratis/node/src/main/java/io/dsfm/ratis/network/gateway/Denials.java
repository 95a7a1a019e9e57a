package io.dsfm.ratis.network.gateway;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.proto.MissingRight;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Counts and logs requests denied for lack of a right.
 *
 * <p>Threading: any.
 */
public final class Denials {

    private static final Logger LOG = LoggerFactory.getLogger(Denials.class);

    private final Map<MissingRight, Meter> meters = new EnumMap<>(MissingRight.class);
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile String last = "";

    Denials(MetricRegistry registry) {
        for (MissingRight right : MissingRight.values()) {
            if (right != MissingRight.UNRECOGNIZED && right != MissingRight.MISSING_RIGHT_UNSPECIFIED) {
                meters.put(right, registry.meter("gateway.denials." + text(right)));
            }
        }
    }

    /** Records that a caller lacks a right, and returns the message for the caller. */
    public String add(Caller caller, Right needed) {
        String detail = "the right '" + needed.text() + "' is missing: " + caller.description()
                + "; the nodes' configuration gives rights under 'permissions'";
        return add(caller, needed, detail);
    }

    /** Records a denial with this message, and returns the message. */
    public String add(Caller caller, Right needed, String detail) {
        add(missing(needed), caller.name(), detail);
        return detail;
    }

    static MissingRight missing(Right right) {
        return switch (right) {
            case SUBMIT -> MissingRight.MISSING_SUBMIT;
            case QUERY -> MissingRight.MISSING_QUERY;
            case FOLLOW -> MissingRight.MISSING_FOLLOW;
            case ADMINISTER -> MissingRight.MISSING_ADMINISTER;
            case INSPECT -> MissingRight.MISSING_INSPECT;
            case DEPLOY -> MissingRight.MISSING_DEPLOY;
            case DELEGATE -> MissingRight.MISSING_DELEGATE;
        };
    }

    void add(MissingRight right, String name, String detail) {
        Meter meter = meters.get(right);
        if (meter != null) {
            meter.mark();
        }
        last = detail;
        warning.log(LOG, Level.WARN, text(right) + name, "permission denied: " + detail);
    }

    public long count() {
        return meters.values().stream().mapToLong(Meter::getCount).sum();
    }

    /** Returns the message of the latest denial, or an empty string. */
    public String last() {
        return last;
    }

    /** Returns a right's name as written in the configuration, such as {@code submit}. */
    private static String text(MissingRight right) {
        return right.name().replace("MISSING_", "").toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
