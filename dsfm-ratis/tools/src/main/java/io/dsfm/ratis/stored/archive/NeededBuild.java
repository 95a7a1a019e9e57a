package io.dsfm.ratis.stored.archive;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A build of the application, without which a replay cannot pass a snapshot or an entry.
 *
 * @param jar the fingerprint of the deployed jar, or {@link DeployedJars#CONFIGURED} if any build of the version will do
 */
public record NeededBuild(int version, long jar) {

    /** Returns the version change in an entry, or null. */
    public static Input.@Nullable Activate activation(BackupEntry entry) {
        Input marker = InputBatchCodec.versionMarker(ByteBuffer.wrap(entry.inputs()));
        return marker instanceof Input.Activate activate ? activate : null;
    }

    public boolean isDeployed() {
        return jar != DeployedJars.CONFIGURED;
    }
}
