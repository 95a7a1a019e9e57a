package io.dsfm.sample.matching.domain;

/** Constants of the snapshot format. The specification describes the layout. */
final class SnapshotFormat {

    /** "DSFMBOOK" in ASCII. */
    static final long MAGIC = 0x4453_464d_424f_4f4bL;

    static final int HEADER_BYTES = 56;
    static final int SYMBOL_BYTES = 112;
    static final int SECTION_BYTES = 4;
    static final int ORDER_BYTES = 40;
    static final int EXTENSION_BYTES = 32;
    static final int TRAILER_BYTES = 8;

    /** The bit, stored with the {@link OrderFlags}, that means an extension follows. */
    static final int EXTENDED = 8;

    /** The bit, stored with the {@link OrderFlags}, that means the filled quantity follows. */
    static final int FILLED_KNOWN = 16;

    static final int BUFFER_BYTES = 1 << 16;

    private SnapshotFormat() {}
}
