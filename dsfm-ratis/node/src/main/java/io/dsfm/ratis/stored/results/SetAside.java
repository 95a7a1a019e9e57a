package io.dsfm.ratis.stored.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Moves a damaged file out of the way. */
public interface SetAside {

    /** For results that belong to no running node. */
    SetAside BY_RENAMING = file ->
            Files.move(file, file.resolveSibling(file.getFileName() + ".damaged"), StandardCopyOption.REPLACE_EXISTING);

    void move(Path file) throws IOException;
}
