package io.dsfm.ratis.cli.upgrade;

import static io.dsfm.ratis.proto.SwitchMethod.SWITCH_METHOD_CONVERSION;
import static io.dsfm.ratis.proto.SwitchMethod.SWITCH_METHOD_IN_PLACE;
import static io.dsfm.ratis.proto.SwitchMethod.SWITCH_METHOD_STANDBY;
import static io.dsfm.ratis.proto.SwitchMethod.SWITCH_METHOD_UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionTried;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExpectedPauseTest {

    private static NodeAnswer<VersionTried> tried(String node, SwitchMethod method, long millis) {
        VersionTried tried = VersionTried.newBuilder()
                .setPresentVersion(1)
                .setMethod(method)
                .setPauseNanos(millis * 1_000_000)
                .build();
        return new NodeAnswer<>(new NodeAddress(node, HostPort.parse("localhost:1")), tried, "", ExitCode.OK);
    }

    @Test
    void theSlowestConversionDecides() {
        ExpectedPause pause = ExpectedPause.of(
                List.of(tried("n1", SWITCH_METHOD_CONVERSION, 900), tried("n2", SWITCH_METHOD_CONVERSION, 300)), 2);

        assertThat(pause.describe()).hasValue("expected pause: 900.0 ms, the trial conversion on n1");
        assertThat(pause.excessOver(Duration.ofMillis(900))).isEmpty();
        assertThat(pause.excessOver(Duration.ofMillis(500)).orElseThrow())
                .contains("900.0 ms exceeds --max-pause 500ms");
    }

    @Test
    void aSwitchWithoutConversionIsWithinAnyLimit() {
        ExpectedPause pause = ExpectedPause.of(
                List.of(tried("n1", SWITCH_METHOD_IN_PLACE, 0), tried("n2", SWITCH_METHOD_STANDBY, 0)), 2);

        assertThat(pause.isConversion()).isFalse();
        assertThat(pause.excessOver(Duration.ofMillis(1))).isEmpty();
    }

    @Test
    void anOlderNodeFailsTheLimitUnlessItHasSwitched() {
        List<NodeAnswer<VersionTried>> tried = List.of(tried("n1", SWITCH_METHOD_UNKNOWN, 0));

        assertThat(ExpectedPause.of(tried, 2).excessOver(Duration.ofHours(1)).orElseThrow())
                .contains("runs on n1");
        assertThat(ExpectedPause.of(tried, 1).excessOver(Duration.ofHours(1))).isEmpty();
    }
}
