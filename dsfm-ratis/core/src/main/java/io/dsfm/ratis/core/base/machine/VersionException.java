package io.dsfm.ratis.core.base.machine;

/**
 * The log requires an application version that is not installed. The entry was not executed, and the state before it is
 * intact.
 */
public final class VersionException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int version;

    public VersionException(int version) {
        super("the log requires version " + version + " of the application");
        this.version = version;
    }

    public int version() {
        return version;
    }
}
