package io.dsfm.ratis.wire;

import io.dsfm.ratis.proto.Hello;

/** The constants of the client protocol. */
public final class WireProtocol {

    /** The first field of the first frame: "DSFM" in ASCII. */
    public static final int MAGIC = 0x4453464d;

    /** The newest protocol version that this build supports. */
    public static final int VERSION = 1;

    public static final ProtocolRange VERSIONS = new ProtocolRange(1, VERSION);

    /** The size of a frame's length prefix. */
    public static final int LENGTH_BYTES = 4;

    /** The size limit of the first frame, excluding the prefix. It is small because the peer is still unknown. */
    public static final int HELLO_FRAME_BYTES = 1 << 10;

    /** The size limit of frames sent to a client, excluding the prefix. It fits the largest allowed result. */
    public static final int NODE_FRAME_BYTES = 64 << 20;

    private static final int SMALLEST_FRAME_LIMIT_BYTES = 1 << 20;
    private static final int FRAME_OVERHEAD_BYTES = 64 << 10;

    private WireProtocol() {}

    /** Returns the size limit of frames sent to a node, excluding the prefix, for the given input size limit. */
    public static int clientFrameBytes(int inputBytes) {
        return Math.max(SMALLEST_FRAME_LIMIT_BYTES, Math.addExact(inputBytes, FRAME_OVERHEAD_BYTES));
    }

    /** Returns a client's first frame. An empty group name accepts any group. */
    public static Hello hello(String group) {
        return Hello.newBuilder()
                .setMagic(MAGIC)
                .setProtocolVersion(VERSIONS.oldest())
                .setNewestProtocolVersion(VERSIONS.newest())
                .setGroup(group)
                .build();
    }
}
