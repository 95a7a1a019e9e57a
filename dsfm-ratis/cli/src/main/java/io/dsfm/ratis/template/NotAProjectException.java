package io.dsfm.ratis.template;

/** A directory is not a project that {@link ProjectUpdate} can update. Nothing was changed. */
public final class NotAProjectException extends Exception {

    private static final long serialVersionUID = 1;

    NotAProjectException(String reason) {
        this(reason, "the directory of a project that 'dsfm new' created");
    }

    NotAProjectException(String reason, String accepted) {
        super(reason + "; accepted: " + accepted);
    }
}
