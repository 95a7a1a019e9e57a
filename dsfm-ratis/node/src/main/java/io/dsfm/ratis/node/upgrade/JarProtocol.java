package io.dsfm.ratis.node.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.DeployedJars;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.support.disk.DiskFault;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Copies stored jars between nodes. A request is the kind, a version, a jar's fingerprint and an offset. The reply is
 * a {@link DeployRequest} with the next chunk, which is empty if the node lacks the jar.
 *
 * <p>Threading: {@link #onRequest} on any thread; the rest blocks the deployment's thread.
 */
public final class JarProtocol {

    private static final byte KIND = 15;
    private static final int REQUEST_BYTES = Byte.BYTES + Integer.BYTES + 2 * Long.BYTES;
    private static final int CHUNK_BYTES = 256 << 10;

    private final JarStore store;
    private final PeerNetwork network;
    private final Supplier<List<String>> others;

    public JarProtocol(JarStore store, PeerNetwork network, Supplier<List<String>> others) {
        this.store = store;
        this.network = network;
        this.others = others;
    }

    public static boolean isRequest(byte[] body) {
        return body.length == REQUEST_BYTES && body[0] == KIND;
    }

    public CompletableFuture<byte[]> onRequest(byte[] body) {
        if (!store.isEnabled()) {
            return CompletableFuture.failedFuture(new PeerException(Deployment.DISABLED));
        }
        ByteBuffer in = ByteBuffer.wrap(body).position(1);
        return CompletableFuture.supplyAsync(() -> store.find(in.getInt(), in.getLong())
                .map(jar -> read(jar.file(), in.getLong()))
                .orElse(new byte[0]));
    }

    private static byte[] read(StoredJar jar, long offset) {
        try (InputStream in = Files.newInputStream(jar.file())) {
            in.skipNBytes(offset);
            return DeployRequest.newBuilder()
                    .setSha256(jar.sha256())
                    .setSizeBytes(Files.size(jar.file()))
                    .setOffset(offset)
                    .setData(ByteString.copyFrom(in.readNBytes(CHUNK_BYTES)))
                    .build()
                    .toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> connected() {
        return others.get().stream().filter(network::isConnected).toList();
    }

    /** Fetches a jar into the store. Returns false if the node does not have it. */
    boolean tryFetch(String node, int version, long jar) throws IOException, InterruptedException {
        DeployRequest chunk = ask(node, version, jar, 0);
        while (!chunk.getData().isEmpty()) {
            long offset = store.append(chunk);
            if (offset >= chunk.getSizeBytes()) {
                return store.complete(chunk.getSha256(), jar != DeployedJars.CONFIGURED)
                        .is(version, jar);
            }
            chunk = ask(node, version, jar, offset);
        }
        return false;
    }

    /** Throws unless every connected node has deployment enabled. */
    void requireAllEnabled() throws IOException, InterruptedException {
        for (String node : connected()) {
            ask(node, 0, 0, 0); // no jar has version 0, so only a refusal matters
        }
    }

    private DeployRequest ask(String node, int version, long jar, long offset)
            throws IOException, InterruptedException {
        ByteBuffer request = ByteBuffer.allocate(REQUEST_BYTES)
                .put(KIND)
                .putInt(version)
                .putLong(jar)
                .putLong(offset);
        try {
            return DeployRequest.parseFrom(
                    network.ask(node, PeerMessage.PROGRESS, request.array()).get());
        } catch (ExecutionException e) {
            throw new IOException(DiskFault.explain("node " + node + " does not exchange jars", e), e);
        }
    }
}
