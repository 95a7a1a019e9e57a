package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.common.DsfmCommand;
import io.dsfm.statemachine.TextFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** The base of the commands that connect to a running group. */
public abstract class GroupCommand extends DsfmCommand {

    @Mixin
    public GroupOptions group;

    /** Prints text about one group. If the command covers several shards, each line starts with the shard's name. */
    public final void print(GroupOptions about, String text) {
        print(labelled(about, text));
    }

    /** Like {@link #print(GroupOptions, String)}, on standard error. */
    public final void printError(GroupOptions about, String text) {
        printError(labelled(about, text));
    }

    private String labelled(GroupOptions about, String text) {
        if (!group.coversAllShards()) {
            return text;
        }
        return text.lines()
                .map(line -> about.shardName() + ": " + line)
                .collect(Collectors.joining(System.lineSeparator()));
    }

    /**
     * Parses a request with the active version's format. A restarting node first runs the version of its snapshot, so a
     * request is invalid only if the version of a ready leader says so too.
     */
    public final byte[] parseRequest(List<String> words, Formats formats, BiFunction<TextFormat, String, byte[]> parser)
            throws Exception {
        return parseRequest(group, words, formats, parser);
    }

    /** Like {@link #parseRequest(List, Formats, BiFunction)}, with the formats of {@code source}, such as one shard. */
    public final byte[] parseRequest(
            GroupOptions source, List<String> words, Formats formats, BiFunction<TextFormat, String, byte[]> parser)
            throws Exception {
        TextFormat first = formats.active();
        try {
            return parseWords(words, first, line -> parser.apply(first, line));
        } catch (ParameterException invalid) {
            if (!formats.isVersioned() || !becomesReady(source) || !formats.refresh()) {
                throw invalid;
            }
            TextFormat current = formats.active();
            return parseWords(words, current, line -> parser.apply(current, line));
        }
    }

    private static boolean becomesReady(GroupOptions source) throws Exception {
        try {
            GroupLeader.awaitReady(source);
            return true;
        } catch (CommandException unreachable) {
            return false;
        }
    }
}
