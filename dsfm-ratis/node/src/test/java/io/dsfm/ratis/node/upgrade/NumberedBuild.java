package io.dsfm.ratis.node.upgrade;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** An application without state that reads its version from its jar, so that a test can make jars without a compiler. */
public final class NumberedBuild implements StateMachineProvider, StateMachine {

    /** The entry of the jar whose first byte is the version. */
    static final String VERSION_ENTRY = "version";

    private final int version;

    public NumberedBuild() throws IOException {
        try (InputStream in = NumberedBuild.class.getResourceAsStream("/" + VERSION_ENTRY)) {
            version = in.read();
        }
    }

    private NumberedBuild(int version) {
        this.version = version;
    }

    @Override
    public String application() {
        return "ledger";
    }

    @Override
    public String variant() {
        return "plain";
    }

    @Override
    public int specificationVersion() {
        return version;
    }

    @Override
    public StateMachine create() {
        return new NumberedBuild(version);
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        outputs.reply(new byte[0]);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restoreSnapshot(InputStream in) {}

    @Override
    public long digest() {
        return 0;
    }
}
