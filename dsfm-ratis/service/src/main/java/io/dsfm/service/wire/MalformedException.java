package io.dsfm.service.wire;

/** Bytes that are not a valid message. The text depends only on the bytes and their type, so outputs may contain it. */
final class MalformedException extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean isTooDeep;

    MalformedException(String problem) {
        this(problem, false);
    }

    private MalformedException(String problem, boolean isTooDeep) {
        super(problem, null, false, false);
        this.isTooDeep = isTooDeep;
    }

    static MalformedException tooDeep(int depthMax) {
        return new MalformedException("messages are nested more than " + depthMax + " levels deep", true);
    }

    boolean isTooDeep() {
        return isTooDeep;
    }
}
