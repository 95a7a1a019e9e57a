package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Service;
import io.dsfm.service.Services;
import io.dsfm.service.State;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import io.dsfm.statemachine.StateMachineProvider;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

@SuppressWarnings({"unused", "UnusedMethod", "UnusedVariable"}) // The handlers are found by reflection.
class BindingTest {

    @Service(application = "broken", proto = ProbeProto.class, name = "Unbindable")
    static final class Broken {
        Broken(State state) {}

        public Note wrongRequest(Alarm request) {
            return note("");
        }

        public void wrongResponse(Note request) {}

        Note hidden(Note request) {
            return request;
        }

        public static Note shared(Note request) {
            return request;
        }

        public Note twice(Note request) {
            return request;
        }

        public Note twice(Note request, Context context) {
            return request;
        }

        public Note peek(Note request, String caller) {
            return request;
        }

        public Note sameName(Note request) {
            return request;
        }

        @OnTimer
        public void first(Alarm timer) {}

        @OnTimer
        public void second(Alarm timer, Context context) {}

        @OnTimer
        public void third(String timer) {}

        @Migration
        public void migrate(long fromVersion) {}
    }

    @Test
    void reportsEveryProblemByName() {
        assertInvalid(
                Broken.class,
                "invalid service " + Broken.class.getName(),
                "rpc Missing has no handler; expected: public Note missing(Note request[, Context context])",
                "rpc WrongRequest has a mistyped handler: public Note wrongRequest(Alarm); expected: public Note",
                "rpc WrongResponse has a mistyped handler: public void wrongResponse(Note)",
                "rpc Hidden has a mistyped handler: Note hidden(Note); expected: public Note hidden(",
                "rpc Shared has a mistyped handler: public static Note shared(Note)",
                "rpc Twice has several handlers: public Note twice(Note, Context) and public Note twice(Note)",
                "rpc Watch is streaming",
                "expected: public Note peek(Note request[, Context context])",
                "rpc Same_name and rpc SameName have the same handler",
                "timer probe.Alarm has several handlers",
                "an @OnTimer handler is mistyped: public void third(String)",
                "the @Migration method is mistyped: public void migrate(long)");
    }

    interface Waiting {
        default Note wait(Note request) {
            return note("wait");
        }
    }

    @Service(application = "odd", proto = Note.class, name = "probe.OddNames", implementation = "b", version = 3)
    static final class Odd implements Waiting {
        Odd(State state) {}

        public Note import_(Note request) {
            return note("import_");
        }

        public Note urlFetch(Note request) {
            return note(urlFetch());
        }

        private static String urlFetch() {
            return "urlFetch";
        }

        public Note snakeCase(Note request) {
            return note("snakeCase");
        }

        public Note getId(Note request) {
            return note("getId");
        }

        public Note getID(Note request) {
            return note("getID");
        }
    }

    @Test
    void bindsKeywordsAcronymsAndInheritedMethods() {
        try (Driver driver = Driver.of(Odd.class, "heap")) {
            Map.of(
                            "Import", "import_",
                            "URLFetch", "urlFetch",
                            "snake_case", "snakeCase",
                            "GetId", "getId",
                            "GetID", "getID",
                            "Wait", "wait")
                    .forEach((rpc, handler) -> assertThat(
                                    driver.submit(rpc, note("")).reply().response())
                            .isEqualTo(note(handler).toByteArray()));
        }
        assertThat(HandlerNames.conventional("Import")).isEqualTo("import_");
    }

    @Test
    void namesVariantsAfterImplementationAndEngine() {
        StateMachineProvider odd = Services.variant(Odd.class, "b-heap");

        assertThat(Services.variants(Ledger.class).get(0).variant()).isEqualTo("heap");
        assertThat(odd.application() + "/" + odd.variant() + "/" + odd.specificationVersion())
                .isEqualTo("odd/b-heap/3");
        assertThat(odd.readsSnapshotsOf(9)).isTrue();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Services.variant(Odd.class, "tape"))
                .withMessageContaining("name='tape', accepted: [heap");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> odd.create(Map.of("size", "1")))
                .withMessageContaining("size");
    }

    @Service(application = "My App", proto = ProbeProto.class, version = 0, implementation = "_", outputBytes = 1)
    static final class BadAttributes {}

    @Service(application = "a", proto = String.class)
    abstract static class NotProto {}

    @Service(application = "a", proto = ProbeProto.class, timeLimitMillis = 999)
    static final class TooShort {}

    @Service(application = "a", proto = ProbeProto.class, timeLimitMillis = 1_000_000_000)
    static final class StillNanoseconds {}

    @Service(application = "a", proto = ProbeProto.class, timeLimitMillis = 5_000, steps = 9_000_000_000L)
    @SuppressWarnings("deprecation")
    static final class TwoLimits {}

    @Service(application = "a", proto = ProbeProto.class, name = "Probe", timeLimitMillis = 1_500)
    static final class Timed {
        Timed(State unused) {}

        public Note run(Note request) {
            return request;
        }

        public Note read(Note request) {
            return request;
        }
    }

    @Test
    void theTimeLimitIsSetOnceAndInMilliseconds() {
        assertThat(ServiceProvider.of(Timed.class).get(0).callTimeLimit()).hasMillis(1_500);
        assertInvalid(TooShort.class, "timeLimitMillis=999, accepted: 1000 to 86400000");
        assertInvalid(StillNanoseconds.class, "timeLimitMillis=1000000000, accepted");
        assertInvalid(TwoLimits.class, "sets the time limit twice");
    }

    @Test
    void reportsInvalidAttributesAndConstructors() {
        assertInvalid(String.class, "no @Service annotation");
        assertInvalid(NotProto.class, "proto=java.lang.String", "must be concrete");
        assertInvalid(
                BadAttributes.class,
                "application='My App'",
                "version=0",
                "implementation='_'",
                "outputBytes=1",
                "name='', accepted: [Probe, OddNames, Unbindable]",
                "expected: public BadAttributes(State state)");
    }

    @Service(application = "a", proto = ProbeProto.class, name = "Probe")
    static final class Constructing {
        static Consumer<State> constructor = state -> {};

        Constructing(State state) {
            constructor.accept(state);
        }

        public Note run(Note request) {
            return request;
        }

        public Note read(Note request) {
            return request;
        }
    }

    @Test
    void explainsWhatAConstructorMustNotDo() {
        Constructing.constructor = state -> state.table("t", Keys.INT, note("")).put(1, note(""));
        assertInvalid(Constructing.class, "cannot read or write a table", "create initial rows in a command");

        Constructing.constructor = state -> {
            state.table("t", Keys.INT, note(""));
            state.table("t", Keys.INT, note(""));
        };
        assertInvalid(Constructing.class, "declared twice: table=t");

        Constructing.constructor = state -> state.table("$ids", Keys.INT, note(""));
        assertInvalid(Constructing.class, "invalid table name: name='$ids'");

        Constructing.constructor = state -> {};
        StateMachineProvider provider = Services.variant(Constructing.class, "heap");
        Constructing.constructor = state -> state.table("t", Keys.INT, note(""));
        assertThatIllegalArgumentException()
                .isThrownBy(provider::create)
                .withMessageContaining("does not always declare the same tables");
    }

    private static void assertInvalid(Class<?> service, String... fragments) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Services.variants(service))
                .withMessageContainingAll(fragments);
    }
}
