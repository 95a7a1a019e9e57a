package io.dsfm.ratis.cli.upgrade;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.FoundedMap;
import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.GroupOptions;
import io.dsfm.ratis.cli.connect.Shards;
import io.dsfm.ratis.proto.DeployReply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A deploy to all shards. Each step is taken on every shard before the next begins: connect, stage, compare and try, activate.
 * It keeps no record, because the shards' own versions show what is left to do.
 *
 * <p>Shards take a step one after the other, because their nodes may share a process, and a trial may need much memory.
 *
 * <p>Threading: the main thread.
 *
 * <p>Failure: the first shard that fails ends the command, whose message then lists the version of every shard.
 */
final class ShardDeploy {

    private static final String BEFORE_ACTIVATION =
            "This command has switched no shard. Repeat it, deploy a corrected jar, or cancel with --abandon.";
    private static final String UNFINISHED = "Repeat the command to finish.";
    private static final String UNFINISHED_UPGRADE = "Repeat the command to finish, or go back with --rollback.";

    private final SwitchCommand command;
    private final List<GroupOptions> shards;
    private final Map<GroupOptions, GroupDeploy> deploys = new LinkedHashMap<>();

    /** Decides whether to activate a version that has passed all checks. */
    interface Consent {
        boolean isGiven(int version) throws ReflectiveOperationException;
    }

    private interface Step {
        void run(GroupOptions shard) throws Exception;
    }

    private ShardDeploy(SwitchCommand command, List<GroupOptions> shards) {
        this.command = command;
        this.shards = shards;
        shards.forEach(shard -> deploys.put(shard, new GroupDeploy(command, shard)));
    }

    /** Fails unless the map is right, and every shard is up and accepts deploys. */
    static ShardDeploy connect(SwitchCommand command) throws Exception {
        ShardDeploy deploy = new ShardDeploy(command, command.group.shards());
        try {
            FoundedMap.verify(deploy.shards);
        } catch (CommandException e) {
            throw withAdvice(e, "Nothing was changed. With --shard NAME, the command acts on one shard.");
        }
        deploy.forEach(deploy.shards, shard -> deploy.deploys.get(shard).connect(), "Nothing was changed.");
        return deploy;
    }

    void abandon() throws Exception {
        forEach(shards, shard -> deploys.get(shard).abandon(), UNFINISHED);
    }

    /** Stages and checks a jar everywhere, and activates it if there is consent. */
    void deploy(Path jar, boolean isWithoutShadow, Consent consent) throws Exception {
        Map<GroupOptions, DeployReply> staged = new LinkedHashMap<>();
        forEach(
                shards,
                shard -> deploys.get(shard).stage(jar, isWithoutShadow).ifPresent(reply -> staged.put(shard, reply)),
                BEFORE_ACTIVATION);
        List<GroupOptions> pending = List.copyOf(staged.keySet());
        if (pending.isEmpty()) {
            command.print("all shards already run this jar");
            return;
        }
        int version = staged.get(pending.get(0)).getVersion();
        forEach(
                pending,
                shard -> {
                    if (!isWithoutShadow) {
                        deploys.get(shard).compare(version);
                    }
                    new VersionSwitch(command, shard)
                            .check(version, staged.get(shard).getJar());
                },
                BEFORE_ACTIVATION);
        if (consent.isGiven(version)) {
            forEach(
                    pending,
                    shard -> new VersionSwitch(command, shard)
                            .run(version, staged.get(shard).getJar(), false),
                    UNFINISHED_UPGRADE);
            command.print("all shards run version " + version);
        } else {
            command.print("all shards can run version " + version + "; none was switched");
            command.print((isWithoutShadow ? "" : "The shadows keep running. ")
                    + "Activate it by repeating the command with --activate, or cancel with --abandon.");
        }
    }

    /** Takes back the shards with the highest version. The others have not been upgraded, or have gone back already. */
    void rollBack() throws Exception {
        Map<GroupOptions, DeployReply> leaders = new LinkedHashMap<>();
        forEach(shards, shard -> leaders.put(shard, deploys.get(shard).versions()), "Nothing was changed.");
        int newest = leaders.values().stream()
                .mapToInt(DeployReply::getActiveVersion)
                .max()
                .orElseThrow();
        List<GroupOptions> pending = shards.stream()
                .filter(shard -> leaders.get(shard).getActiveVersion() == newest)
                .toList();
        boolean hasGoneBack = leaders.values().stream().anyMatch(leader -> leader.getPreviousVersion() > newest);
        if (hasGoneBack && pending.size() == shards.size()) {
            command.print("the shards have already gone back to version " + newest
                    + "; to go further, deploy the earlier jar");
            return;
        }
        int target = commonPrevious(List.copyOf(leaders.values()), newest);
        forEach(pending, shard -> new VersionSwitch(command, shard).check(target, null), "Nothing was changed.");
        if (command.isDryRun) {
            command.print("dry run: all shards can run version " + target + "; nothing was changed");
            return;
        }
        forEach(pending, shard -> new VersionSwitch(command, shard).run(target, null, false), UNFINISHED);
        command.print("all shards run version " + target);
    }

    /** Returns the version that all shards run once those with the newest have gone back. */
    private int commonPrevious(List<DeployReply> leaders, int newest) throws CommandException, InterruptedException {
        List<Integer> targets = leaders.stream()
                .map(leader ->
                        leader.getActiveVersion() == newest ? leader.getPreviousVersion() : leader.getActiveVersion())
                .distinct()
                .toList();
        if (targets.equals(List.of(0))) {
            throw CommandException.failed("nothing to roll back: no deployed jar has been activated");
        }
        if (targets.size() > 1 || targets.get(0) > newest) {
            throw withAdvice(
                    CommandException.failed("nothing was changed, because the shards have no common previous version"),
                    versions(),
                    "Deploy the jar that all shards should run, or go back on one with --shard NAME.");
        }
        return targets.get(0);
    }

    private void forEach(List<GroupOptions> chosen, Step step, String advice)
            throws CommandException, InterruptedException {
        for (GroupOptions shard : chosen) {
            shard.restartDeadline();
            Shards.Answer<Boolean> answer = Shards.run(shard, each -> {
                step.run(each);
                return true;
            });
            try {
                Shards.requireAll(List.of(answer));
            } catch (CommandException e) {
                throw withAdvice(e, versions(), advice);
            }
        }
    }

    /** Asks every shard for its version, because an activation that got no answer may have taken effect. */
    private String versions() throws InterruptedException {
        Map<String, List<String>> names = new LinkedHashMap<>();
        for (Shards.Answer<Integer> answer : Shards.ask(shards, ShardDeploy::activeVersion)) {
            String version = answer.value() == null ? "version unknown" : "version " + answer.value();
            names.computeIfAbsent(version, first -> new ArrayList<>())
                    .add(answer.shard().shardName());
        }
        return names.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + String.join(", ", entry.getValue()))
                .collect(Collectors.joining(System.lineSeparator()));
    }

    private static int activeVersion(GroupOptions shard) throws Exception {
        shard.restartDeadline();
        return GroupLeader.awaitReady(shard).getSpecificationVersion();
    }

    private static CommandException withAdvice(CommandException failure, String... lines) {
        String newline = System.lineSeparator();
        return new CommandException(
                failure.exitCode(), failure.getMessage() + newline + String.join(newline, lines), failure);
    }
}
