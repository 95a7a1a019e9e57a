package io.dsfm.ratis.cli;

import io.dsfm.ratis.cli.Tutorial.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A session with {@code dsfm dev} and the real Maven. */
@Tag("extended")
final class DevCommandIT {

    private static final String FUNCTIONS = """
            java=src/main/java/com/example/ledger/Ledger.java proto=src/main/proto/ledger.proto builds=0
            await() { until (($(grep -cE "$1" dev.log) >= $2)); do kill -0 $dev || return; sleep 0.1; done; }
            built() { await '^(ready|not reloaded|not started);' $((++builds)) && tail -n 3 dev.log; }
            launch() { touch dev.log; ./dsfm dev "$@" >>dev.log 2>&1 & dev=$!; }
            call() { curl -s --retry 60 --retry-delay 1 --retry-all-errors -H 'content-type: application/json' \
                http://127.0.0.1:6100/com.example.ledger.Ledger/$1 -d "$2" "${@:3}"; }
            load() { for ((i = 100; ; i++)); do
                [[ ! -e stop ]] || return 0; call Open "{\\"id\\": $i, \\"cents\\": 1}" -H "idempotency-key: $i"; sleep 0.1; done; }
            """;

    private final List<Command> commands = new ArrayList<>();

    @Test
    @Timeout(960)
    void keepsEveryResultThroughEditsMistakesAndAKill(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(Programs.find("curl").isPresent(), "no curl on the PATH; .ci/run installs it");
        type("./dsfm dev 2>&1; echo $?", "...no pom.xml...", "2");
        type("./dsfm new ../ledger --sample ledger", "...");
        type("mv ../ledger '../my ledger'; cd '../my ledger'; " + FUNCTIONS);
        type("launch; built", "...ready;...");
        type("./dsfm dev --reset 2>&1; echo $?", "...another 'dsfm dev'...", "2");
        type("eval \"$(grep curl dev.log)\"", "{\"id\": 1, \"cents\": 1}");

        // Calls arrive during a reload, and each row keeps the value of its reply.
        type("load >replies & loader=$!");
        type("sed -i '/Account account = Account/s/getCents()/& * 10/' $java; built", "...ready;...");
        type("call Open '{\"id\": 2, \"cents\": 1}'; touch stop; wait $loader", "{\"id\": 2, \"cents\": 10}");
        type(
                "for id in $(grep -oE '[0-9]{3,}' replies); do call GetAccount \"{\\\"id\\\": $id}\"; done | diff - replies");

        type("echo oops >>$java; built", "...do not compile...not reloaded;...");
        type("sed -i '$d; s/Account open(/Account opens(/' $java; built", "...Open has no handler...not reloaded;...");

        // After a kill, account 3 is only in the log.
        type("call Open '{\"id\": 3, \"cents\": 1}'; kill -9 $dev; wait $dev; true", "{\"id\": 3, \"cents\": 10}");
        type("sed -i 's/opens(/open(/; s/ \\* 10)/ * 20).setTier(7)/' $java");
        type("sed -i '/^message Account/s/}/int32 tier = 3; }/' $proto; launch; await ^building $((builds + 1))");
        // Saved during that build, and all within version 1.
        String index = "accounts.index(\"tiers\", Keys.INT, Account::getTier);";
        String table = "state.table(\"extra\", Keys.LONG, Account.getDefaultInstance());";
        type("sed -i '/accounts = state/a " + index + table + "' $java; built; built", "...ready;...");
        type("call GetAccount '{\"id\": 3}'", "{\"id\": 3, \"cents\": 10, \"tier\": 0}");
        type("./dsfm submit --deadline 1m Open '{\"id\": 4, \"cents\": 1}'", "...\"cents\": 20, \"tier\": 7}");

        type("./dsfm table get --deadline 1m accounts 4", "...\"tier\": 7...");
        type("./dsfm table scan --deadline 1m tiers --prefix '[7]'", "...[7, 4]...");
        type("./dsfm table list --deadline 1m", "...extra...");

        String migration = "@Migration public void migrate(int from) { add(99, 5); }";
        type("sed -i 's/version = 1/version = 2/; s/^}/" + migration + "}/' $java; built", "...not reloaded;...");
        type("sed -i 's/add(99/add(3/' $java; built", "...ready;...");
        type(
                "sed -i 's/Keys.INT, Account::getTier/Keys.LONG, Account::getId/' $java; built",
                "...incompatible schema...not reloaded;...");
        type("call GetAccount '{\"id\": 3}'", "...\"cents\": 15,...");

        type(
                "kill $dev; wait $dev && echo oops >pom.xml; launch --reset; built",
                "...Maven build failed...not started;...");
        type("kill $dev; wait $dev && find .dsfm-dev -name data");
        try (Terminal terminal = Terminal.withMaven(directory)) {
            terminal.run(commands);
        }
    }

    private void type(String line, String... output) {
        commands.add(new Command(line, List.of(output)));
    }
}
