package io.dsfm.ratis.core.base.state;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Outages;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The format number at the start of a snapshot. A replica writes the oldest format that can hold its state, so that
 * older versions can read the snapshots of groups that use no newer features.
 */
public enum SnapshotFormat {
    /** Readable by every version. */
    FIRST(1),
    /** Sessions have owners. */
    WITH_OWNERS(2),
    /** Has idempotency keys, and a flag for whether sessions have owners. */
    WITH_KEYS(3),
    /** The keys have a soft limit and a compact encoding ({@code KeyCodec}). */
    WITH_COMPACT_KEYS(4);

    /** Precedes the format number while {@code ReplicaCursor.isEraNew}. */
    private static final int NEW_ERA = 101;

    /** Precedes it once an event has had an audience. Version 1.0 would send a stored reply with all its events. */
    private static final int AUDIENCES = 102;
    /** Precedes it, together with the limit, once the log has an output limit. */
    private static final int OUTPUT_LIMIT = 105;

    /** Precedes it, with the outages, once the log has had a downtime. The expired clients then follow the sessions. */
    private static final int OUTAGES = 104;

    /** Precedes it, together with the rule's code, once the log has a rule for expired client ids. */
    private static final int EXPIRED_IDS = 108;

    /** The state that is stored as optional numbers before the format number. */
    public record Flags(
            boolean isEraNew, boolean hasAudiences, Outages outages, int outputBytes, ExpiredIds expiredIds) {}

    private final int number;

    SnapshotFormat(int number) {
        this.number = number;
    }

    public static SnapshotFormat oldestFor(boolean hasOwners, boolean hasKeys, KeyLimits limits) {
        if (hasKeys) {
            return limits.isCompact() ? WITH_COMPACT_KEYS : WITH_KEYS;
        }
        return hasOwners ? WITH_OWNERS : FIRST;
    }

    public boolean hasKeys() {
        return number >= WITH_KEYS.number;
    }

    public void writeTo(DataOutputStream out, Flags flags) throws IOException {
        if (flags.isEraNew()) {
            out.writeInt(NEW_ERA);
        }
        if (flags.hasAudiences()) {
            out.writeInt(AUDIENCES);
        }
        if (flags.outages().isRecorded()) {
            out.writeInt(OUTAGES);
            flags.outages().writeTo(out);
        }
        if (flags.outputBytes() > 0) {
            out.writeInt(OUTPUT_LIMIT);
            out.writeInt(flags.outputBytes());
        }
        if (flags.expiredIds() != ExpiredIds.UNLOGGED) {
            out.writeInt(EXPIRED_IDS);
            out.writeInt(flags.expiredIds().code());
        }
        out.writeInt(number);
    }

    public static SnapshotFormat readFrom(DataInputStream in, Consumer<DeployedJars> onJars, Consumer<Flags> onFlags)
            throws IOException {
        // Optional parts precede the format number. Each starts with a number that no format has.
        int number = in.readInt();
        if (number == DeployedJars.SNAPSHOT_FORMAT) {
            onJars.accept(DeployedJars.readFrom(in));
            number = in.readInt();
        } else {
            onJars.accept(DeployedJars.NONE);
        }
        boolean isEraNew = number == NEW_ERA;
        if (isEraNew) {
            number = in.readInt();
        }
        boolean hasAudiences = number == AUDIENCES;
        if (hasAudiences) {
            number = in.readInt();
        }
        Outages outages = Outages.UNRECORDED;
        if (number == OUTAGES) {
            outages = Outages.readFrom(in);
            number = in.readInt();
        }
        int outputBytes = 0;
        if (number == OUTPUT_LIMIT) {
            outputBytes = in.readInt();
            number = in.readInt();
        }
        ExpiredIds expiredIds = ExpiredIds.UNLOGGED;
        if (number == EXPIRED_IDS) {
            expiredIds = readExpiredIds(in);
            number = in.readInt();
        }
        onFlags.accept(new Flags(isEraNew, hasAudiences, outages, outputBytes, expiredIds));
        for (SnapshotFormat format : values()) {
            if (format.number == number) {
                return format;
            }
        }
        throw new IOException("unknown snapshot format: format=" + number + ", accepted: 1 to "
                + values()[values().length - 1].number);
    }

    private static ExpiredIds readExpiredIds(DataInputStream in) throws IOException {
        try {
            return ExpiredIds.of(in.readInt());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
