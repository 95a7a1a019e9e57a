package io.dsfm.ratis.bench;

/** The Ratis transports that the baseline can use, by their names in Ratis. */
public enum PlainTransport {
    /** gRPC over HTTP/2. */
    GRPC,
    /** The Ratis protocol over Netty. */
    NETTY
}
