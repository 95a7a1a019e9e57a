package io.dsfm.export.system;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.Stream;

/** A PostgreSQL server with a mirror of the {@link FeeLedger}'s accounts, instead of its events. */
final class MirrorTarget extends PostgresTarget {

    MirrorTarget(Path directory) throws IOException, InterruptedException {
        super(directory);
    }

    @Override
    List<String> options() {
        return Stream.concat(super.options().stream(), Stream.of("--tables=accounts"))
                .toList();
    }

    @Override
    long exported() throws SQLException {
        return number("SELECT sequence FROM dsfm_mirror");
    }

    long accounts() throws SQLException {
        return number("SELECT count(*) FROM accounts");
    }

    @Override
    public String toString() {
        return "Mirror";
    }
}
