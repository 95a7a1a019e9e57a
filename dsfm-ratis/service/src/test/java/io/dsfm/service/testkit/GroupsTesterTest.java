package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.fixture.Branches;
import io.dsfm.service.fixture.BranchesProto;
import io.dsfm.service.fixture.BranchesProto.Account;
import io.dsfm.service.fixture.BranchesProto.CreditRequest;
import io.dsfm.service.fixture.BranchesProto.Credited;
import io.dsfm.service.fixture.BranchesProto.NoteReply;
import io.dsfm.service.fixture.BranchesProto.NoteRequest;
import io.dsfm.service.fixture.BranchesProto.Summary;
import io.dsfm.service.fixture.BranchesProto.TransferRequest;
import io.dsfm.service.fixture.Ledger;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class GroupsTesterTest {

    // Accounts on the shards 0, 1 and 2, as the manual's vectors say.
    private static final long ZERO = 0;
    private static final long ONE = 1;
    private static final long TWO = 42;
    private static final long MISSING_ON_TWO = -1;

    private final GroupsTester bank = opened(Branches.class);

    @AfterEach
    void close() {
        bank.close();
    }

    @Test
    void routesByKeyAndDeliversAtOnce() {
        transfer(bank, ZERO, TWO, 30, 0);

        assertThat(bank.events(Credited.class)).extracting(Credited::getCaller).containsExactly("dsfm:bank-0");
        assertThat(bank.pendingCalls()).isEmpty();
        assertThat(balances()).containsExactly(70L, 100L, 130L);
        assertThat(bank.shardOf(TWO)).isEqualTo(bank.shardOf("bob")).isEqualTo("bank-2");
        assertThat(bank.shardOf(bank.call("Create", "{\"owner\": \"bob\"}", Account.class)
                        .getId()))
                .isEqualTo("bank-2");
        assertThatThrownBy(() -> bank.group("bank-0").call("Get", "{\"id\": 1}"))
                .isInstanceOf(Rejection.class)
                .hasMessageContaining("owner=bank-1");
    }

    @Test
    void holdsTheCallsOfOnePairAndThenTheirReplies() {
        bank.hold("bank-0", "bank-2");
        transfer(bank, ZERO, MISSING_ON_TWO, 10, 0);
        transfer(bank, ZERO, TWO, 20, 0);
        transfer(bank, ZERO, ONE, 1, 0);
        transfer(bank, TWO, ZERO, 2, 0);
        assertThat(pending()).containsExactly("bank-0 bank-2 10 false", "bank-0 bank-2 20 false");
        assertThat(balances()).containsExactly(71L, 101L, 98L);

        bank.holdReplies("bank-0", "bank-2");
        assertThat(pending()).containsExactly("bank-0 bank-2 10 true", "bank-0 bank-2 20 true");
        assertThat(balances()).containsExactly(71L, 101L, 118L);

        bank.release("bank-0", "bank-2");
        assertThat(pending()).isEmpty();
        assertThat(balances()).containsExactly(81L, 101L, 118L);
    }

    @Test
    void aStoppedShardHoldsUpOnlyItsOwnCallsAndTimers() {
        transfer(bank, TWO, ONE, 5, 60);
        transfer(bank, ZERO, ONE, 7, 30);
        bank.stop("bank-2");
        transfer(bank, ZERO, TWO, 10, 0);

        bank.advance(Duration.ofDays(30));
        assertThat(bank.events(Credited.class)).extracting(Credited::getCents).containsExactly(7L);
        assertThat(pending()).containsExactly("bank-0 bank-2 10 false");
        assertThatThrownBy(() -> bank.call("Get", "{\"id\": 42}")).hasMessageContaining("stopped: name=bank-2");

        bank.start("bank-2").advance(Duration.ZERO);
        assertThat(balances()).containsExactly(83L, 112L, 105L);
        assertThat(bank.group("bank-2").now()).isEqualTo(bank.group("bank-0").now());
    }

    @Test
    void timersOfAllShardsFireInTheOrderOfTheirDeadlines() {
        transfer(bank, ZERO, ONE, 1, 20);
        transfer(bank, TWO, ONE, 2, 10);
        transfer(bank, ONE, ONE, 3, 15);

        bank.advance(Duration.ofMinutes(1));

        assertThat(bank.events(Credited.class)).extracting(Credited::getCents).containsExactly(2L, 3L, 1L);
    }

    @Test
    void callsToAnotherServiceWaitUntilItIsAdded() {
        bank.group("bank-1").call("Report", "{\"text\": \"hello\"}");
        assertThat(bank.pendingCalls()).extracting(PendingCall::to).containsExactly("audit");

        bank.add("audit", Audit.class);

        assertThat(bank.events(NoteReply.class)).extracting(NoteReply::getText).containsExactly("hello by dsfm:bank-1");
        assertThatThrownBy(() -> bank.group("bank-1").reply("audit", NoteReply.getDefaultInstance()))
                .hasMessageContaining("replies itself");
    }

    @Test
    void aPlainTesterDeliversItsOwnCallsAndLetsTheTestPlayOtherGroups() {
        try (ServiceTester plain = ServiceTester.of(Branches.class)) {
            plain.call("Open", "{\"id\": 1, \"cents\": 100}");
            plain.call("Transfer", "{\"from\": 1, \"to\": 2, \"cents\": 10, \"seconds\": 1}");
            plain.advance(Duration.ofSeconds(1));
            assertThat(plain.call("Get", "{\"id\": 1}", Account.class).getCents())
                    .isEqualTo(100);

            plain.call("Report", "{\"text\": \"first\"}");
            plain.call("Report", "{\"text\": \"second\"}");
            assertThat(plain.restart().pendingCalls())
                    .extracting(call -> call.request(NoteRequest.class).getText())
                    .containsExactly("first", "second");
            assertThat(plain.reply("audit", note("noted")).events()).containsExactly(note("noted"));
            assertThat(plain.reject("audit", Code.ABORTED, "no").events()).containsExactly(note("ABORTED: no"));
            assertThatThrownBy(() -> plain.reply("audit", note(""))).hasMessageContaining("no call to this group");
        }
    }

    @Test
    void aReplyHandlerThatRejectsFailsTheTestAndLaterCallsContinue() {
        try (GroupsTester careless = opened(RefundsToTheReceiver.class)) {
            assertThatThrownBy(() -> transfer(careless, ZERO, MISSING_ON_TWO, 10, 0))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("@OnReply")
                    .hasMessageContaining("no such account");

            transfer(careless, ZERO, TWO, 10, 0);
            assertThat(careless.events(Credited.class)).hasSize(1);
        }
    }

    @Test
    void aMistakeInTheTestIsNamed() {
        assertThatThrownBy(() -> bank.call("Summarize", "{}")).hasMessageContaining("call it through group(name)");
        assertThatThrownBy(() -> bank.call("Nothing", "{}")).hasMessageContaining("unknown method");
        assertThatThrownBy(() -> bank.hold("bank-0", "bank-3")).hasMessageContaining("[bank-0, bank-1, bank-2]");
        assertThatThrownBy(() -> bank.add("bank-0", Audit.class)).hasMessageContaining("name='bank-0'");
        assertThatThrownBy(() -> GroupsTester.ofShards("l", Ledger.class, 2)).hasMessageContaining("@ShardKey");
        assertThatThrownBy(() -> GroupsTester.ofShards("b", Branches.class, 0)).hasMessageContaining("count=0");
    }

    @Test
    void theGuidesExamplePasses() {
        try (GroupsTester bank =
                GroupsTester.ofShards("bank", Branches.class, 3).add("audit", Audit.class)) {
            bank.call("Open", "{\"id\": 1, \"cents\": 500}");
            bank.hold(bank.shardOf(1), bank.shardOf(42));
            bank.call("Transfer", "{\"from\": 1, \"to\": 42, \"cents\": 100}");
            assertThat(bank.pendingCalls().get(0).method()).isEqualTo("Credit");

            bank.releaseAll();

            assertThat(bank.call("Get", "{\"id\": 1}", Account.class).getCents())
                    .isEqualTo(500);
        }
    }

    private static GroupsTester opened(Class<?> service) {
        GroupsTester shards = GroupsTester.ofShards("bank", service, 3);
        List.of(ZERO, ONE, TWO).forEach(id -> shards.call("Open", "{\"id\": " + id + ", \"cents\": 100}"));
        return shards;
    }

    private static void transfer(GroupsTester shards, long from, long to, long cents, int seconds) {
        shards.call(
                "Transfer",
                TransferRequest.newBuilder()
                        .setFrom(from)
                        .setTo(to)
                        .setCents(cents)
                        .setSeconds(seconds)
                        .build());
    }

    private List<Long> balances() {
        return bank.shards().stream()
                .map(name ->
                        bank.group(name).call("Summarize", "{}", Summary.class).getCents())
                .toList();
    }

    private List<String> pending() {
        return bank.pendingCalls().stream()
                .map(call -> call.from() + " " + call.to() + " "
                        + call.request(CreditRequest.class).getCents() + " " + call.isExecuted())
                .toList();
    }

    private static NoteReply note(String text) {
        return NoteReply.newBuilder().setText(text).build();
    }

    @Service(application = "audit", version = 1, proto = BranchesProto.class, name = "Audit")
    public static final class Audit {
        public Audit(State state) {}

        public NoteReply note(NoteRequest request, Context context) {
            return GroupsTesterTest.note(request.getText() + " by " + context.caller());
        }
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Branches")
    public static final class RefundsToTheReceiver extends Branches {
        public RefundsToTheReceiver(State state) {
            super(state);
        }

        @Override
        @OnReply
        public void onCredit(CreditRequest credit, Outcome<Account> outcome) {
            if (!outcome.isOk()) {
                book(IN_FLIGHT, -credit.getCents());
                add(credit.getTo(), credit.getCents());
            }
        }
    }
}
