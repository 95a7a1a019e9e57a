package io.dsfm.ratis.core.base.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** The rules and the stored form of the jars that the log names. */
final class DeployedJarsTest {

    private static final DeployedJars SECOND =
            DeployedJars.NONE.after(new Input.Activate(1, 2, 0xa1), 10).running(2);

    @Test
    void aVersionKeepsItsFirstJar() {
        DeployedJars back = SECOND.after(new Input.Activate(2, 1), 20).running(1);
        assertThat(back.conflicts(2, 0xb1)).isTrue();
        assertThat(back.conflicts(1, 0xb1)).isTrue();
        assertThat(back.conflicts(2, 0xa1)).isFalse();
        assertThat(back.after(new Input.Activate(1, 2), 30).jarOf(2)).isEqualTo(0xa1);
        assertThat(DeployedJars.NONE.after(new Input.Activate(1, 2), 10).running(2))
                .isEqualTo(DeployedJars.NONE);
    }

    @Test
    void aJarIsNeededUntilTheLogAndARollbackHavePassedIt() {
        DeployedJars third = SECOND.after(new Input.Activate(2, 3, 0xb1), 20).running(3);
        assertThat(third.neededFrom(10)).containsExactly(1, 2, 3);
        assertThat(third.neededFrom(99)).containsExactly(2, 3);
        assertThat(third.after(new Input.Activate(3, 4, 0xc1), 30).running(3).previous())
                .as("after a rejected migration")
                .isEqualTo(2);
    }

    @Test
    void theStoredFormsArePinned() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SECOND.writeTo(new DataOutputStream(snapshot));
        assertThat(HexFormat.of().formatHex(snapshot.toByteArray()))
                .isEqualTo("0000006400000002" + "000000010000000000000000000000000000000a"
                        + "0000000200000000000000a1000000000000000a" + "0000000200000001");

        Input input = new Input.Activate(1, 2, 0xa1);
        ByteBuffer entry = ByteBuffer.allocate(InputBatchCodec.sizeBytes(input));
        InputBatchCodec.write(entry, input);
        assertThat(HexFormat.of().formatHex(entry.array())).isEqualTo("0e000000010000000200000000000000a1");
    }
}
