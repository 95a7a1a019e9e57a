package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.Tutorial.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/guides/catch-a-bug.md print what the page says, from the planted bug to the fixed leader. */
@Tag("extended")
final class CatchABugPageIT {

    private static final Path PAGE = Path.of("../../docs/guides/catch-a-bug.md");

    /** The page needs n1 to stay the leader, even if an overloaded machine delays its heartbeats. */
    private static final String SLOW_ELECTIONS =
            "for file in n?.yaml; do echo 'timeouts: {election-min: 2s, election-max: 3s}' >>$file; done";

    /** A script can overtake the followers' reports, which a reader does not. */
    private static final String AWAIT_HALT =
            "for i in {1..60}; do [[ $(./dsfm dispute) == *'or a state'*'n1/big'*'n2/long, n3/long'* ]] && break; sleep 1; done";

    @TempDir
    private Path directory;

    @Test
    @Timeout(960)
    void theLeadersWrongResultIsCaughtAndRevoked() throws Exception {
        List<Command> commands = new ArrayList<>();
        for (Command command : Tutorial.read(PAGE).commands()) {
            if (command.line().startsWith("start() ")) {
                commands.add(new Command(SLOW_ELECTIONS, List.of()));
            } else if (command.line().startsWith("./dsfm dispute;")) {
                commands.add(new Command(AWAIT_HALT, List.of()));
            }
            commands.add(command);
        }
        assertThat(commands).extracting(Command::line).contains(SLOW_ELECTIONS, AWAIT_HALT);

        try (Terminal terminal = new Terminal(directory)) {
            terminal.run(commands);
        }

        assertThat(directory.resolve("counter/dispute.json")).content().contains("rejected: no room in 64 bits");
    }
}
