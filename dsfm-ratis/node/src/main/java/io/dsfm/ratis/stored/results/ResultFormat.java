package io.dsfm.ratis.stored.results;

/** Which {@linkplain Frame frames} a store writes. It reads both kinds. */
public enum ResultFormat {
    /** Each result is a record, which every version reads. */
    RECORDS,
    /** Most results are packed into blocks. Version 1.0 would discard them, so it must reject the data directory. */
    BLOCKS
}
