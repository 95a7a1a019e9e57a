package io.dsfm.ratis.cli;

import io.dsfm.ratis.replay.ReplayListener;
import io.dsfm.ratis.replay.ReplayStart;
import java.io.PrintWriter;

/** Prints only the notes and the start of a replay, for version comparisons, which report their findings at the end. */
record ReplayNotes(PrintWriter err) implements ReplayListener {

    @Override
    public void onNote(String note) {
        err.println("note: " + note);
        err.flush();
    }

    @Override
    public void onStart(ReplayStart start) {
        err.println("starts after sequence " + start.sequence() + ", runs to index "
                + start.survey().lastIndex());
        err.flush();
    }
}
