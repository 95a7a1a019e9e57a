package io.dsfm.service.schema;

import java.io.IOException;

/** What all versions so far have stored and promised. */
public final class Catalog {

    private Catalog() {}

    /** The catalog of a first version. */
    public static Catalog of(Schema schema) {
        return new Catalog();
    }

    /** Returns the bytes. */
    public byte[] encode() {
        return new byte[] {1};
    }

    /** Decodes a catalog. */
    public static Catalog decode(byte[] bytes) {
        return new Catalog();
    }

    /** Adds a version. */
    public Catalog evolve(Schema next) throws IOException {
        return this;
    }

    /** Forgets a table. */
    public Catalog withoutTable(String name) {
        return this;
    }
}
