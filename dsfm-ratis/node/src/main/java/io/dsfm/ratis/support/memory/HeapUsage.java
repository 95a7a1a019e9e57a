package io.dsfm.ratis.support.memory;

/**
 * A reading of a {@link HeapGauge}.
 *
 * @param percent an upper estimate of the live data. Below {@link HeapGauge#WARN_PERCENT}, it includes garbage
 * @param maxMebibytes the heap's size limit; 0 if the heap is not measured
 */
public record HeapUsage(Pressure pressure, int percent, int maxMebibytes) {

    public static final HeapUsage UNKNOWN = new HeapUsage(Pressure.NORMAL, 0, 0);

    private static final Pressure[] PRESSURES = Pressure.values();

    /** In ascending order, which is part of the encoding. */
    public enum Pressure {
        /** The heap has room. */
        NORMAL,
        /** An operator should act. */
        HIGH,
        /** The state must not grow by further commands. */
        FULL,
        /** The state has grown even so, and timers must wait too. */
        CRITICAL;

        public boolean isAtLeast(Pressure other) {
            return compareTo(other) >= 0;
        }
    }

    public boolean isKnown() {
        return maxMebibytes > 0;
    }

    /** The form in shared memory. {@link #UNKNOWN} is 0. */
    @SuppressWarnings("EnumOrdinal") // the order is documented as part of the format
    public long encode() {
        return (long) maxMebibytes << Integer.SIZE | (long) percent << Byte.SIZE | pressure.ordinal();
    }

    /** Returns {@link #UNKNOWN} for a pressure that this version does not have. */
    public static HeapUsage decode(long bits) {
        int code = (int) bits & 0xff;
        return bits == 0 || code >= PRESSURES.length
                ? UNKNOWN
                : new HeapUsage(PRESSURES[code], (int) bits >>> Byte.SIZE & 0xff, (int) (bits >>> Integer.SIZE));
    }

    /** The fields for a message. */
    public String describe() {
        return "livePercent=" + percent + ", maxHeapMiB=" + maxMebibytes;
    }
}
