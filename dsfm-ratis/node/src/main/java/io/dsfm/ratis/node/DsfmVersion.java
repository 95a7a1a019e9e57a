package io.dsfm.ratis.node;

/** The version of DSFM that a node reports. It is a constant because repackaging may drop a jar's metadata. */
final class DsfmVersion {

    /** {@code VersionTest} keeps this equal to the root POM's revision. */
    static final String CURRENT = "1.0.0";

    private DsfmVersion() {}
}
