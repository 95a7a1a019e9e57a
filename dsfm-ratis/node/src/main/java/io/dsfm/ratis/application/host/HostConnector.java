package io.dsfm.ratis.application.host;

import io.dsfm.ratis.support.memory.HeapUsage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Establishes the node's end of the link to a host process. The handshake uses the pipes, and later messages use shared
 * memory if the host accepts it.
 *
 * <p>Threading: one thread performs the handshake and then uses the link. Any thread may call {@link #link}.
 */
final class HostConnector {

    /** Room for the parts of a message other than the output. */
    private static final int OVERHEAD_BYTES = 64 << 10;

    private final InputStream in;
    private final OutputStream out;
    private final List<Path> memoryDirectories;
    private final Message message = new Message();
    private volatile Link link;
    private int lengthMax;
    private volatile @Nullable SharedMemory memory;

    /** Creates a connector on the host's standard output ({@code in}) and standard input ({@code out}). */
    HostConnector(InputStream in, OutputStream out) {
        this(in, out, MemoryFile.DIRECTORIES);
    }

    /** Creates a connector that puts the shared memory in the first of these directories with enough space. */
    HostConnector(InputStream in, OutputStream out, List<Path> memoryDirectories) {
        this.in = in;
        this.out = out;
        this.memoryDirectories = memoryDirectories;
        this.link = new PipeLink(in, out);
    }

    /** Sends the handshake with an offer of shared memory, and returns the response. */
    Message handshake(Handshake handshake) throws IOException {
        lengthMax = Math.max(handshake.outputBytesMax(), Host.ANSWER_BYTES_MAX) + OVERHEAD_BYTES;
        try (MemoryFile file = MemoryFile.create(memoryDirectories)) {
            memory = file.memory();
            link.send(handshake.offering(file.path().toString()).write(message));
            link.receive(message);
            return message;
        }
    }

    /** Switches to the transport that the host chose in its response.
     *
     * @param shouldSpin whether to spend CPU time on a quicker response
     */
    void switchOver(Map<String, String> welcome, boolean shouldSpin) {
        SharedMemory shared = memory;
        if (shared != null && Boolean.parseBoolean(welcome.get(Handshake.MEMORY))) {
            link = MemoryLink.ofNode(shared, in, out, lengthMax, shouldSpin);
        } else {
            unmap();
            link = new PipeLink(in, out).limit(lengthMax);
        }
    }

    Link link() {
        return link;
    }

    /** Returns the host's heap usage in percent, or 0 if unknown. Only for the link's thread. */
    int heapPercent() {
        SharedMemory shared = memory;
        return shared == null ? 0 : shared.heapPercent();
    }

    /** Returns the host's live data. For any thread: the lock keeps the memory mapped during the read. */
    synchronized HeapUsage liveHeap() {
        SharedMemory shared = memory;
        return shared == null ? HeapUsage.UNKNOWN : shared.liveHeap();
    }

    /** Unmaps the shared memory, after which the link must not be used. Only for the link's thread. */
    synchronized void unmap() {
        SharedMemory shared = memory;
        memory = null;
        if (shared != null) {
            shared.unmap();
        }
    }
}
