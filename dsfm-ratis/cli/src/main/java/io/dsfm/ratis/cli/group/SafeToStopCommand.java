package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.cli.connect.GroupWait;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.cli.group.StopRule.Outcome;
import io.dsfm.ratis.cli.group.StopRule.Verdict;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StopNotice;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code dsfm safe-to-stop}: waits until a node can be stopped without interrupting the group ({@link StopRule}).
 *
 * <p>The command announces the stop at the node, and only then polls for the last time. Of two commands that run at
 * once, at least one therefore sees the other's announcement. If both do, both cancel and retry after a random pause.
 */
@Command(
        name = "safe-to-stop",
        defaultValueProvider = GroupWait.LongDeadline.class,
        description = {
            "Waits until a node can be stopped without interrupting the group.",
            "Succeeds once the other voters include a quorum that is ready and has caught up. The node then counts as stopped for other such commands, until it restarts or for 60 seconds. The command does not stop the node.",
            "Exits with 1 if stopping is still unsafe at the deadline, and immediately if the group has fewer than three voters, or no variant can restore the snapshots."
        })
public final class SafeToStopCommand extends GroupCommand {

    private static final long BACKOFF_MILLIS_MAX = 1_000;

    @Parameters(paramLabel = "NODE", arity = "0..1", description = "The node to stop (default: the node in --config).")
    private @Nullable String named;

    @Option(names = "--check", description = "Only check, without counting the node as stopped afterwards.")
    private boolean isCheck;

    @Option(
            names = "--ignore-snapshots",
            description = "Succeed even if no variant can restore the snapshots, to roll out the fix.")
    private boolean ignoresSnapshots;

    private final StopNotice notice = StopNotice.newBuilder()
            .setNoticeId(ThreadLocalRandom.current().nextLong())
            .build();

    @Override
    public Integer call() throws Exception {
        String node = named != null ? named : group.nodeName();
        if (node == null) {
            throw usageError("name the node to stop, or give its configuration with --config FILE");
        }
        GroupWait wait = new GroupWait(group, err());
        StopRule rule = new StopRule(node, ignoresSnapshots);
        rule.judge(wait.poll()); // the baseline, so that even a short deadline gets a verdict
        while (true) {
            List<NodeAnswer<Status>> answers = wait.poll();
            Verdict verdict = rule.judge(answers);
            if (verdict.outcome() == Outcome.SAFE && !isCheck) {
                verdict = confirm(node, answers, rule, wait, verdict);
            }
            if (verdict.outcome() == Outcome.NOT_A_MEMBER && named != null) {
                throw CommandException.usage("no such node: found '" + node + "'; " + verdict.reason());
            }
            if (verdict.outcome() == Outcome.SAFE || verdict.outcome() == Outcome.NOT_A_MEMBER) {
                print("it is safe to stop " + node + ": " + verdict.reason());
                return ExitCode.OK.code();
            }
            if (verdict.outcome() == Outcome.NEVER || !wait.pause(verdict.reason())) {
                throw CommandException.failed("stopping " + node + " would interrupt the group: " + verdict.reason());
            }
        }
    }

    /** Announces the stop and judges again. A node that is down, or too old for announcements, needs no second look. */
    private Verdict confirm(String node, List<NodeAnswer<Status>> answers, StopRule rule, GroupWait wait, Verdict safe)
            throws Exception {
        NodeAddress target = answers.stream()
                .filter(answer -> answer.value() != null
                        && answer.value().hasReady()
                        && answer.value().getNode().equals(node))
                .map(NodeAnswer::address)
                .findFirst()
                .orElse(null);
        if (target == null) {
            return safe;
        }
        NodeAnswer<?> announced = wait.ask(target, client -> client.announceStop(notice));
        Verdict verdict = !announced.isOk()
                ? new Verdict(Outcome.NOT_YET, "cannot announce the stop: " + announced.reason())
                : rule.judgeAgain(wait.poll());
        if (verdict.outcome() != Outcome.SAFE) {
            StopNotice cancellation = notice.toBuilder().setCancel(true).build();
            wait.ask(target, client -> client.announceStop(cancellation));
            Thread.sleep(ThreadLocalRandom.current().nextLong(BACKOFF_MILLIS_MAX));
        }
        return verdict;
    }
}
