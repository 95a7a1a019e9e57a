package io.dsfm.ratis.cli.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.upgrade.DifferencesText.Found;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Welcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * The steps of a deploy on one group, up to the {@link VersionSwitch}.
 *
 * <p>Threading: one thread at a time.
 */
final class GroupDeploy {

    private static final int CHUNK_BYTES = 512 << 10;
    private static final long POLL_MILLIS = 500;
    private static final int POLLS_PER_REPORT = 20;

    private final SwitchCommand command;
    private final GroupOptions group;
    private List<NodeAddress> nodes = List.of();

    GroupDeploy(SwitchCommand command, GroupOptions group) {
        this.command = command;
        this.group = group;
    }

    /** Finds the nodes, and fails unless all that are running accept deploys. It comes before any other step. */
    void connect() throws Exception {
        nodes = NodeRequests.currentMembers(group);
        for (Welcome node : ask(NodeRequests.WELCOME)) {
            if (!node.getSupportsDeploy()) {
                throw CommandException.failed(
                        node.getNode() + " runs an earlier version of dsfm that cannot deploy: upgrade it first");
            }
        }
        ask(DeployAction.DEPLOY_STATUS); // every node must agree before one changes
    }

    void abandon() throws Exception {
        int version = ask(DeployAction.DEPLOY_ABANDON).stream()
                .mapToInt(DeployReply::getVersion)
                .reduce(0, Math::max);
        print(version == 0 ? "no jar is waiting to be activated" : "abandoned version " + version);
    }

    /** Returns the leader's active and previous version. */
    DeployReply versions() throws Exception {
        nodes = List.of(GroupLeader.await(group).address());
        return ask(DeployAction.DEPLOY_STATUS).get(0);
    }

    /** Sends a jar to every node, and returns its version and fingerprint; empty if the group already runs it. */
    Optional<DeployReply> stage(Path jar, boolean isWithoutShadow) throws Exception {
        DeployRequest whole = DeployRequest.newBuilder()
                .setSha256(StoredJar.sha256(jar))
                .setSizeBytes(Files.size(jar))
                .setWithoutShadow(isWithoutShadow)
                .build();
        print("sending " + jar + " to " + nodes.stream().map(NodeAddress::node).collect(Collectors.joining(", "))
                + ": sha256=" + whole.getSha256());
        List<DeployReply> replies =
                ask(client -> send(jar, whole, group.progress().follow(client)));
        DeployReply staged = replies.get(0);
        if (replies.stream().allMatch(reply -> reply.getActiveVersion() == reply.getVersion())) {
            print("the group already runs this jar as version " + staged.getVersion());
            return Optional.empty();
        }
        return Optional.of(staged);
    }

    /** Waits until the shadows of a staged version have caught up, and shows what they have found. */
    void compare(int version) throws Exception {
        print("version " + version + " runs as a shadow");
        awaitShadows();
        showDifferences(version);
    }

    private void print(String text) {
        command.print(group, text);
    }

    private void printError(String text) {
        command.printError(group, text);
    }

    private CompletableFuture<DeployReply> send(Path jar, DeployRequest whole, NodeClient client) {
        ByteProgress progress =
                new ByteProgress(command.err(), "sent to " + client.welcome().getNode(), System::nanoTime);
        try (FileChannel in = FileChannel.open(jar)) {
            for (long offset = 0; offset < whole.getSizeBytes(); ) {
                ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
                if (in.read(chunk, offset) < 0) {
                    break; // the file has changed, and the node's checksum will say so
                }
                progress.add(chunk.position());
                offset = client.deploy(whole.toBuilder()
                                .setAction(DeployAction.DEPLOY_UPLOAD)
                                .setOffset(offset)
                                .setData(ByteString.copyFrom(chunk.flip()))
                                .build())
                        .join()
                        .getOffset();
            }
        } catch (IOException | CompletionException e) {
            return CompletableFuture.failedFuture(e);
        }
        return client.deploy(
                whole.toBuilder().setAction(DeployAction.DEPLOY_STAGE).build());
    }

    private void awaitShadows() throws Exception {
        for (int polls = 1; ; polls++) {
            LongSummaryStatistics busy = ask(DeployAction.DEPLOY_STATUS).stream()
                    .filter(DeployReply::getComparing)
                    .mapToLong(DeployReply::getCompared)
                    .summaryStatistics();
            if (busy.getCount() == 0) {
                return;
            }
            if (polls % POLLS_PER_REPORT == 0) {
                printError("waiting for the shadows to restore the state and catch up: compared=" + busy.getMin());
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    private void showDifferences(int version) throws Exception {
        List<Found> found = Found.in(ask(NodeClient::differences).stream())
                .filter(each -> each.comparison().getLaterVersion() == version)
                .toList();
        DifferencesText.lines(found).forEach(this::print);
        if (found.stream().allMatch(each -> each.comparison().getCompared() == 0)) {
            printError("warning: no input was compared, so the versions may still differ");
        }
    }

    private List<DeployReply> ask(DeployAction action) throws Exception {
        return ask(client ->
                client.deploy(DeployRequest.newBuilder().setAction(action).build()));
    }

    /** Asks all nodes, and skips those that are down. Any refusal ends the command. */
    private <T> List<T> ask(NodeRequests.Request<T> request) throws Exception {
        List<NodeAnswer<T>> answers = NodeRequests.ask(nodes, group, request);
        NodeRequests.requirePermitted(answers);
        for (NodeAnswer<T> answer : answers) {
            if (answer.exitCode() == ExitCode.FAILED) {
                String detail = answer.refusal().getDetail();
                throw CommandException.failed(answer.address() + ": " + (detail.isEmpty() ? answer.reason() : detail));
            } else if (!answer.isOk()) {
                printError("warning: skipping " + answer.address() + ": " + answer.reason());
            }
        }
        NodeRequests.requireAnyAnswer(answers);
        nodes = answers.stream()
                .filter(NodeAnswer::isOk)
                .map(NodeAnswer::address)
                .toList();
        return NodeAnswer.values(answers).toList();
    }
}
