package io.dsfm.ratis.cli.pairs;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.common.FailureReport;
import io.dsfm.ratis.cli.common.OutputException;
import io.dsfm.ratis.cli.connect.GroupCommand;
import io.dsfm.ratis.config.HostPort;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "calls",
        description = {
            "Shows the cross-group calls, and continues them after a restore.",
            "For a stopped pair, it lists the calls that were lost or would repeat. It also lists unresolved calls. It finds the peers in --shards, or in the keys 'shards' and 'calls' of --config.",
            "Exits with 10 if a pair remains stopped or a call unresolved."
        })
public final class CallsCommand extends GroupCommand {

    private static final String ALL = "all";

    @Option(names = "--peer", paramLabel = "NAME", description = "Only the pairs with this group, by its first name.")
    private @Nullable String peer;

    @Option(
            names = "--peer-nodes",
            paramLabel = "HOST:PORT",
            split = ",",
            description = "The client addresses of --peer, if no file has them.")
    private List<HostPort> peerNodes = List.of();

    @Option(
            names = "--continue",
            description = "List the lost calls of each stopped pair, and then continue it. Safe to repeat.")
    private boolean continues;

    @Option(
            names = "--resolve",
            paramLabel = "ID",
            description =
                    "Run the reply handler of this unresolved call, or with 'all' of each whose outcome is known.")
    private @Nullable String resolves;

    @Option(
            names = "--outcome",
            paramLabel = "TEXT",
            description =
                    "The outcome for --resolve, if it is unknown: the response as JSON, or 'rejected: CODE: MESSAGE'.")
    private @Nullable String outcome;

    @Option(names = "--drop", description = "With --resolve ID, delete the call without running its reply handler.")
    private boolean drops;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    /** The first failure, or else {@link ExitCode#CALLS_WAITING} if anything is left for the operator. */
    private ExitCode exitCode = ExitCode.OK;

    @Override
    public Integer call() throws Exception {
        checkOptions();
        CallsReport report = new CallsReport(this::print, json);
        try (Survey survey = Survey.of(group, peer, peerNodes)) {
            survey.failures().forEach(this::onFailure);
            List<GroupPair> pairs = survey.pairs();
            if (peer != null && pairs.isEmpty() && survey.failures().isEmpty()) {
                throw usageError("--peer: found '" + peer + "'; accepted: a peer that 'dsfm calls' lists");
            }
            if (resolves == null) {
                show(pairs, report);
            } else {
                resolve(pairs, report);
            }
        } catch (OutputException e) {
            if (!continues && resolves == null) {
                throw e;
            }
            // A closed pipe would otherwise count as success.
            throw CommandException.failed(e.getMessage() + "; the command stopped early, so run it again", e);
        }
        return exitCode.code();
    }

    private void checkOptions() {
        if (peer == null && !peerNodes.isEmpty()) {
            throw usageError("--peer-nodes requires --peer NAME");
        }
        if (continues && resolves != null) {
            throw usageError("--continue and --resolve are mutually exclusive");
        }
        if (drops && outcome != null) {
            throw usageError("--drop and --outcome are mutually exclusive");
        }
        if ((drops || outcome != null) && (resolves == null || resolves.equals(ALL))) {
            throw usageError((drops ? "--drop" : "--outcome") + " requires --resolve with the id of one call");
        }
    }

    private void show(List<GroupPair> pairs, CallsReport report) throws InterruptedException {
        report.pairs(pairs);
        for (GroupPair pair : pairs) {
            if (!pair.isRunning()) {
                attempt(name(pair), () -> showStopped(pair, report));
            }
            for (Direction direction : pair.directions()) {
                attempt(name(pair), () -> showUnresolved(direction, report));
            }
            pair.disconnect();
        }
    }

    private void showStopped(GroupPair pair, CallsReport report) throws Exception {
        report.stopped(pair);
        if (pair.far() != null) {
            Losses.list(pair, report);
        }
        String obstacle = pair.obstacle();
        if (!obstacle.isEmpty()) {
            leaveToOperator(name(pair) + " cannot continue yet: " + obstacle);
        } else if (continues) {
            pair.resume();
            report.continued(pair);
        } else {
            leaveToOperator(name(pair) + " wait for --continue; save this list, and repair the lost calls' effects");
        }
    }

    private void showUnresolved(Direction direction, CallsReport report) throws Exception {
        List<UnresolvedCall> calls = UnresolvedCall.of(direction);
        if (!calls.isEmpty()) {
            report.unresolved(direction, calls, direction.format());
            leaveToOperator(direction.sender().name() + " has unresolved calls to " + direction.peer()
                    + "; use --resolve: calls=" + calls.size());
        }
    }

    private void resolve(List<GroupPair> pairs, CallsReport report) throws Exception {
        boolean isAll = ALL.equals(resolves);
        for (GroupPair pair : pairs) {
            for (Direction direction : pair.directions()) {
                if (isAll) {
                    attempt(name(pair), () -> resolveAll(direction, report));
                } else if (resolves.startsWith(direction.peer() + ":")) {
                    for (UnresolvedCall call : UnresolvedCall.of(direction)) {
                        if (call.id().equals(resolves)) {
                            resolve(call, report);
                            exitCode = ExitCode.OK; // other groups' failures do not matter for this call
                            return;
                        }
                    }
                }
            }
            pair.disconnect();
        }
        if (!isAll) {
            throw new CommandException(
                    exitCode == ExitCode.OK ? ExitCode.FAILED : exitCode,
                    "no such unresolved call: found '" + resolves + "'; accepted: '" + ALL
                            + "', or an id that 'dsfm calls' lists");
        }
    }

    private void resolveAll(Direction direction, CallsReport report) throws Exception {
        for (UnresolvedCall call : UnresolvedCall.of(direction)) {
            if (call.call().outcome() == null) {
                leaveToOperator(unknownOutcome(call));
                continue;
            }
            try {
                resolve(call, report);
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.FAILED) {
                    throw e;
                }
                onFailure(call.id(), e); // one handler that still fails must not hold up the others
            }
        }
    }

    private void resolve(UnresolvedCall call, CallsReport report) throws Exception {
        if (drops) {
            call.drop();
        } else if (outcome != null) {
            call.resolve(outcome);
        } else if (call.call().outcome() != null) {
            call.resolve();
        } else {
            throw CommandException.failed(unknownOutcome(call));
        }
        report.resolved(call, drops);
    }

    private static String unknownOutcome(UnresolvedCall call) {
        return "the outcome of " + call.id() + " is unknown; find it out at "
                + call.direction().peer() + ", and use --resolve with that id and --outcome or --drop";
    }

    private interface Step {
        void run() throws Exception;
    }

    /** One pair's failure must not hold up the other pairs. */
    private void attempt(String subject, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (OutputException | InterruptedException e) {
            throw e;
        } catch (Exception e) {
            onFailure(subject, e);
        }
    }

    private void onFailure(String subject, Exception failure) {
        ExitCode code = FailureReport.exitCode(failure);
        warn(subject + ": " + (code == ExitCode.INTERNAL ? failure : failure.getMessage()));
        if (exitCode == ExitCode.OK || exitCode == ExitCode.CALLS_WAITING) {
            exitCode = code;
        }
    }

    private void leaveToOperator(String message) {
        warn(message);
        if (exitCode == ExitCode.OK) {
            exitCode = ExitCode.CALLS_WAITING;
        }
    }

    private void warn(String message) {
        printError(spec.qualifiedName() + ": " + message);
    }

    private static String name(GroupPair pair) {
        return pair.near().name() + " and " + pair.peer();
    }
}
