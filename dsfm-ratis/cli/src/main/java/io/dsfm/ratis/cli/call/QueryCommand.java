package io.dsfm.ratis.cli.call;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.cli.connect.GroupAnswers;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.client.DatedAnswer;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.statemachine.TextFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "query",
        description = {
            "Runs a read-only query and prints the answer.",
            "The query is linearizable: the answer reflects every result that any client has already seen."
        })
public final class QueryCommand extends GroupCommand {

    @Mixin
    private TextOptions text;

    @Option(
            names = "--from",
            paramLabel = "NODE",
            description =
                    "Query this learner or observer instead of the leader. The answer may be stale, and its maximum age is printed.")
    private @Nullable String from;

    @Parameters(
            arity = "1..*",
            paramLabel = "TEXT",
            description =
                    "The query, in the application's text format. Words are joined by spaces; put '--' before words that start with a hyphen.")
    private List<String> words;

    @Override
    public Integer call() throws Exception {
        if (group.coversAllShards()) {
            if (from != null) {
                throw usageError("--from names a node of one group, so it requires --shard NAME");
            }
            askOwner();
            return ExitCode.OK.code();
        }
        try (Formats formats = text.formats(group)) {
            byte[] query = parseRequest(words, formats, TextFormat::parseQuery);
            if (from == null) {
                askLeader(formats, query);
            } else {
                askNode(formats, from, query);
            }
        }
        return ExitCode.OK.code();
    }

    private void askLeader(Formats formats, byte[] query) throws Exception {
        try (GroupClient client = GroupClient.connect(group.clientOptions(newClientId(), 1, group.left()))) {
            ask(group, client, formats, query);
        }
    }

    private void askOwner() throws Exception {
        try (ShardRouting routing = new ShardRouting(group, text, newClientId(), 1)) {
            Formats any = routing.formats(routing.any());
            GroupOptions owner = routing.ownerOf(parseRequest(routing.any(), words, any, TextFormat::parseQuery));
            Formats own = routing.formats(owner); // it may run another version
            GroupClient client = routing.client().shard(owner.shardName());
            ask(owner, client, own, parseRequest(owner, words, own, TextFormat::parseQuery));
        }
    }

    private static long newClientId() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    /** An answer does not name its version, so the query is repeated if the version changed while it ran. */
    private void ask(GroupOptions target, GroupClient client, Formats formats, byte[] first) throws Exception {
        byte[] answer = GroupAnswers.await(client.query(first), target, "the query got no answer");
        while (formats.refresh()) {
            byte[] query = parseRequest(target, words, formats, TextFormat::parseQuery);
            answer = GroupAnswers.await(client.query(query), target, "the query got no answer");
        }
        print(new ResultText(formats, text.json()).answer(answer));
    }

    /** A learner or observer may run another version than the leader. */
    private void askNode(Formats formats, String node, byte[] query) throws Exception {
        NodeAddress target = NodeRequests.locate(group, node);
        DatedAnswer answer = ask(target, node, query);
        Welcome welcome = formats.isVersioned()
                ? NodeRequests.ask(target, group, NodeRequests.WELCOME).value()
                : null;
        TextFormat format = welcome == null ? formats.active() : formats.ofVersion(welcome.getSpecificationVersion());
        print(new ResultText(format, text.json()).answer(answer.answer()));
        printError(String.format(Locale.ROOT, "at most %.3f s old", answer.age().toNanos() / 1e9));
    }

    private DatedAnswer ask(NodeAddress target, String node, byte[] query) throws Exception {
        NodeAnswer<DatedAnswer> answer = NodeRequests.ask(target, group, client -> client.query(query));
        if (answer.value() == null) {
            throw new CommandException(
                    answer.exitCode(), "the query got no answer: node=" + node + ", reason=" + answer.reason());
        }
        return answer.value();
    }
}
