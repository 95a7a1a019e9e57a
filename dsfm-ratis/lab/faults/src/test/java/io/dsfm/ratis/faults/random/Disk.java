package io.dsfm.ratis.faults.random;

import io.dsfm.ratis.faults.Threads;
import io.dsfm.ratis.faults.random.Step.Action;
import io.dsfm.ratis.harness.agent.SimulatedDisk;
import io.dsfm.ratis.harness.agent.SyncJournal;
import io.dsfm.ratis.harness.fault.NodeDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's disk, which fails on request and remembers what has been fsynced. It needs the agent in this JVM.
 *
 * <p>Threading: any thread.
 */
final class Disk implements SimulatedDisk {

    private static final int BITS_MAX = 6;

    /** One of this many fsyncs is a spike. */
    private static final int SPIKE_INTERVAL = 60;

    private record Synced(long position, long size) {}

    final DurableCalls durable = new DurableCalls();

    /** The conditions in force: what each fsync takes, what a spike adds, and the free space. */
    volatile Duration fsync = Duration.ZERO;

    volatile Duration spike = Duration.ZERO;
    volatile long freeBytesMax = Long.MAX_VALUE;

    private final Path directory;
    private final NodeDisk files;
    private final Coverage coverage;
    private final Map<Long, Synced> byInode = new ConcurrentHashMap<>();
    /** The steps whose faults are in force on this node. Guarded by this, like the fields below. */
    private List<Step> faults = List.of();
    /** What was durable at the last kill, by the inodes of the copy; null once the node has restarted. */
    private @Nullable Map<Long, Synced> ofCopy;

    private boolean isStopping;
    private boolean isLost;
    private boolean isTearing;
    private volatile boolean hasErred;
    private volatile boolean isDamaged;
    private final AtomicInteger fsyncs = new AtomicInteger();
    private final AtomicReference<@Nullable Step> failingRead = new AtomicReference<>();

    /** Decides what a power cut has left of the unsynced data; null if there was none. */
    private @Nullable Random powerCut;

    Disk(Path directory, Coverage coverage) {
        this.directory = directory;
        this.files = new NodeDisk(directory, directory.resolveSibling(directory.getFileName() + ".syncs"));
        this.coverage = coverage;
        SyncJournal.mount(directory, this);
    }

    synchronized void set(List<Step> inForce) {
        faults = inForce;
        notifyAll();
    }

    @Override
    public synchronized boolean isFull() throws IOException {
        awaitResponse();
        return find(Action.FULL_DISK).isPresent();
    }

    @Override
    public synchronized IOException onFull() {
        strikes(Action.FULL_DISK);
        return error("No space left on device");
    }

    @Override
    public void beforeForce() throws IOException {
        Duration delay = fsyncs.incrementAndGet() % SPIKE_INTERVAL == 0 ? fsync.plus(spike) : fsync;
        if (!delay.isZero()) {
            Threads.pause(delay);
        }
        synchronized (this) {
            awaitResponse();
            if (strikes(Action.FAILED_FSYNC)) {
                throw error("Input/output error");
            }
        }
    }

    @Override
    public void afterForce(Path file, long position) {
        durable.onDurable(file, position);
    }

    void failNextRead(Step step) {
        failingRead.set(step);
    }

    @Override
    public void beforeRead() throws IOException {
        Step step = failingRead.getAndSet(null);
        if (step != null) {
            coverage.onEffect(step);
            coverage.note("a read fails in " + directory.getFileName());
            throw error("Input/output error");
        }
    }

    @Override
    public long usableBytes(long realBytes) {
        return Math.min(realBytes, freeBytesMax);
    }

    /** Like a real disk, it ignores interrupts. A node that stops gets an error instead, since its threads must end. */
    private void awaitResponse() throws IOException {
        boolean isInterrupted = false;
        try {
            while (strikes(Action.HUNG_DISK) || strikes(Action.PAUSE)) {
                if (isStopping) {
                    throw error("Input/output error");
                }
                try {
                    wait();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private IOException error(String message) {
        hasErred = true;
        return new IOException(message);
    }

    /** Whether it has ever returned an error, or damaged a file. */
    boolean hasErred() {
        return hasErred;
    }

    /** Whether it has ever destroyed data that was fsynced. */
    boolean isDamaged() {
        return isDamaged;
    }

    private Optional<Step> find(Action action) {
        return faults.stream().filter(step -> step.action() == action).findAny();
    }

    private boolean strikes(Action action) {
        Optional<Step> fault = find(action);
        fault.ifPresent(coverage::onEffect);
        return fault.isPresent();
    }

    @Override
    public void onSynced(long inode, long position, long size) {
        byInode.put(inode, new Synced(position, size));
    }

    synchronized void onStopping() {
        isStopping = true;
        notifyAll();
    }

    /** The next start finds what was fsynced, and none or some of the other sectors. */
    synchronized void onPowerCut(Random random) {
        powerCut = random;
        isTearing = !random.nextBoolean();
    }

    /** The next start finds no files. */
    synchronized void onLost() {
        isLost = true;
        isDamaged = true;
    }

    synchronized void onCopied(Path copy) throws IOException {
        ofCopy = new HashMap<>();
        for (Path file : filesIn(copy)) {
            Synced synced = byInode.get(inodeOf(directory.resolve(copy.relativize(file))));
            if (synced != null) {
                ofCopy.put(inodeOf(file), synced);
            }
        }
    }

    synchronized void onStart() throws IOException {
        if (ofCopy != null) {
            byInode.clear();
            byInode.putAll(ofCopy);
        }
        if (isLost) {
            files.replace();
            byInode.clear();
        } else if (powerCut != null) {
            loseUnsynced(powerCut);
        }
        durable.onStart();
        ofCopy = null;
        powerCut = null;
        isLost = false;
        isStopping = false;
    }

    private void loseUnsynced(Random random) throws IOException {
        List<String> lines = new ArrayList<>();
        byInode.forEach((inode, synced) -> lines.add(inode + " " + synced.position() + " " + synced.size()));
        Files.write(files.journal(), lines);
        unmount(); // the faults in force are not meant for these writes
        String lost = isTearing ? files.tear(random) : files.dropUnsynced();
        SyncJournal.mount(directory, this);
        durable.onStart();
        for (Path file : filesIn(directory)) {
            durable.onDurable(file, Files.size(file)); // what has survived is on the disk
        }
        coverage.note("power cut: dropped " + lost + " in " + directory.getFileName());
    }

    /** Flips one bit in a random kind of file, or a few at random places of the disk, which mostly hits the log. */
    List<String> flipBits(Random random) throws IOException {
        hasErred = true;
        isDamaged = true;
        if (random.nextInt(3) == 0) {
            return List.of(files.flipBit(random));
        }
        TreeMap<Long, Path> byEnd = new TreeMap<>();
        long totalBytes = 0;
        for (Path file : filesIn(directory)) {
            totalBytes += Files.size(file);
            byEnd.putIfAbsent(totalBytes, file);
        }
        List<String> flipped = new ArrayList<>();
        for (int left = random.nextInt(BITS_MAX); left >= 0; left--) {
            flipped.add(
                    files.flipBit(byEnd.higherEntry(random.nextLong(totalBytes)).getValue(), random));
        }
        return flipped;
    }

    private static List<Path> filesIn(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static long inodeOf(Path file) throws IOException {
        return ((Number) Files.getAttribute(file, "unix:ino")).longValue();
    }

    void unmount() {
        SyncJournal.unmount(directory);
    }
}
