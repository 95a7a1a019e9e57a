package io.dsfm.ratis.application.version;

import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.Intent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the later build whether a difference is intended. A jar with the service library of version 1.0 takes sent calls for timer
 * changes, which a new timer type excuses, so its answer about other calls is not trusted.
 *
 * <p>Threading: one thread.
 */
final class DeclaredIntents {

    /** No service can decode this event. An output with it is excused only if one of the versions lacks the input's method. */
    private static final Event MALFORMED = new Event(0, new byte[] {-1});

    private final ComparedVersions versions;
    private final TextFormat earlierFormat;
    private final TextFormat laterFormat;
    private byte @Nullable [] earlierSchema;

    DeclaredIntents(ComparedVersions versions) {
        this.versions = versions;
        this.earlierFormat = OutputText.format(versions.earlier());
        this.laterFormat = OutputText.format(versions.later());
    }

    Intent of(VersionDifference difference) {
        if (earlierSchema == null) {
            earlierSchema = versions.earlier().schema();
        }
        Given earlier = difference.earlier();
        Given later = difference.later();
        if (laterFormat.describesSentCalls()
                || fingerprint(earlier, earlierFormat).equals(fingerprint(later, laterFormat))) {
            return versions.later().intentOf(difference, earlierSchema);
        }
        if (earlierFormat.describesSentCalls()) { // a rollback; a service's rules are symmetric
            return versions.earlier()
                    .intentOf(
                            with(difference, versions.laterVersion(), later, earlier),
                            versions.later().schema());
        }
        Given unexplained = new Given(later.reply(), List.of(MALFORMED), later.timers());
        return versions.later()
                .intentOf(with(difference, versions.earlierVersion(), earlier, unexplained), earlierSchema);
    }

    private static String fingerprint(Given output, TextFormat format) {
        return TimersAndCalls.of(output, format).sentCalls();
    }

    private static VersionDifference with(VersionDifference difference, int version, Given earlier, Given later) {
        return new VersionDifference(
                version, difference.isTimer(), difference.timerId(), difference.input(), earlier, later);
    }
}
