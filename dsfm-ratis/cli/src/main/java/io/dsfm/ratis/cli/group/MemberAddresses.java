package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.config.HostPort;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the addresses of a new node, which must match its configuration. */
final class MemberAddresses {

    @Option(
            names = "--raft-address",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The new node's address for other nodes.")
    HostPort raft;

    @Option(
            names = "--client-address",
            required = true,
            paramLabel = "HOST:PORT",
            description = "The new node's address for clients.")
    HostPort client;

    @Option(
            names = "--http-address",
            paramLabel = "HOST:PORT",
            description = "The new node's address for the live page and monitoring, if it has one.")
    @Nullable
    HostPort http;
}
