package io.dsfm.ratis.cli.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.ByteProgress;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.connect.NodeRequests;
import io.dsfm.ratis.cli.upgrade.DifferencesText.Found;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.proto.DeployAction;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Welcome;
import java.io.Console;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code dsfm deploy}: takes a running group to the version in a jar, or back. */
@Command(
        name = "deploy",
        description = {
            "Sends a jar to every node, runs it as a shadow, and activates it when told to.",
            "Shows the differences and runs the checks of 'dsfm activate'. Then it asks on a terminal; otherwise the shadow keeps running unless --activate is given. It is safe to interrupt and to repeat. The nodes need 'deploy: on'."
        })
public final class DeployCommand extends SwitchCommand {

    private static final int CHUNK_BYTES = 512 << 10;
    private static final long POLL_MILLIS = 500;
    private static final int POLLS_PER_REPORT = 20;

    @Parameters(arity = "0..1", paramLabel = "JAR", description = "The application, with its dependencies.")
    private @Nullable Path file;

    @Option(names = "--activate", description = "Activate the version without asking, if it passes the checks.")
    private boolean activates;

    @Option(names = "--no-shadow", description = "Do not compare the versions. The other checks still apply.")
    private boolean isWithoutShadow;

    @Option(names = "--rollback", description = "Go back to the version that ran before the last upgrade.")
    private boolean isRollback;

    @Option(names = "--abandon", description = "Stop the shadow of a jar that was not activated, and delete the jar.")
    private boolean isAbandon;

    private List<NodeAddress> nodes = List.of();

    @Override
    public Integer call() throws Exception {
        int actions = Collections.frequency(List.of(file != null, isRollback, isAbandon), true);
        boolean hasStrayOption = isAbandon && (isDryRun || activates);
        if (actions != 1 || hasStrayOption) {
            throw usageError(
                    "accepted: exactly one of JAR, --rollback and --abandon; --abandon takes no --activate or --dry-run");
        }
        if (file != null && Fingerprint.ofContent(file) == 0) {
            throw CommandException.usage((Files.exists(file) ? "not a readable jar: " : "no such file: ") + file);
        }
        nodes = NodeRequests.currentMembers(group);
        for (Welcome node : ask(NodeRequests.WELCOME)) {
            if (!node.getSupportsDeploy()) {
                throw CommandException.failed(
                        node.getNode() + " runs an earlier version of dsfm that cannot deploy: upgrade it first");
            }
        }
        ask(DeployAction.DEPLOY_STATUS); // every node must agree before one changes
        if (file != null) {
            deploy(file);
        } else if (isRollback) {
            rollBack();
        } else {
            int version = ask(DeployAction.DEPLOY_ABANDON).stream()
                    .mapToInt(DeployReply::getVersion)
                    .reduce(0, Math::max);
            print(version == 0 ? "no jar is waiting to be activated" : "abandoned version " + version);
        }
        return ExitCode.OK.code();
    }

    private void rollBack() throws Exception {
        nodes = List.of(GroupLeader.await(group).address());
        DeployReply leader = ask(DeployAction.DEPLOY_STATUS).get(0);
        int previous = leader.getPreviousVersion();
        if (previous == 0) {
            throw CommandException.failed("nothing to roll back: no deployed jar has been activated");
        } else if (previous > leader.getActiveVersion()) {
            print("the group has already gone back from version " + previous + " to " + leader.getActiveVersion()
                    + "; to go further, deploy the earlier jar");
        } else {
            switchTo(previous, null, isDryRun);
        }
    }

    private void deploy(Path jar) throws Exception {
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
            return;
        }
        String next = "Activate it with 'dsfm deploy " + jar + " --activate', or cancel with 'dsfm deploy --abandon'.";
        if (!isWithoutShadow) {
            print("version " + staged.getVersion() + " runs as a shadow");
            awaitShadows();
            showDifferences(staged.getVersion());
        }
        boolean isTrialOnly = isDryRun || !activates;
        try {
            switchTo(staged.getVersion(), staged.getJar(), isTrialOnly);
        } catch (CommandException e) {
            throw new CommandException(
                    e.exitCode(),
                    e.getMessage() + System.lineSeparator()
                            + "Repeat the command, deploy a corrected jar, or cancel with 'dsfm deploy --abandon'.",
                    e);
        }
        boolean mayAsk = !isDryRun && !activates;
        if (mayAsk && isConfirmed(staged.getVersion())) {
            switchTo(staged.getVersion(), staged.getJar(), false);
        } else if (isTrialOnly) {
            print((isWithoutShadow ? "" : "The shadow keeps running; 'dsfm differences' shows its findings. ") + next);
        }
    }

    private CompletableFuture<DeployReply> send(Path jar, DeployRequest whole, NodeClient client) {
        ByteProgress progress =
                new ByteProgress(err(), "sent to " + client.welcome().getNode(), System::nanoTime);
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

    /** Asks the operator, if there is a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private static boolean isConfirmed(int version) throws ReflectiveOperationException {
        Console console = System.console();
        if (console == null || !isTerminal(console)) {
            return false;
        }
        String answer = console.readLine("Activate version %d? [y/N] ", version);
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    /** Java 22 to 24 also have a console without a terminal, and a method that says so. */
    private static boolean isTerminal(Console console) throws ReflectiveOperationException {
        return Runtime.version().feature() < 22
                || (boolean) Console.class.getMethod("isTerminal").invoke(console);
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
                String detail = answer.reason().replaceFirst("(?s).*?detail=(.*), leader=.*", "$1");
                throw CommandException.failed(answer.address() + ": " + detail);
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
