package io.dsfm.ratis.stored.past;

import java.util.function.Supplier;

/** Receives what a person should see of a replay while it runs, on the replay's thread. */
public interface PastProgress {

    /** Receives a line for standard error, such as a note or a warning. */
    void onMessage(String line);

    /** Called before each entry, and at the end. The supplier describes how far the replay has come. */
    void onProgress(Supplier<String> position);
}
