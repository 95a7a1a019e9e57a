package io.dsfm.maelstrom.harness.net;

import io.dsfm.maelstrom.protocol.ErrorCode;

/** Thrown when a request fails or times out. */
public final class RpcException extends Exception {

    private static final long serialVersionUID = 1L;

    private final int code;

    public RpcException(int code, String text) {
        super(code + " " + text);
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Whether the operation definitely had no effect and never will. */
    public boolean isDefinite() {
        return ErrorCode.isDefinite(code);
    }
}
