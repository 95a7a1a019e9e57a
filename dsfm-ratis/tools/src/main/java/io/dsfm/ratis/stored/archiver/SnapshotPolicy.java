package io.dsfm.ratis.stored.archiver;

import io.dsfm.ratis.stored.backup.ByteRate;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When an archiver adds snapshots, and how long it keeps history.
 *
 * @param interval the longest time between snapshots, while the log grows
 * @param retain how far back a restore must be able to reach; null to keep everything
 * @param rate the limit for downloading a snapshot
 * @param isForcedAtStart whether to add a new snapshot at the start, even if none is due
 */
public record SnapshotPolicy(Duration interval, @Nullable Duration retain, ByteRate rate, boolean isForcedAtStart) {}
