package io.dsfm.ratis.node.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.thread.Daemons;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Copies stored jars between nodes, one chunk per request.
 *
 * <p>Threading: {@link #onRequest} on any thread; the rest blocks the deployment's thread.
 */
public final class JarProtocol {

    private static final int CHUNK_BYTES = 256 << 10;

    private final JarStore store;
    private final PeerNetwork network;
    private final Supplier<List<String>> others;

    public JarProtocol(JarStore store, PeerNetwork network, Supplier<List<String>> others) {
        this.store = store;
        this.network = network;
        this.others = others;
    }

    public CompletableFuture<DeployRequest> onRequest(Peer.JarRead request) {
        if (!store.isEnabled()) {
            return CompletableFuture.failedFuture(new PeerException(Deployment.DISABLED));
        }
        return CompletableFuture.supplyAsync(
                () -> store.find(request.getVersion(), request.getFingerprint())
                        .filter(jar -> jar.file().fix() == null || request.getAcceptsFix())
                        .map(jar -> read(jar.file(), request.getOffset()))
                        .orElse(DeployRequest.getDefaultInstance()),
                Daemons.POOL);
    }

    private static DeployRequest read(StoredJar jar, long offset) {
        try (InputStream in = Files.newInputStream(jar.file())) {
            in.skipNBytes(offset);
            return DeployRequest.newBuilder()
                    .setSha256(jar.sha256())
                    .setSizeBytes(Files.size(jar.file()))
                    .setFixedMillis(jar.fix() == null ? 0 : jar.fix().millis())
                    .setOffset(offset)
                    .setData(ByteString.copyFrom(in.readNBytes(CHUNK_BYTES)))
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> connected() {
        return others.get().stream().filter(network::isConnected).toList();
    }

    /** Orders nodes by their fix of a jar, latest first, because a fix is installed on one node after the other. */
    List<String> byLatestFix(List<String> nodes, int version, long jar) throws InterruptedException {
        Map<String, Long> fixedMillis = new HashMap<>();
        for (String node : jar == DeployedJars.CONFIGURED ? List.<String>of() : nodes) {
            try {
                fixedMillis.put(node, ask(node, version, jar, 0).getFixedMillis());
            } catch (IOException e) {
                // The fetch reports it.
            }
        }
        return nodes.stream()
                .sorted(Comparator.comparingLong(node -> -fixedMillis.getOrDefault(node, 0L)))
                .toList();
    }

    /** Fetches a jar, or the node's fix of it, into the store. Returns false if the node has neither. */
    boolean tryFetch(String node, int version, long jar) throws IOException, InterruptedException {
        DeployRequest chunk = ask(node, version, jar, 0);
        while (!chunk.getData().isEmpty()) {
            long offset = store.append(chunk);
            if (offset >= chunk.getSizeBytes()) {
                JarStore.Jar fetched = chunk.getFixedMillis() == 0
                        ? store.complete(chunk.getSha256(), jar != DeployedJars.CONFIGURED)
                        : store.complete(chunk.getSha256(), new StoredJar.Fix(jar, chunk.getFixedMillis()));
                return fetched.is(version, jar);
            }
            chunk = ask(node, version, jar, offset);
        }
        return false;
    }

    /** Writes a node's jar to a file, without verifying it. The file is empty if the node does not have the jar. */
    void download(String node, int version, long jar, Path target) throws IOException, InterruptedException {
        try (OutputStream out = Files.newOutputStream(target)) {
            long offset = 0;
            DeployRequest chunk;
            do {
                chunk = ask(node, version, jar, offset);
                chunk.getData().writeTo(out);
                offset += chunk.getData().size();
            } while (!chunk.getData().isEmpty() && offset < chunk.getSizeBytes());
        }
    }

    /** Throws unless every connected node has deployment enabled. */
    void requireAllEnabled() throws IOException, InterruptedException {
        for (String node : connected()) {
            ask(node, 0, 0, 0); // no jar has version 0, so only a refusal matters
        }
    }

    private DeployRequest ask(String node, int version, long jar, long offset)
            throws IOException, InterruptedException {
        var read = Peer.JarRead.newBuilder()
                .setVersion(version)
                .setFingerprint(jar)
                .setAcceptsFix(true)
                .setOffset(offset);
        try {
            return PeerRequests.ask(network, node, Peer.Request.newBuilder().setJarRead(read))
                    .get()
                    .getJarChunk();
        } catch (ExecutionException e) {
            throw new IOException(DiskFault.explain("node " + node + " does not exchange jars", e), e);
        }
    }
}
