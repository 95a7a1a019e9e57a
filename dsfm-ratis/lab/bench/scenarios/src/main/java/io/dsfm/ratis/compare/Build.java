package io.dsfm.ratis.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A build of DSFM, as {@code compare/install.sh} has installed it.
 *
 * @param name its heading in the table
 */
record Build(String name, Path home) {

    /** The command line of {@code dsfm}, with further environment variables. */
    List<String> command(Map<String, String> environment, String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "DSFM_CACHE=" + home.resolve("cds")));
        environment.forEach((variable, value) -> command.add(variable + "=" + value));
        command.add(home.resolve("dsfm").toString());
        command.addAll(List.of(arguments));
        return command;
    }
}
