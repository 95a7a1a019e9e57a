package io.dsfm.ratis.faults;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Extends the sample of {@link FaultEnumerationTest} to every number of voters. */
@Tag("slow")
@Tag("extended")
final class OtherSizesEnumerationTest {

    @Test
    void guaranteesHoldWithOneToFiveVoters(@TempDir Path directory) {
        FaultEnumerationTest.enumerate(directory, run -> !FaultEnumerationTest.hasUsualSize(run), List.of());
    }
}
