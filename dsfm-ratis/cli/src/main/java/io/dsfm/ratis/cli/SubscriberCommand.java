package io.dsfm.ratis.cli;

import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.statemachine.StateMachineProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base of a command in another module that follows the result stream until it is stopped. It has the connection
 * options of the built-in commands, and logs at INFO. Create no logger before {@code call}, which would fix the level.
 *
 * <p>Threading: the main thread.
 */
public abstract class SubscriberCommand extends GroupCommand {

    /** Returns stream options with the addresses, the expected group and the TLS settings. */
    protected final StreamOptions.Builder streamOptions() throws ConfigException {
        return StreamOptions.builder(group.addresses())
                .group(group.group())
                .groupId(group.groupId())
                .tls(group.tls());
    }

    /** Returns the formats of a service's versions; {@code jars} is called only if the group does not know enough. */
    protected final GroupFormats groupFormats(String application, Supplier<List<StateMachineProvider>> jars)
            throws ConfigException {
        return GroupFormats.of(group, application, jars);
    }

    /** Returns the instances in the file that {@code --config} names; empty without one. */
    protected final List<InstanceProfile> configuredInstances() throws ConfigException {
        NodeConfig config = group.config();
        return config == null ? List.of() : config.instances();
    }

    /** Returns {@code --deadline}, or null unless it is on the command line. */
    protected final @Nullable Duration givenDeadline() {
        return spec.commandLine().getParseResult().hasMatchedOption("--deadline") ? group.deadline() : null;
    }

    protected final Map<String, String> environment() {
        return program().environment();
    }
}
