package io.dsfm.ratis.client;

/** What a request whose deadline passes reports about the client's connection. */
record ConnectionState(String text, FailureCode code) {

    RefusedException expired(String what) {
        return code.mark(new RefusedException(RefusedException.Reason.DEADLINE, what + ": " + text));
    }
}
