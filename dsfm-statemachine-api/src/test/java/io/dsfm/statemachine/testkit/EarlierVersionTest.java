package io.dsfm.statemachine.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit checks a build that also executes an earlier version. */
final class EarlierVersionTest {

    enum Bug {
        NONE,
        NEW_REPLY_TOO_EARLY,
        NEW_DIGEST_TOO_EARLY,
        COUNTS_FEES_TOO_EARLY,
        KEEPS_FEES_IN_A_DOWNGRADE,
        SWITCH_CHANGES_THE_TOTAL
    }

    private record Build(int specificationVersion, Bug bug) implements StateMachineProvider {
        @Override
        public String application() {
            return "total";
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int minSpecificationVersion() {
            return 1;
        }

        @Override
        public boolean canDowngradeTo(int earlierVersion) {
            return true;
        }

        @Override
        public StateMachine create() {
            return new Total(specificationVersion, bug);
        }
    }

    /** Sums the lengths of its inputs. Version 2 also counts fees. */
    private static final class Total implements StateMachine {
        private final Bug bug;
        private int version;
        private long total;
        private long fees;

        Total(int version, Bug bug) {
            this.version = version;
            this.bug = bug;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            boolean isNew = context.activeVersion() > 1;
            total += input.remaining();
            fees += isNew || bug == Bug.COUNTS_FEES_TOO_EARLY ? 1 : 0;
            outputs.reply(new byte[isNew || bug == Bug.NEW_REPLY_TOO_EARLY ? 2 : 1]);
        }

        @Override
        public void onActiveVersion(int active) {
            version = active;
            fees = active > 1 || bug == Bug.KEEPS_FEES_IN_A_DOWNGRADE ? fees : 0;
            total *= bug == Bug.SWITCH_CHANGES_THE_TOTAL ? 2 : 1;
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(total);
            if (version > 1) {
                new DataOutputStream(out).writeLong(fees);
            }
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            total = new DataInputStream(in).readLong();
            fees = version > 1 ? new DataInputStream(in).readLong() : 0;
        }

        @Override
        public long digest() {
            return version > 1 || bug == Bug.NEW_DIGEST_TOO_EARLY ? Digest64.append(total, fees) : total;
        }
    }

    private static StateMachineTestKit kit(Bug bug) {
        return StateMachineTestKit.of(new Build(2, bug)).inThisProcessOnly().count(200);
    }

    @Test
    void acceptsABuildThatReproducesThePreviousOne() {
        assertThat(kit(Bug.NONE).previousBuild(new Build(1, Bug.NONE)).run().inputs())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "NEW_REPLY_TOO_EARLY, replies of 'plain/previous' and 'plain/version-1' differ",
        "NEW_DIGEST_TOO_EARLY, digests of 'plain/previous' and 'plain/version-1' differ",
        "KEEPS_FEES_IN_A_DOWNGRADE, after a downgrade to version 1",
        "COUNTS_FEES_TOO_EARLY, restored before the switch to version 2",
        "SWITCH_CHANGES_THE_TOTAL, does not reproduce"
    })
    void findsABugInTheEarlierVersionOrInTheSwitch(Bug bug, String message) {
        assertThatThrownBy(kit(bug).previousBuild(new Build(1, Bug.NONE))::run)
                .isInstanceOf(TestKitFailure.class)
                .hasMessageContaining(message);
    }

    @Test
    void namesAMissingJar() {
        assertThatThrownBy(kit(Bug.NONE).previousBuild(Path.of("missing.jar"))::run)
                .hasMessageContaining("no such file: jar=missing.jar");
    }
}
