/** The DSFM client: submits inputs and queries to a replicated state machine and subscribes to its results. */
module io.dsfm.client {
    requires transitive io.dsfm.statemachine;
    requires java.logging;
    requires java.naming;
    requires jdk.unsupported;
    requires static jdk.jfr;

    exports io.dsfm.ratis.client;
    exports io.dsfm.ratis.config;
    exports io.dsfm.ratis.proto;
    exports io.dsfm.ratis.stream;
    exports io.dsfm.ratis.tls;
    exports io.dsfm.ratis.wire;
    // The messages in io.dsfm.ratis.proto inherit public methods from here.
    exports io.dsfm.shaded.com.google.protobuf;

    uses io.dsfm.shaded.org.slf4j.spi.SLF4JServiceProvider;

    provides io.dsfm.shaded.org.slf4j.spi.SLF4JServiceProvider with
            io.dsfm.shaded.log.ProgramLog;
}
