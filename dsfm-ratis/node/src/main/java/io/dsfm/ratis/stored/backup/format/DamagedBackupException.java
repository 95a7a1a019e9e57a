package io.dsfm.ratis.stored.backup.format;

import java.io.IOException;

/** The input is not a backup, or is corrupt or truncated. The message says what was found and where. */
public final class DamagedBackupException extends IOException {

    private static final long serialVersionUID = 1;

    public DamagedBackupException(String found) {
        super(found);
    }
}
