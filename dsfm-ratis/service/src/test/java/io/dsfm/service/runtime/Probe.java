package io.dsfm.service.runtime;

import com.google.protobuf.ByteString;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Pair;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.Triple;
import io.dsfm.service.runtime.probe.Alarm;
import io.dsfm.service.runtime.probe.Note;
import io.dsfm.service.runtime.probe.ProbeProto;
import io.dsfm.service.wire.Reply;
import org.jspecify.annotations.Nullable;

/** A service whose handlers run whatever a test passes in. */
@Service(application = "probe", proto = ProbeProto.class, name = "Probe")
final class Probe {

    /** The body of a handler. A query has no context. */
    @FunctionalInterface
    interface Script {
        void run(Probe probe, Context context) throws Throwable;
    }

    /** The body of a query handler. */
    @FunctionalInterface
    interface Query {
        void run(Probe probe) throws Throwable;
    }

    final State state;
    final Table<Long, Note> longs;
    final Table<String, Note> strings;
    final Table<Pair<ByteString, Integer>, Note> pairs;
    final Table<Triple<String, Long, String>, Note> triples;

    @Nullable
    Note response = Note.getDefaultInstance();

    @Nullable
    Alarm lastAlarm;

    private Script script = (probe, context) -> {};
    private Query query = probe -> {};

    Probe(State state) {
        this.state = state;
        longs = state.table("longs", Keys.LONG, Note.getDefaultInstance());
        strings = state.table("strings", Keys.STRING, Note.getDefaultInstance());
        pairs = state.table("pairs", Keys.tuple(Keys.BYTES, Keys.INT), Note.getDefaultInstance());
        triples = state.table("triples", Keys.tuple(Keys.STRING, Keys.LONG, Keys.STRING), Note.getDefaultInstance());
    }

    static Note note(String text) {
        return Note.newBuilder().setText(text).build();
    }

    static Alarm alarm(String text) {
        return Alarm.newBuilder().setText(text).build();
    }

    static Probe of(Driver driver) {
        return (Probe) ((ServiceMachine) driver.machine).service();
    }

    /** Submits a command that may fail. */
    static Driver.Output attempt(Driver driver, Script script) {
        of(driver).script = script;
        return driver.submit("Run", note(""));
    }

    /** Submits a command, and fails the test if the script throws anything but a rejection. */
    static Driver.Output submit(Driver driver, Script script) {
        Driver.Output output = attempt(driver, script);
        if (output.failure != null) {
            throw new AssertionError("the handler failed: " + output.failure, output.failure);
        }
        return output;
    }

    /** Submits a command that must succeed. */
    static Driver.Output commit(Driver driver, Script script) {
        Driver.Output output = submit(driver, script);
        if (output.reply().code() != null) {
            throw new AssertionError("rejected: " + output.reply());
        }
        return output;
    }

    static Driver.Output fire(Driver driver, long timerId, Script script) {
        of(driver).script = script;
        return driver.fire(timerId);
    }

    static Reply ask(Driver driver, Query query) {
        of(driver).query = query;
        return driver.query("Read", note(""));
    }

    public @Nullable Note run(Note request, Context context) throws Throwable {
        script.run(this, context);
        return response;
    }

    public @Nullable Note read(Note request) throws Throwable {
        query.run(this);
        return response;
    }

    @OnTimer
    public void ring(Alarm alarm, Context context) throws Throwable {
        lastAlarm = alarm;
        script.run(this, context);
    }
}
