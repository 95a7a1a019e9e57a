package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The groups that a restored group descends from. A restore writes them, a node without data gets them with the group id,
 * and backups pass them on. Versions up to 1.1 do none of this, so the list may end early.
 *
 * @param groupId the group that they belong to. An empty node stores them before it has decided on a group
 * @param ids the id of the backed-up group, and then those of its own ancestors
 */
public record Ancestors(long groupId, List<Long> ids) {

    static final String FILE = SmallFile.ANCESTORS.fileName();

    private static final int IDS_MAX = 32;
    private static final Ancestors NONE = new Ancestors(JoinState.NO_IDENTITY, List.of());

    public Ancestors {
        ids = List.copyOf(ids);
    }

    /** Returns those of a group that is restored from a backup of {@code parent}. */
    public static Ancestors ofRestored(long groupId, long parent, List<Long> ofParent) {
        return new Ancestors(
                groupId,
                Stream.concat(Stream.of(parent), ofParent.stream())
                        .filter(id -> id != JoinState.NO_IDENTITY)
                        .limit(IDS_MAX)
                        .toList());
    }

    /** Reads the file. One that is missing or damaged names no ancestors, which can only cause a refusal. */
    public static Ancestors read(Path directory) {
        List<Long> all = SmallFile.ANCESTORS
                .readOrIgnore(directory)
                .lines()
                .map(HexFormat::fromHexDigitsToLong)
                .toList();
        return all.isEmpty() ? NONE : new Ancestors(all.get(0), all.subList(1, all.size()));
    }

    /** Returns the ids if they are this group's, or else none. */
    public List<Long> of(long group) {
        return group == groupId ? ids : List.of();
    }

    /** Replaces the file atomically and durably. */
    public void write(Path directory) throws IOException {
        SmallFile.ANCESTORS.write(
                directory,
                Stream.concat(Stream.of(groupId), ids.stream())
                        .map(id -> HexFormat.of().toHexDigits(id) + "\n")
                        .collect(Collectors.joining()));
    }
}
