package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.node.instance.feed.LogPins;

/**
 * Keeps the log while a shadow restores both versions, and then for as long again. So even a shadow that keeps falling
 * behind compares half of the time.
 *
 * <p>Threading: the shadow's thread.
 */
final class RestorePin {

    private final LogPins.Pin pin;
    private final long startNanos;
    private long restoreNanos = Long.MAX_VALUE;

    RestorePin(LogPins.Pin pin, long startNanos) {
        this.pin = pin;
        this.startNanos = startNanos;
    }

    void moveTo(long executedIndex) {
        pin.moveTo(executedIndex);
    }

    void onExecuted(boolean isComparing, long nowNanos) {
        long elapsedNanos = nowNanos - startNanos;
        restoreNanos = isComparing ? Math.min(restoreNanos, elapsedNanos) : restoreNanos;
        if (elapsedNanos / 2 > restoreNanos) {
            pin.close();
        }
    }

    void onCaughtUp(boolean isComparing) {
        if (isComparing) {
            pin.close();
        }
    }
}
