package io.dsfm.statemachine.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The files in which an instance has its state: the rows of a service, or the store of a {@code Checkpointable} machine. A node
 * keeps them as part of a local snapshot, instead of writing the whole state.
 *
 * <p>Threading: the machine's thread, between two inputs. Any one thread may write and release a {@link View}.
 */
public interface KeptFiles {

    /** The file in a directory of kept files that holds the path of their owner, in UTF-8. */
    String OWNER_FILE = "owner";

    /** Freezes the current state, in a time that does not depend on its size. Empty if the rows are in no files. */
    Optional<View> freeze();

    /** Whether {@link #freeze} would return a view. */
    default boolean hasFiles() {
        Optional<View> view = freeze();
        view.ifPresent(View::release);
        return view.isPresent();
    }

    /** Like {@link #restore(InputStream)}, given where the view's owner is now. A node calls this method. */
    default void restore(Path owner, InputStream description) throws IOException {
        restore(description);
    }

    /**
     * Replaces the state with one that a view has written. The kept files stay as they are.
     *
     * @throws IOException if a file is missing or damaged, or belongs to another storage engine
     */
    void restore(InputStream description) throws IOException;

    /** The state as it was at a {@link #freeze}. */
    interface View {

        /**
         * Makes the state durable in a new directory, which shares unchanged files with the instance.
         *
         * @param owner a directory of the node. Once it is gone, anyone may delete the kept files
         * @param description receives all that {@link #restore(InputStream)} needs to find and verify the files
         * @return the new directory
         */
        Path write(Path owner, OutputStream description) throws IOException;

        /** Ends the view, whether or not it was written. */
        void release();
    }
}
