package io.dsfm.ratis.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.LimitVote.Report;
import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.LimitVote.Vote;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.SkipKind;
import io.dsfm.ratis.core.Skips;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.stored.directory.SlowCallStore;
import io.dsfm.ratis.stored.directory.SlowCallStore.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How n1 of three voters takes part in the vote on a call that its instance is in. The test answers for n2 and n3. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LimitAgentTest {

    private static final Duration LIMIT = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    /** A member without a report is down. */
    private final Map<String, Report> reports = new ConcurrentHashMap<>();

    private volatile boolean canVote = true;
    private BlockedCall blocked;
    private MachineCall call;
    private SkipAgent skips;
    private LimitAgent agent;

    private final class Peers implements LimitPeers {
        @Override
        public String self() {
            return "n1";
        }

        @Override
        public List<String> voters() {
            return List.of("n1", "n2", "n3");
        }

        @Override
        public List<String> members() {
            return voters();
        }

        @Override
        public boolean canVote() {
            return canVote;
        }

        @Override
        public Set<String> unreached(MachineCall asked) {
            return Set.of();
        }

        @Override
        public CompletableFuture<Report> ask(String member, MachineCall asked) {
            Report report = reports.get(member);
            return report == null
                    ? CompletableFuture.failedFuture(new PeerException("not connected"))
                    : CompletableFuture.completedFuture(report);
        }
    }

    @BeforeEach
    void enterAnInput() throws Exception {
        blocked = new BlockedCall(directory, LIMIT);
        call = blocked.enterInput();
        TestExecution running = blocked.running;
        ResultTraces traces = new ResultTraces(running.execution, running.lastCalls, () -> 0, () -> Watermark.NONE);
        skips = new SkipAgent(running.execution, directory, Skips.NONE, traces, running.slowCalls);
        agent = new LimitAgent(List.of(blocked.watch), running.slowCalls, traces, skips, new Peers());
    }

    @AfterEach
    void stop() throws InterruptedException {
        agent.close();
        blocked.close();
    }

    private void reportFor(String member, Standing standing, Vote vote) {
        reports.put(member, new Report(standing, vote, Set.of(member)));
    }

    /**
     * Lets the agent ask the others in one turn, and act on their reports in the next. Returns its own report, for which
     * the request queues behind the turn.
     */
    private Report exchangeReports() {
        agent.tick();
        agent.onAsked(call).join();
        agent.tick();
        return agent.onAsked(call).join();
    }

    private @Nullable Stage storedStage() throws Exception {
        return SlowCallStore.open(directory).stageOf(call);
    }

    private @Nullable SkipKind skipKind() {
        return skips.stored().kindOf(call.term(), call.position());
    }

    @Test
    void promisesDurablyToWithholdACallBeforeItReports() throws Exception {
        assertThat(agent.onAsked(call).join()).isEqualTo(new Report(Standing.RUNNING, Vote.NONE, Set.of("n1")));
        assertThat(storedStage()).isEqualTo(Stage.WITHHELD);
    }

    @Test
    void joinsTheVoteUnaskedOnceItsInstanceIsSlow() throws Exception {
        blocked.runFor(LIMIT.dividedBy(2));

        agent.tick();
        agent.close(); // waits for the turn

        assertThat(storedStage()).isEqualTo(Stage.WITHHELD);
    }

    @Test
    void reportsACallThatItHasExecutedAsKept() throws Exception {
        blocked.finish();
        blocked.awaitExecuted(call);

        assertThat(agent.onAsked(call).join().standing()).isEqualTo(Standing.KEPT);
        assertThat(storedStage()).isNull();
    }

    @Test
    void reportsThatItsLogLacksTheEntry() {
        MachineCall later = new MachineCall(
                MachineCall.Kind.INPUT, call.term(), call.index() + 1, call.position() + 1, call.sequence() + 1);

        assertThat(agent.onAsked(later).join().standing()).isEqualTo(Standing.WITHOUT_ENTRY);
    }

    @Test
    void promisesNothingWhileAMemberWouldIgnoreTheVote() throws Exception {
        canVote = false;
        blocked.runFor(LIMIT);

        agent.tick();

        assertThatThrownBy(() -> agent.onAsked(call).join()).hasMessageContaining("cannot vote");
        assertThat(storedStage()).isNull();
    }

    @Test
    void failsACallOnlyOnceAMajorityHasVotedForThat() throws Exception {
        blocked.runFor(LIMIT);
        reportFor("n2", Standing.OVER, Vote.NONE);
        reportFor("n3", Standing.OVER, Vote.NONE);

        assertThat(exchangeReports().vote()).isEqualTo(Vote.FAIL);
        assertThat(storedStage()).isEqualTo(Stage.VOTED_FAIL);
        assertThat(skipKind()).isNull();

        reportFor("n2", Standing.OVER, Vote.FAIL);

        assertThat(exchangeReports().standing()).isEqualTo(Standing.SKIPPED);
        assertThat(skipKind()).isEqualTo(SkipKind.FAIL);
    }

    @Test
    void whileAMemberIsDownTheCallMustBeFarOverItsLimit() {
        blocked.runFor(LIMIT);
        reportFor("n2", Standing.FAR_OVER, Vote.NONE);

        assertThat(exchangeReports().vote()).isEqualTo(Vote.NONE);

        blocked.runFor(LIMIT.multipliedBy(2));

        assertThat(exchangeReports().vote()).isEqualTo(Vote.FAIL);
    }

    @Test
    void keepsACallThatHasAResultOnAnotherNode() throws Exception {
        blocked.runFor(LIMIT);
        reportFor("n2", Standing.OVER, Vote.FAIL);
        reportFor("n3", Standing.KEPT, Vote.NONE);

        assertThat(exchangeReports().standing()).isEqualTo(Standing.KEPT);
        assertThat(storedStage()).isEqualTo(Stage.KEPT);
        assertThat(skipKind()).isNull();
    }

    @Test
    void votesToKeepIfACheckpointHasArrivedSinceItJoined() throws Exception {
        blocked.runFor(LIMIT);
        agent.onAsked(call).join();
        blocked.running.append(new Input.Checkpoint(call.sequence(), 0));
        reportFor("n2", Standing.OVER, Vote.FAIL);

        assertThat(exchangeReports().vote()).isEqualTo(Vote.KEEP);
        assertThat(skipKind()).isNull();
    }

    @Test
    void forgetsACallThatIsSkipped() throws Exception {
        agent.onAsked(call).join();
        skips.fail(call);

        assertThat(exchangeReports().standing()).isEqualTo(Standing.SKIPPED);
        assertThat(storedStage()).isNull();
    }
}
