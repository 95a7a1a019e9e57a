package io.dsfm.ratis.network.gateway;

import io.dsfm.ratis.proto.InputTiming;

/** Tells when this node worked on a log entry. */
public interface EntryTimer {

    /**
     * Returns the ages of an entry's stages. Only the release thread may call it, as it releases a result of that entry.
     *
     * @param receivedNanos when the request arrived, by {@link System#nanoTime}
     */
    InputTiming.Builder timing(long index, long receivedNanos);
}
