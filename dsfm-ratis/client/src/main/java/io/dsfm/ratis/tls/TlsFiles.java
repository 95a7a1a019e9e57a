package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A certificate, key and trust file, and what was last built from them. Files that are unusable, perhaps because they are
 * being replaced one by one, never displace the last usable ones.
 *
 * <p>Threading: thread-safe. {@link #current} and {@link #problem} do not block.
 *
 * @param <T> what is built from the files
 */
final class TlsFiles<T> {

    /** Validates the files together and builds from them. {@code own} is null for a client without a certificate. */
    interface Assembly<T> {
        T build(@Nullable Credentials own, Trust trust) throws ConfigException;
    }

    /** The files at one time. A client may have neither certificate nor key. */
    record Contents(
            @Nullable NamedFile certificate, @Nullable NamedFile key, NamedFile trust) {

        private Contents reread() {
            NamedFile chain = certificate == null ? null : certificate.reread();
            return new Contents(chain, rereadKey(chain), trust.reread());
        }

        private @Nullable NamedFile rereadKey(@Nullable NamedFile chain) {
            if (key == null) {
                return null;
            }
            // One read for a combined file, so that both halves are of the same version.
            if (chain != null && chain.path().equals(key.path())) {
                return new NamedFile(key.where(), key.key(), key.path(), chain.content());
            }
            return key.reread();
        }
    }

    /** What {@link #refresh} has done. */
    enum Change {
        /** Nothing new: the files are in use, have not settled yet, or are still unusable. */
        NONE,
        /** The changed files are in use. */
        RELOADED,
        /** The files have become unusable, at least in part; see {@link #problem}. */
        REJECTED
    }

    private final Assembly<T> assembly;
    private Contents used;
    private Contents seen;
    /** The contents that {@link #problem} is about; null if there is none. */
    private @Nullable Contents rejected;

    private volatile T current;
    private volatile String problem = "";

    TlsFiles(Contents files, Assembly<T> assembly) throws ConfigException {
        this.assembly = assembly;
        used = files.reread();
        seen = used;
        current = build(used);
    }

    T current() {
        return current;
    }

    /** Why the files on disk are not in use; empty if they are. */
    String problem() {
        return problem;
    }

    /**
     * Reads the files and switches to them if they are usable. Unusable files are tried again on each call, because a
     * certificate may become valid.
     *
     * @param awaitsRest whether to act only on contents that the previous call saw too. A file that is being written may
     *     end after a complete certificate, and so look fine
     */
    synchronized Change refresh(boolean awaitsRest) {
        Contents before = seen;
        seen = seen.reread();
        boolean isChanged = !seen.equals(used);
        if (isChanged && awaitsRest && !seen.equals(before)) {
            return Change.NONE;
        }
        String failure = tryUse(seen);
        if (failure.isEmpty()) {
            rejected = null;
            problem = "";
            return isChanged ? Change.RELOADED : Change.NONE;
        }
        // A broken key must not hold up a change of trust, or the reverse.
        if (!tryUse(new Contents(used.certificate(), used.key(), seen.trust())).isEmpty()) {
            tryUse(new Contents(seen.certificate(), seen.key(), used.trust()));
        }
        problem = failure;
        boolean isNew = !seen.equals(rejected);
        rejected = seen;
        return isNew ? Change.REJECTED : Change.NONE;
    }

    /** Returns why the contents are unusable, or an empty string once they are in use. */
    private String tryUse(Contents contents) {
        try {
            if (!contents.equals(used)) {
                current = build(contents);
                used = contents;
            }
            return "";
        } catch (ConfigException e) {
            return e.problems().stream()
                    .map(found -> found.key() + ": " + found.found() + "; accepted: " + found.accepted())
                    .collect(Collectors.joining("; "));
        } catch (RuntimeException e) {
            return e.toString(); // the JDK rejects some keys and chains only when it builds a context
        }
    }

    private T build(Contents contents) throws ConfigException {
        List<Problem> problems = new ArrayList<>();
        NamedFile certificate = contents.certificate();
        NamedFile key = contents.key();
        Credentials own = certificate == null || key == null
                ? null
                : NamedFile.tryLoad(() -> Credentials.load(certificate, key), problems);
        Trust trust = NamedFile.tryLoad(() -> Trust.load(contents.trust()), problems);
        if (trust == null || !problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return assembly.build(own, trust);
    }
}
