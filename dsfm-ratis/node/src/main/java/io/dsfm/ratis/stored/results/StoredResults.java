package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.stored.results.ResultsEnd.Rest;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.FileCopy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of scanning all results that a node has stored.
 *
 * @param oldestSequence the first record; greater than {@code newestSequence} if there is none
 * @param newestSequence the last valid record
 * @param damaged files with anything but valid frames, except for a torn write at the end of the newest
 * @param gaps the results that are missing after intact files
 */
public record StoredResults(long oldestSequence, long newestSequence, List<Path> damaged, List<Gap> gaps) {

    private static final Logger LOG = LoggerFactory.getLogger(StoredResults.class);

    /** The fsync of a finished file runs in the background, and may still be pending for the last one. */
    static final int FORCED_FILES = 2;

    /** Returns the log time of the first result in a directory, or {@link Long#MAX_VALUE} if there is none. */
    public static long oldestNanos(Path directory) throws IOException {
        List<Path> files = DiskLog.files(directory);
        try (InputStream in = files.isEmpty() ? InputStream.nullInputStream() : Files.newInputStream(files.get(0))) {
            byte[] header = in.readNBytes(ResultCodec.HEADER_BYTES);
            return header.length < ResultCodec.HEADER_BYTES ? Long.MAX_VALUE : ResultCodec.timestampNanos(header);
        }
    }

    /** Fsyncs the results that have been written to a directory. Any thread may call this. */
    public static void force(Path directory) throws IOException {
        List<Path> files = DiskLog.files(directory);
        if (files.isEmpty()) {
            return;
        }
        for (Path file : newest(files)) {
            DurableFile.force(file);
        }
        DurableFile.force(directory);
    }

    /** Copies the files whose fsync may have failed before a crash. Call it before they are opened. */
    public static void rewriteNewest(Path directory) throws IOException {
        for (Path file : newest(DiskLog.files(directory))) {
            try {
                FileCopy.rewrite(file);
            } catch (IOException e) {
                if (DiskFault.isEnvironmental(e)) { // the node can serve without storing results
                    LOG.warn(
                            "cannot copy a result file after a crash, so it is used as it is: file={}, {}",
                            file,
                            e.toString());
                } else if (isReadable(file)) { // otherwise the store sets it aside
                    throw e;
                }
            }
        }
    }

    /** Deletes the oldest files until the rest have at most this many bytes, or only one is left. Call it before they are opened. */
    public static void trim(Path directory, long bytesMax) throws IOException {
        List<Path> files = DiskLog.files(directory);
        long bytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
        for (int i = 0; i < files.size() - 1 && bytes > bytesMax; i++) {
            bytes -= Files.size(files.get(i));
            Files.delete(files.get(i));
        }
    }

    private static List<Path> newest(List<Path> files) {
        return files.subList(Math.max(0, files.size() - FORCED_FILES), files.size());
    }

    private static boolean isReadable(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            in.transferTo(OutputStream.nullOutputStream());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Reads all result files in a directory without modifying them.
     *
     * @param wasShutdownClean whether the node shut down cleanly; otherwise the newest file may end in a torn write
     */
    public static StoredResults in(Path directory, boolean wasShutdownClean) throws IOException {
        List<Path> files = DiskLog.files(directory);
        List<Path> damaged = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        long newest = 0;
        for (int i = 0; i < files.size(); i++) {
            ResultsEnd end = ResultsEnd.of(files.get(i));
            long reached = end.newest().map(NewestResult::sequence).orElse(Segment.firstSequence(files.get(i)) - 1);
            boolean isNewest = i == files.size() - 1;
            long next = isNewest ? reached + 1 : Segment.firstSequence(files.get(i + 1));
            boolean mayBeTorn = isNewest && !wasShutdownClean;
            if (end.rest() == Rest.RECORDS || end.rest() == Rest.TORN && !mayBeTorn || reached >= next) {
                damaged.add(files.get(i));
            } else if (reached + 1 < next) {
                gaps.add(new Gap(reached + 1, next - 1));
            }
            newest = reached;
        }
        return new StoredResults(files.isEmpty() ? 1 : Segment.firstSequence(files.get(0)), newest, damaged, gaps);
    }
}
