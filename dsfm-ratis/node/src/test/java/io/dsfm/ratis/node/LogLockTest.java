package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(60)
final class LogLockTest {

    @TempDir
    private Path directory;

    @Test
    void theLogOfARunningNodeHasANonFairLock() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            assertThat(group.node("n1").parts().log().division().getRaftLog())
                    .extracting("lock", type(ReentrantReadWriteLock.class))
                    .returns(false, ReentrantReadWriteLock::isFair);
        }
    }
}
