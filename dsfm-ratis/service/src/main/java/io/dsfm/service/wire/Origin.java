package io.dsfm.service.wire;

/** Where encoded bytes come from, which decides how strictly they are checked. */
enum Origin {
    /** A request. The depth leaves a handler room to wrap it in a row, event or reply. */
    CLIENT(Canonical.REQUEST_DEPTH_MAX),
    /** The Protobuf library, which encoded a handler's message. */
    LIBRARY(Canonical.DEPTH_MAX);

    final int depthMax;

    Origin(int depthMax) {
        this.depthMax = depthMax;
    }
}
