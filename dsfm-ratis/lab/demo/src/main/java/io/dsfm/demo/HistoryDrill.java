package io.dsfm.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.demo.ledger.Account;
import io.dsfm.demo.ledger.Interest;
import io.dsfm.demo.ledger.Ledger;
import io.dsfm.ratis.application.host.JvmFlags;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.cli.ExitCode;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.service.wire.Envelope;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** {@code --history}: an operator investigates a rounding bug from the archive alone. A model checks each answer. */
record HistoryDrill(Path directory, long seed, PrintWriter out) {
    private static final int ACCOUNTS = 500;
    private static final int INTEREST_PERCENT = 3;

    /** Throws if a check fails. */
    void run() throws IOException, InterruptedException, CommandException {
        Map<Long, Long> balances = new TreeMap<>();
        Map<Long, Long> before;
        long badSequence;
        EngineJar.writeService(directory.resolve("fixed.jar"), Ledger.Fixed.class);
        ClusterOptions options = DemoContext.service(Ledger.class, directory);
        out.println("starting a ledger that rounds half a cent of interest down instead of up");
        try (LocalCluster cluster = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(cluster.clientAddresses(), options.group(), 1, ACCOUNTS, Scenario.TIMEOUT))) {
            Random random = new Random(seed);
            deposit(client, random, balances);
            before = Map.copyOf(balances);
            byte[] interest =
                    Interest.newBuilder().setPercent(INTEREST_PERCENT).build().toByteArray();
            badSequence = client.submit(new Envelope("PayInterest", interest).encode())
                    .join()
                    .sequence();
            balances.replaceAll((id, cents) -> cents + Math.round(cents * INTEREST_PERCENT / 100.0));
            out.println("paid " + INTEREST_PERCENT + "% to " + ACCOUNTS + " accounts at sequence " + badSequence
                    + "; deposits continue");
            deposit(client, random, balances);
            out.println(dsfm("archive archive --once --config n1/node.yaml"));
        }
        out.println("the group is stopped; the next commands read only its archive");
        Map<Long, Long> owed = new TreeMap<>(balances);
        owed.keySet().removeIf(id -> !earnsHalfCent(before.get(id)));
        out.println(
                dsfm("history accounts " + owed.keySet().stream().findFirst().orElse(1L) + " --in archive"));

        out.println(dsfm("restore archive --until " + (badSequence - 1)
                + " --config n1/node.yaml --set group=restored --set data-directory=restored"));
        check("table dump accounts --in restored", "row", before, "the restore has the balances before the bad call");

        String impact = "impact --with fixed.jar --from " + badSequence + " --in archive";
        out.println(dsfm(impact));
        check(impact, "fixed", owed, "impact names exactly the accounts that lack a cent: " + owed.keySet());
    }

    /** Whether the interest on a balance ends in exactly half a cent, the only case that the bug rounds wrongly. */
    private static boolean earnsHalfCent(long cents) {
        return cents * INTEREST_PERCENT % 100 == 50;
    }

    private static void deposit(GroupClient client, Random random, Map<Long, Long> balances) {
        for (long id = 1; id <= ACCOUNTS; id++) {
            Account deposit = Account.newBuilder()
                    .setId(id)
                    .setCents(random.nextInt(1, 100_000))
                    .build();
            balances.merge(id, deposit.getCents(), Long::sum);
            client.submit(new Envelope("Deposit", deposit.toByteArray()).encode())
                    .join();
        }
    }

    private void check(String command, String field, Map<Long, Long> expected, String claim)
            throws IOException, InterruptedException, CommandException {
        Map<Long, Long> found = new TreeMap<>();
        ObjectMapper mapper = new ObjectMapper();
        for (String line : dsfm(command + " --json").lines().toList()) {
            if (line.contains("\"key\"")) {
                JsonNode row = mapper.readTree(line).get(field);
                found.put(row.get("id").asLong(), row.get("cents").asLong());
            }
        }
        if (!found.equals(expected)) {
            throw new CommandException(ExitCode.FAILED, "FAILED: " + claim + "; found " + found);
        }
        out.println("PASSED: " + claim);
    }

    /** Runs a command in a process of its own, and returns its output. */
    private String dsfm(String arguments) throws IOException, InterruptedException, CommandException {
        List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(JvmFlags.required(Runtime.version().feature()));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", JvmFlags.classPath(), Dsfm.class.getName()));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = "\n$ dsfm " + arguments + "\n"
                + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new CommandException(ExitCode.FAILED, "a command failed in " + directory + ":" + output);
        }

        return output;
    }
}
