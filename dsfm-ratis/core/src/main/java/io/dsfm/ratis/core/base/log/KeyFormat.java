package io.dsfm.ratis.core.base.log;

/** How a group stores its idempotency keys. The log names a format by the feature level that has introduced it. */
public enum KeyFormat {
    /** Records of a fixed size with one size limit, as in snapshot format 3. */
    FIXED(1),
    /** Compact records with a soft limit, as in snapshot format 4. */
    COMPACT(2),
    /** Like {@link #COMPACT}, and the log also has the text of each key. */
    COMPACT_WITH_TEXT(6);

    final int featureLevel;

    KeyFormat(int featureLevel) {
        this.featureLevel = featureLevel;
    }

    static KeyFormat of(int featureLevel) {
        for (KeyFormat format : values()) {
            if (format.featureLevel == featureLevel) {
                return format;
            }
        }
        throw new IllegalArgumentException("unknown format of idempotency keys: featureLevel=" + featureLevel);
    }
}
