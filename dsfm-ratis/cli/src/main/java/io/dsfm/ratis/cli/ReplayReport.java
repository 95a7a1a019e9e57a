package io.dsfm.ratis.cli;

import io.dsfm.ratis.replay.ReplayEnd;
import io.dsfm.ratis.replay.ReplayListener;
import java.util.HexFormat;

/**
 * Reports a replay's progress and its end.
 *
 * <p>Threading: the thread that runs the replay.
 */
interface ReplayReport extends ReplayListener {

    /** Called when the replay has completed, whether or not it found a difference. */
    void onEnd(ReplayEnd end);

    static String hex(long digest) {
        return HexFormat.of().toHexDigits(digest);
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
