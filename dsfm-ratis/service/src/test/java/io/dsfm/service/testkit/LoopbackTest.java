package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.gson.Gson;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.ShardKey;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.fixture.Branches;
import io.dsfm.service.fixture.BranchesProto;
import io.dsfm.service.fixture.BranchesProto.Account;
import io.dsfm.service.fixture.BranchesProto.CreditRequest;
import io.dsfm.service.fixture.BranchesProto.NoteReply;
import io.dsfm.service.fixture.BranchesProto.NoteRequest;
import io.dsfm.service.fixture.BranchesProto.Summary;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import io.dsfm.statemachine.testkit.TestKitFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link ServiceTestKit} on a service that sends calls. */
@Tag("slow")
final class LoopbackTest {

    @Test
    @Tag("extended")
    void aCorrectServicePassesAlsoInOtherJvms() {
        ServiceTestReport report = kit(Branches.class).run();

        assertThat(report.neverSucceeded()).isEmpty();
        assertThat(report.checks().reverts()).isPositive();
        assertThat(report.checks().notes()).isEmpty();
    }

    @Test
    void findsAMissingRefundAndShrinksItToAFewSteps() {
        TestKitFailure failure = catchThrowableOfType(TestKitFailure.class, quick(KeepsTheMoney.class)::run);

        assertThat(failure).hasMessageContaining("money is conserved").hasMessageContaining("$DeliverReply");
        assertThat(failure.recording().size()).isLessThan(12);
        assertThatThrownBy(quick(KeepsTheMoney.class).replay(failure.recording())::run)
                .hasMessageContaining("money is conserved");
    }

    @Test
    void findsAReplyHandlerThatRejects() {
        assertThatThrownBy(quick(GroupsTesterTest.RefundsToTheReceiver.class)::run)
                .hasMessageContaining("no such account");
    }

    @Test
    void findsAReplyHandlerThatOverlooksAnotherGroupsRejection() {
        assertThatThrownBy(quick(Optimistic.class)::run).hasMessageContaining("$DeliverPeerRejection");
    }

    @Test
    void anEqualPreviousBuildPasses(@TempDir Path directory) throws IOException {
        Path jar = jar(Branches.class, directory);

        ServiceTestReport report = quick(Branches.class)
                .count(50)
                .example("Open", "{\"id\": 1, \"cents\": 100}")
                .example("Transfer", "{\"from\": 1, \"to\": 2, \"cents\": 10}") // asks isLocal
                .configure(kit -> kit.previousBuild(jar).previousBuild(Services.variant(Branches.class, "heap")))
                .run();

        assertThat(report.neverSucceeded()).doesNotContain("Transfer");
    }

    @Test
    void findsAPreviousBuildWhoseReplyHandlerDiffers(@TempDir Path directory) throws IOException {
        Path jar = jar(KeepsTheMoney.class, directory);

        assertThatThrownBy(quick(Branches.class).configure(kit -> kit.previousBuild(jar))::run)
                .hasMessageContaining("heap/previous")
                .hasMessageContaining("$DeliverReply");
    }

    @Test
    void showsTheCallsInWhichBuildsDiffer() {
        ServiceTestKit kit = quick(Branches.class)
                .example("Report", "{}")
                .configure(each -> each.previousBuild(Services.variant(Silent.class, "heap")));

        assertThatThrownBy(kit::run)
                .hasMessageContainingAll("sent calls of", "sent call Note to audit {")
                .hasMessageNotContaining("cancel timer");
    }

    /** Writes a build that gets its own copy of the service library, from the places that its manifest names. */
    private static Path jar(Class<?> service, Path directory) throws IOException {
        String libraries = Stream.of(service, Service.class, Message.class, JsonFormat.class, Gson.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, libraries);
        Path jar = directory.resolve("previous.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry("META-INF/dsfm/services"));
            out.write(service.getName().getBytes(StandardCharsets.UTF_8));
        }
        return jar;
    }

    private static ServiceTestKit kit(Class<?> service) {
        return ServiceTestKit.of(service).count(200).invariant("money is conserved", LoopbackTest::isConserved);
    }

    private static ServiceTestKit quick(Class<?> service) {
        return kit(service).configure(StateMachineTestKit::inThisProcessOnly);
    }

    private static boolean isConserved(State state) {
        Table<String, Account> books = state.table("books", Keys.STRING, Account.getDefaultInstance());
        long balances = state.table("accounts", Keys.LONG, Account.getDefaultInstance()).scan().stream()
                .mapToLong(row -> row.value().getCents())
                .sum();
        return balances + cents(books, Branches.IN_FLIGHT) == cents(books, Branches.DEPOSITED);
    }

    private static long cents(Table<String, Account> books, String name) {
        Account book = books.get(name);
        return book == null ? 0 : book.getCents();
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Branches")
    public static final class KeepsTheMoney extends Branches {
        public KeepsTheMoney(State state) {
            super(state);
        }

        @Override
        @OnReply
        public void onCredit(CreditRequest credit, Outcome<Account> outcome) {
            if (!outcome.isOk()) {
                book(IN_FLIGHT, -credit.getCents());
            }
        }
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Branches")
    public static final class Optimistic extends Branches {
        public Optimistic(State state) {
            super(state);
        }

        @Override
        @OnReply
        public void onNote(NoteRequest note, Outcome<NoteReply> outcome, Context context) {
            context.emit(outcome.response());
        }
    }

    @Service(application = "branches", version = 1, proto = BranchesProto.class, name = "Branches")
    public static final class Silent extends Branches {
        public Silent(State state) {
            super(state);
        }

        @Override
        @ShardKey(ShardKey.NONE)
        public Summary report(NoteRequest request, Context context) {
            return Summary.getDefaultInstance();
        }
    }
}
