package io.dsfm.service.runtime;

import static io.dsfm.service.runtime.Probe.note;

import io.dsfm.service.Context;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.OnReply;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Outcome;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import java.util.List;

/** Versions of a service whose handlers write a line to a diary, and then run whatever a test has set. */
abstract class Teller {

    /** The rest of a handler. */
    @FunctionalInterface
    interface Script {
        void run(Context context);
    }

    static final Script NOTHING = context -> {};

    final Table<Long, Note> diary;
    Script script = NOTHING;

    Teller(State state) {
        diary = state.table("diary", Keys.LONG, Note.getDefaultInstance());
    }

    public Note run(Note request, Context context) {
        write(request.getText() + " from " + context.caller(), context);
        if (request.getText().startsWith("echo")) {
            return request;
        }
        return note(request.getText().equals("large") ? "x".repeat(Outbox.MESSAGE_BYTES_MAX) : "done");
    }

    public Note read(Note request) {
        List<String> lines =
                diary.scan().stream().map(row -> row.value().getText()).toList();
        return note(String.join("\n", lines));
    }

    @OnTimer
    public void ring(Alarm alarm, Context context) {
        write("timer", context);
    }

    final void write(String line, Context context) {
        diary.put(diary.size(), note(line));
        script.run(context);
    }

    abstract static class Replied extends Teller {
        Replied(State state) {
            super(state);
        }

        @OnReply
        public void onRun(Note request, Outcome<Note> outcome, Context context) {
            String result = outcome.isOk() ? outcome.response().getText() : String.valueOf(outcome.code());
            write(request.getText() + " is " + result + " at " + context.caller(), context);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class First extends Replied {
        First(State state) {
            super(state);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", backlog = 2, outputBytes = 1024)
    static final class Small extends Replied {
        Small(State state) {
            super(state);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Deaf extends Teller {
        Deaf(State state) {
            super(state);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class Migrating extends Replied {
        Migrating(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion) {
            diary.put(diary.size(), note("migrated"));
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", version = 2)
    static final class WithIndex extends Replied {
        final Index<String, Long, Note> byText;

        WithIndex(State state) {
            super(state);
            byText = diary.index("by-text", Keys.STRING, Note::getText);
        }
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe")
    static final class WrongOutcome extends Teller {
        WrongOutcome(State state) {
            super(state);
        }

        @OnReply
        public void onRun(Note request, Outcome<Alarm> outcome) {}
    }

    @Service(application = "teller", proto = ProbeProto.class, name = "Probe", backlog = 0)
    static final class Faulty extends Replied {
        Faulty(State state) {
            super(state);
        }

        @OnReply(value = "Run", group = OnReply.ANY_GROUP)
        public void again(Note request, Outcome<Note> outcome) {}

        @OnReply
        public void noOutcome(Alarm request, Context context) {}

        @OnReply
        public void anyOutcome(Alarm request, Outcome<?> outcome) {}
    }
}
