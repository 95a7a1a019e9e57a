/** The DSFM client: submits inputs and queries to a replicated state machine and subscribes to its results. */
// Protobuf has no module descriptor
@SuppressWarnings({"module", "requires-automatic", "requires-transitive-automatic"})
module io.dsfm.client {
    requires transitive com.google.protobuf;
    requires transitive io.dsfm.statemachine;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.resolver;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires static org.jspecify;
    requires org.slf4j;
    requires org.snakeyaml.engine;

    exports io.dsfm.ratis.client;
    exports io.dsfm.ratis.config;
    exports io.dsfm.ratis.proto;
    exports io.dsfm.ratis.stream;
    exports io.dsfm.ratis.tls;
    exports io.dsfm.ratis.wire;
}
