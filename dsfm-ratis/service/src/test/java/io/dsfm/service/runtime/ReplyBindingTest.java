package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.proto.Calls;
import io.dsfm.service.Context;
import io.dsfm.service.OnReply;
import io.dsfm.service.Outcome;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reply handler gets the outcomes of its own method in its own groups, and no others. */
final class ReplyBindingTest {

    private final TellerGroup b = TellerGroup.founded("b");

    @Test
    void eachMethodAndGroupHasItsHandler() {
        TellerGroup a = group(Named.class);
        a.command(context -> {
            context.send("Run", note("own"));
            context.send("b", "Run", note("other"));
            context.send("b", "Walk", note("unknown"));
            context.send("b", "Jump", note("unknown, and without a handler"));
        });
        a.deliver(a);
        a.deliver(b);

        assertThat(a.diary()).containsExactly("own from dsfm:a", "own OK", "atB OK", "anywhere UNIMPLEMENTED");
        assertThat(a.unresolved(b)).isEmpty();
        assertThat(a.command(context -> context.send("c", "Run", note(""))).failure)
                .hasMessageContainingAll("ambiguous", "method=Run, group=c");
    }

    @Test
    void aHandlerThatNamesNoMethodRefusesASecondOne() {
        assertThat(b.command(context -> context.send("Read", note(""))).failure)
                .hasMessageContainingAll("ambiguous", "handler=onRun, handles=Run, method=Read");
    }

    @Test
    void aHandlerWithAFreeNameServesTheOnlyMethodThatIsSent() {
        TellerGroup a = group(FreeName.class);
        a.command(FreeName::send);
        a.deliver(a);

        assertThat(a.diary()).containsExactly("sent from dsfm:a", "sent");
        assertThat(a.command(context -> context.send("Read", note(""))).failure).hasMessageContaining("ambiguous");
        assertThat(a.command(context -> context.send("audit", "Run", note(""))).failure)
                .hasMessageContaining("ambiguous");
    }

    @Test
    void aHandlerThatCannotTellGroupsApartRefusesOneRequestToTwo() {
        TellerGroup a = group(Reader.class);

        assertThat(a.command(context -> context.send("b", "Read", note(""))).failure)
                .isNull();
        assertThat(a.command(context -> context.send("c", "Read", note(""))).failure)
                .isNull();
        assertThat(a.command(context -> List.of("b", "c").forEach(peer -> context.send(peer, "Read", note(""))))
                        .failure)
                .hasMessageContaining("ambiguous");
    }

    @Test
    void aHandlerOfTheOnlyMethodThatIsSentMayHaveAnyName() {
        assertHandled(NamedAfterSender.class, NamedAfterSender::send);
        assertHandled(NotImported.class, NotImported::send);
        assertHandled(OtherLiteral.class, OtherLiteral::send);
    }

    @Test
    void aHandlerServesTheUndeclaredMethodThatItsRequestIsNamedAfter() {
        assertHandled(TwoNotImported.class, TwoNotImported::send);
        assertThat(group(TwoNotImported.class).command(context -> context.send("b", "Ring", note(""))).failure)
                .hasMessageContaining("handles=Note, method=Ring");
    }

    @Test
    void refusesAnUnclearHandlerAtTheStart() {
        assertThatThrownBy(() -> group(Unclear.class))
                .hasMessageContainingAll("ambiguous: public void refund(", "methods=[Rn], accepted: [Run, Read]");
    }

    @Test
    void aPendingCallFindsItsHandlerOnceThatNamesItsMethod() throws IOException {
        TellerGroup a = group(Teller.First.class);
        a.send(b, "pending");
        a.upgrade(Named.class);
        a.deliver(b);

        assertThat(a.diary()).containsExactly("atB OK");
    }

    @Test
    void aVersionNeedsTheHandlerOfEachPendingMethod() throws IOException {
        TellerGroup a = group(Named.class);
        Driver earlier = Driver.of(Teller.First.class, "heap");
        a.send(b, "pending");
        earlier.restore(2, a.driver.snapshot());
        a.command(context -> context.send("b", "Walk", note("")));

        assertThatThrownBy(() -> earlier.plan(2, a.driver))
                .hasMessageContaining("request=probe.Note, method=Walk, calls=1");
    }

    @Test
    void aPendingCallOfAnotherMethodIsUnresolvedUntilItHasAHandler() throws IOException {
        TellerGroup a = group(Teller.First.class);
        a.send(b, "pending");
        a.upgrade(Reader.class);
        a.deliver(b);
        Calls.Resolve resolve = Calls.Resolve.newBuilder()
                .setPeer("b")
                .setStream(a.history())
                .setNumber(1)
                .build();

        assertThat(a.driver.submit("$Resolve", resolve).reply().message())
                .contains("no @OnReply handler", "method=Run");
        assertThat(a.diary()).isEmpty();
        a.upgrade(Named.class);
        a.driver.submit("$Resolve", resolve);
        assertThat(a.diary()).containsExactly("atB OK");
    }

    private static void assertHandled(Class<? extends Teller> service, Teller.Script send) {
        TellerGroup a = group(service);
        assertThat(a.command(send).failure).isNull();
        a.deliver(TellerGroup.founded("b"));
        assertThat(a.diary()).hasSize(1);
    }

    private static TellerGroup group(Class<? extends Teller> service) {
        return new TellerGroup("a", service).found();
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class NamedAfterSender extends Teller {
        NamedAfterSender(State state) {
            super(state);
        }

        static void send(Context context) {
            context.send("b", "Read", note("sent"));
        }

        @OnReply
        public void onRun(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class NotImported extends Teller {
        NotImported(State state) {
            super(state);
        }

        static void send(Context context) {
            context.send("b", "Charge", note("sent"));
        }

        @OnReply
        public void refund(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class TwoNotImported extends Teller {
        TwoNotImported(State state) {
            super(state);
        }

        static void send(Context context) {
            context.send("b", "Note", note("Paid"));
            context.send("b", "Ring", Alarm.getDefaultInstance());
        }

        @OnReply
        public void refund(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class OtherLiteral extends Teller {
        OtherLiteral(State state) {
            super(state);
        }

        static void send(Context context) {
            context.send("b", "Run", note("Read"));
        }

        @OnReply
        public void onRunReply(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Named extends Teller {
        Named(State state) {
            super(state);
        }

        @OnReply("Run")
        public void own(Note request, Outcome<Note> outcome, Context context) {
            write("own " + (outcome.isOk() ? "OK" : outcome.code()), context);
        }

        @OnReply(value = "Run", group = "b")
        public void atB(Note request, Outcome<Note> outcome, Context context) {
            write("atB " + (outcome.isOk() ? "OK" : outcome.code()), context);
        }

        @OnReply(
                value = {"Read", "Walk"},
                group = OnReply.ANY_GROUP)
        public void anywhere(Note request, Outcome<Note> outcome, Context context) {
            write("anywhere " + (outcome.isOk() ? "OK" : outcome.code()), context);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class FreeName extends Teller {
        FreeName(State state) {
            super(state);
        }

        static void send(Context context) {
            context.send("Run", note("sent"));
        }

        @OnReply
        public void refund(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Reader extends Teller {
        Reader(State state) {
            super(state);
        }

        @OnReply
        public void onRead(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class Unclear extends Teller {
        Unclear(State state) {
            super(state);
        }

        @OnReply
        public void refund(Note request, Outcome<Note> outcome) {
            diary.put(diary.size(), request);
        }

        @OnReply("Rn")
        public void misspelled(Note request, Outcome<Note> outcome, Context context) {
            write("misspelled " + (outcome.isOk() ? "OK" : outcome.code()), context);
        }
    }
}
