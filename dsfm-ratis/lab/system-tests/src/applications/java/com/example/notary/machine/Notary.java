package com.example.notary.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.notary.Clerk;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.luben.zstd.Zstd;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/** The notary as a low-level state machine. It is not {@code Revertible}, so a rollback restores a snapshot. */
final class Notary implements StateMachine {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Set by the provider. */
    static String office;

    private final Clerk clerk = new Clerk();
    private final List<String> entries;

    Notary(List<String> entries) {
        this.entries = entries;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        String entry = clerk.examine(UTF_8.decode(input).toString());
        entries.add(entry);
        outputs.reply((office + " " + entries.size() + ": " + entry).getBytes(UTF_8));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return listing();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        out.write(Zstd.compress(JSON.writeValueAsBytes(entries)));
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        byte[] compressed = in.readAllBytes();
        byte[] json = Zstd.decompress(compressed, (int) Zstd.getFrameContentSize(compressed));
        entries.clear();
        entries.addAll(List.of(JSON.readValue(json, String[].class)));
    }

    @Override
    public long digest() {
        return Digest64.of(listing());
    }

    private byte[] listing() {
        return String.join("\n", entries).getBytes(UTF_8);
    }
}
