package io.dsfm.export.command;

import io.dsfm.export.EventFormat;
import io.dsfm.export.Sink;
import io.dsfm.ratis.cli.CommandException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The options of one kind of sink, as a picocli mixin. It must not create a logger before {@link #sink} is called. */
interface Destination {

    /** The options that all sinks share. A sink asks for the password at each connection. */
    record Shared(
            String name, @Nullable String user, @Nullable Supplier<String> password, EventFormat format) {

        @Override
        public String toString() {
            return name;
        }
    }

    /** Returns the option that selects this sink, with its parameter, for messages. */
    String option();

    /** Whether any of this sink's options was given. */
    boolean isSelected();

    /** Creates the sink, without connecting. An {@link IllegalArgumentException} is reported as a usage error. */
    Sink sink(Shared shared) throws CommandException;

    /** Says how to continue from the oldest retained result, accepting a gap. */
    String adviceAfterGap();

    /** Says how to export a group with another history. */
    String adviceAfterRestore();
}
