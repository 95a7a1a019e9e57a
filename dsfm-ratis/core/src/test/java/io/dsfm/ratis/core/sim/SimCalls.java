package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.fault.call.CallAnswer;
import io.dsfm.ratis.core.fault.call.CallAnswer.Standing;
import io.dsfm.ratis.core.fault.call.CallPoll;
import io.dsfm.ratis.core.fault.call.SkipTracker;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.SkipFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs a node's {@link CallPoll}, {@link SkipTracker} and {@link SkipFilter}. The poll's messages may be late, lost or repeated. */
final class SimCalls implements CallPoll.Effects {

    private static final int TIMEOUT_TICKS = 4;

    private record Question(String voter, Skip call) {}

    private final SimNode node;
    private final Disk disk;
    private final Rules rules;
    private final Arbiter arbiter;
    private final SimInstance[] instances;
    private final SkipFilter filter;
    private final SkipTracker tracker;

    /** When each unanswered question was sent. */
    private final Map<Question, Long> asked = new LinkedHashMap<>();

    private @Nullable CallPoll poll;
    private long pollTerm;
    private long pollDecisionIndex;

    SimCalls(SimNode node, ReleaseGate gate, Arbiter arbiter, SimInstance[] instances) {
        this.instances = instances;
        this.node = node;
        this.disk = node.disk;
        this.rules = node.scenario.rules;
        this.arbiter = arbiter;
        filter = new SkipFilter(node.scenario.instances, arbiter, gate);
        tracker = new SkipTracker(
                index -> disk.log.get(index).batch(), () -> disk.log.base().index() + 1, this::onSkip);
    }

    // Applying decisions

    void restart(SimSnapshot snapshot) {
        filter.restart(snapshot.last().index(), disk.skips);
    }

    void onAppended(InputBatch batch) {
        if (!node.scenario.hasStuckCalls() || !rules.infersCommitOfSkip()) {
            return;
        }
        try {
            tracker.onAppended(batch.term(), batch.index(), batch.bytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void onCommitted(InputBatch batch) {
        tracker.onCommitted(batch.bytes());
    }

    private void onSkip(Skip skip) {
        node.checker.decisions.onSkip(
                node, skip, !disk.skips.covers(skip) && arbiter.decidedPosition() >= skip.position());
        disk.skips = disk.skips.with(skip);
        if (filter.onSkips(disk.skips, disk.log::termAt)) {
            for (SimInstance instance : instances) {
                instance.isRebuildWrong |= instance.life.isCatchingUp() || instance.life.state() == State.OFFERED;
            }
        }
    }

    void offer(int instance, OutcomeRun run) {
        if (run.isFallback()) { // the simulated machine has no fallback of its own
            filter.onFailedByGroup(instance, run.firstPosition());
        }
        long forbidden = rules.filtersLateOutcomes() ? filter.firstForbidden(instance, run) : 0;
        if (forbidden == 0) {
            arbiter.offer(instance, run, node.clock);
            return;
        }
        if (forbidden > run.firstPosition()) {
            arbiter.offer(instance, run.slice(run.firstPosition(), forbidden - 1), node.clock);
        }
        arbiter.onUntrusted(instance, QuarantineReason.SKIPPED);
    }

    // A stuck node

    /** Returns the last call in which a trusted instance hangs, or null if one can continue. */
    private @Nullable MachineCall stuck() {
        MachineCall last = null;
        for (SimInstance instance : instances) {
            if (!arbiter.isCounted(instance.ordinal)) {
                continue;
            }
            MachineCall call = instance.limits.stuck();
            if (call == null || !instance.out.isEmpty()) {
                return null;
            }
            last = last == null || call.position() > last.position() ? call : last;
        }
        return last;
    }

    boolean mayCampaignStuck() {
        MachineCall call = stuck();
        return call != null
                && rules.campaignsWhileStuck()
                && disk.log.lastCheckpoint().sequence() < call.sequence();
    }

    private CallAnswer answer(Skip call) {
        boolean hasWaited =
                Arrays.stream(instances).anyMatch(each -> each.limits.hasWaited() && call.isOf(each.limits.stuck()));
        return new CallAnswer(
                node.host.checkpoints.rule.decisionIndex(), standing(call), hasWaited, CallAnswer.Trace.NONE);
    }

    private Standing standing(Skip call) {
        boolean isOutdated = node.host.isLoading()
                || node.host.checkpoints.needsReplay()
                || node.host.gate.check().isOverruled();
        if (isOutdated || disk.log.termAt(call.index()) != call.term()) {
            return Standing.RUNNING;
        }
        MachineCall own = stuck();
        boolean canLead = own == null ? node.host.isFit() : own.position() > call.position();
        if (canLead && arbiter.highestPosition() >= call.position()) {
            return Standing.FINISHED;
        }

        if (own == null) {
            return node.host.isFit() ? Standing.RUNNING : standingOfUntrusted(call);
        }
        return call.isOf(own) ? Standing.STUCK : Standing.UNABLE;
    }

    private Standing standingOfUntrusted(Skip call) {
        boolean isStuck = false;
        for (SimInstance instance : instances) {
            MachineCall own = instance.limits.stuck();
            if (own == null && instance.life.mayBeRight()) {
                return Standing.RUNNING;
            }
            isStuck |= own != null && call.isOf(own);
        }
        return isStuck ? Standing.STUCK : Standing.UNABLE;
    }

    void tick() {
        if (!node.scenario.hasStuckCalls()) {
            return;
        }
        MachineCall call = stuck();
        if (call != null && node.leader != Disk.NO_NODE) {
            send(node.leader, new Wire.CallProposal(disk.term, Skip.of(call, node.scenario.skipKind(call))));
        }
        if (!node.host.checkpoints.rule.isLeader()) {
            return;
        }

        CallPoll current = currentPoll();
        for (Question question : List.copyOf(asked.keySet())) {
            if (asked.remove(question, node.clock - TIMEOUT_TICKS)) {
                current.onAnswer(question.voter, question.call, null);
            }
        }
        current.tick(node.voters.names(), node.clock * SimNode.TICK_NANOS);
        if (call != null && node.clock % SimNode.ELECTION_TICKS_MIN == 0) {
            node.simulation
                    .reachableFrom(node)
                    .filter(other ->
                            other.voters.isToVote() && other.host.lastExecuted().index() >= call.index())
                    .findFirst()
                    .ifPresent(node.election::transferTo);
        }
    }

    // The leader's poll

    private CallPoll currentPoll() {
        long decisionIndex = node.host.checkpoints.decisionIndex();
        if (poll == null || pollTerm != disk.term || pollDecisionIndex != decisionIndex) {
            poll = new CallPoll(rules.policyOfPoll(node.scenario.policy), decisionIndex, this);
            pollTerm = disk.term;
            pollDecisionIndex = decisionIndex;
            asked.clear();
        }
        return poll;
    }

    void receive(int from, Wire message) {
        boolean leads = node.host.checkpoints.rule.isLeader() && message.term() == disk.term;
        if (message instanceof Wire.CallQuestion question) {
            send(from, new Wire.CallAnswered(question.term(), question.call(), answer(question.call())));
        } else if (leads
                && message instanceof Wire.CallProposal proposal
                && node.host.checkpoints.admits(proposal.call())) {
            currentPoll().onProposal(proposal.call(), node.clock * SimNode.TICK_NANOS);
        } else if (leads && message instanceof Wire.CallAnswered reply) {
            onAnswer(String.valueOf(from), reply.call(), reply.answer());
        }
    }

    private void onAnswer(String voter, Skip call, CallAnswer answer) {
        currentPoll().onAnswer(voter, call, answer);
        asked.remove(new Question(voter, call));
        // Safety must not depend on the count, so one stuck voter is sometimes enough.
        if (answer.standing() == Standing.STUCK
                && answer.decisionIndex() >= pollDecisionIndex
                && node.simulation.isFault(2)) {
            decide(Input.Decision.of(call));
        }
    }

    @Override
    public void ask(String voter, Skip proposal) {
        asked.put(new Question(voter, proposal), node.clock);
        send(Integer.parseInt(voter), new Wire.CallQuestion(disk.term, proposal));
    }

    @Override
    public void decide(Input.Decision decision) {
        node.decide(decision);
    }

    private void send(int to, Wire message) {
        node.simulation.send(node.id, to, message);
    }
}
