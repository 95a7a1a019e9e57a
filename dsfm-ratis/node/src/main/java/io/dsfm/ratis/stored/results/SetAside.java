package io.dsfm.ratis.stored.results;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Keeps a copy of a damaged file that is about to be replaced. */
public interface SetAside {

    /** For results that belong to no running node. */
    SetAside NEXT_TO_IT = file ->
            Files.copy(file, file.resolveSibling(file.getFileName() + ".damaged"), StandardCopyOption.REPLACE_EXISTING);

    void keepCopy(Path file) throws IOException;
}
