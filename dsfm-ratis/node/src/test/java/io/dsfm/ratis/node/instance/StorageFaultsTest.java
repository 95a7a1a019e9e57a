package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.host.RemoteFailureException;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.Test;

final class StorageFaultsTest {

    @Test
    void anIoErrorIsNamedWhetherItComesFromThisProcessOrFromAHost() {
        IOError fault = new IOError(new IOException("bad sector"));

        assertThat(StorageFaults.describe(fault)).isEqualTo("bad sector");
        assertThat(StorageFaults.describe(new RemoteFailureException(fault.toString())))
                .isEqualTo("bad sector");
    }

    @Test
    void exhaustedMemoryAndAnApplicationsOwnExceptionsAreNotStorageFaults() {
        IOError exhausted = new IOError(new IOException("the storage engine has failed", new OutOfMemoryError()));

        assertThat(StorageFaults.isOne(exhausted)).isFalse();
        assertThat(StorageFaults.isOne(new IllegalArgumentException("java.io.IOError: a caller's text")))
                .isFalse();
        assertThat(StorageFaults.isOne(new UncheckedIOException(new IOException("bad input"))))
                .isFalse();
    }
}
