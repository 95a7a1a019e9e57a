package io.dsfm.ratis.loader;

/** The kind of a file, which settles some spellings that would otherwise have two readings. */
enum Origin {
    /** A table dump, whose bytes are Base64. */
    DUMP,
    /** {@code COPY}'s text format or a table of {@code psql}, with decimal points and hexadecimal bytes. */
    POSTGRES,
    /** Commas and pandas' unnamed index column, with decimal points and Python's {@code None}. */
    PANDAS,
    /** Other CSV with commas, which normally has decimal points. */
    COMMAS,
    /** CSV with semicolons, which normally has decimal commas. */
    SEMICOLONS,
    /** Cells between tabs or bars. */
    TABS,
    JSON
}
