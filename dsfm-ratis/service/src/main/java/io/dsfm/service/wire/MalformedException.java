package io.dsfm.service.wire;

/** Bytes that are not a valid message. The text depends only on the bytes and their type, so outputs may contain it. */
final class MalformedException extends Exception {

    private static final long serialVersionUID = 1;

    MalformedException(String problem) {
        super(problem, null, false, false);
    }
}
