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
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A counter with an arbitrarily large state. An input is one byte, the mebibytes to add. The reply is the input count. */
public final class Ballast implements StateMachine {

    static final String NAME = "ballast";

    private static final int BLOCK_BYTES = 1 << 10;
    private static final int BLOCKS_PER_MEBIBYTE = (1 << 20) / BLOCK_BYTES;

    private final List<byte[]> blocks = new ArrayList<>();
    private long count;

    public static final class Provider implements StateMachineProvider {

        @Override
        public String application() {
            return NAME;
        }

        @Override
        public String variant() {
            return NAME;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new Ballast();
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        for (int left = input.get() * BLOCKS_PER_MEBIBYTE; left > 0; left--) {
            byte[] block = new byte[BLOCK_BYTES];
            new SplittableRandom(blocks.size()).nextBytes(block);
            blocks.add(block);
        }
        count++;
        outputs.reply(query(input));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(count);
        data.writeInt(blocks.size());
        for (byte[] block : blocks) {
            data.write(block);
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        blocks.clear();
        count = data.readLong();
        for (int left = data.readInt(); left > 0; left--) {
            byte[] block = new byte[BLOCK_BYTES];
            data.readFully(block);
            blocks.add(block);
        }
    }

    @Override
    public long digest() {
        return 31 * count + blocks.size();
    }
}
