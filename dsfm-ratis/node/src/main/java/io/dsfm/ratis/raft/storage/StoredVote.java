package io.dsfm.ratis.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The current term and vote, in Ratis's metadata file. Ratis does not validate this file, and wrong values could let
 * the node vote twice in one term.
 *
 * @param candidate the node voted for, or {@link #NO_VOTE}
 */
public record StoredVote(long term, String candidate) {

    public static final String NO_VOTE = "";

    private static final String TERM = "term";
    private static final String CANDIDATE = "votedFor";

    public static final String FILE = SmallFile.VOTE.fileName();

    /**
     * Reads the file in {@code directory}.
     *
     * @throws DamagedLogException if the file is missing or malformed
     */
    public static StoredVote read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            throw new DamagedLogException(file + " (the node's term and vote) is missing");
        }
        Properties values = new Properties();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(DamagedFiles.readOrEmpty(file));
            values.load(new StringReader(UTF_8.newDecoder().decode(bytes).toString()));
            long term = Long.parseLong(values.getProperty(TERM, "none"));
            String candidate = values.getProperty(CANDIDATE);
            if (term < 0 || candidate == null) {
                throw damaged(file, values);
            }
            return new StoredVote(term, candidate);
        } catch (CharacterCodingException | IllegalArgumentException e) {
            throw damaged(file, values);
        }
    }

    private static DamagedLogException damaged(Path file, Properties values) {
        return new DamagedLogException(file + " (the node's term and vote) is damaged: found=" + values);
    }

    /** Like {@link #read}, but returns null if the file is missing or malformed. */
    public static @Nullable StoredVote readIfIntact(Path directory) throws IOException {
        try {
            return read(directory);
        } catch (DamagedLogException e) {
            return null;
        }
    }

    /** Whether this vote supersedes {@code other}: it has a higher term, or is the first vote in the same term. */
    public boolean isAfter(StoredVote other) {
        return term > other.term || term == other.term && other.candidate.equals(NO_VOTE) && !candidate.equals(NO_VOTE);
    }

    /** Whether the file exists but is empty, as Ratis leaves it when the disk is full. */
    public static boolean isEmptied(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        return Files.exists(file) && Files.size(file) == 0;
    }

    /** Replaces the file atomically and durably. */
    public void write(Path directory) throws IOException {
        Properties values = new Properties();
        values.setProperty(TERM, Long.toString(term));
        values.setProperty(CANDIDATE, candidate);
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        values.store(text, null);
        SmallFile.VOTE.write(directory, text.toByteArray());
    }
}
