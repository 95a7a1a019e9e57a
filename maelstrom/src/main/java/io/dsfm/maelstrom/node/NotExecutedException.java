package io.dsfm.maelstrom.node;

/** Signals that an operation was not executed and never will be. */
final class NotExecutedException extends Exception {

    private static final long serialVersionUID = 1;

    NotExecutedException(String why) {
        super(why + ": executed=no", null, false, false);
    }
}
