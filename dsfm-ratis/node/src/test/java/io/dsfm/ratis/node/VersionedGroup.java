package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.proto.Activated;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.io.TempDir;

/** Groups of the ledger's version 1, with version 2 beside it. */
abstract class VersionedGroup {

    /** Of the event that version 2 gives for a payment, beside the others. */
    static final int FEE = 3;

    static final InstanceProfile PRESENT = InstanceProfile.of("plain");

    /** What a node runs before the change. */
    List<InstanceProfile> present = List.of(PRESENT);

    @TempDir
    Path directory;

    final Set<String> withoutNext = new HashSet<>();

    TestGroup group(int nodes, String rules) {
        return group(directory, nodes, LedgerRelease.make(directory.resolve("ledger-2.jar"), 2, rules));
    }

    /** A node with existing data, with the next version from this jar. */
    TestGroup group(Path data, int nodes, Path jar) {
        InstanceProfile next = PRESENT.from(jar).named("next").asShadow();
        String[] variants = new String[nodes];
        Arrays.fill(variants, "plain");
        return new TestGroup(data, variants).configure(config -> config.withInstances(instances(config.node(), next)));
    }

    private List<InstanceProfile> instances(String node, InstanceProfile next) {
        List<InstanceProfile> instances = new ArrayList<>(present);
        if (!withoutNext.contains(node)) {
            instances.add(next);
        }
        return instances;
    }

    static <T> T ask(TestGroup group, String node, Function<NodeClient, CompletableFuture<T>> question)
            throws Exception {
        NodeConfig config = group.config(node);
        try (NodeClient client = NodeClient.connect(config.self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            return question.apply(client).get(30, TimeUnit.SECONDS);
        }
    }

    /** Asks the next leader again if leadership changes meanwhile, as it can on an overloaded machine. */
    static Activated activate(TestGroup group, int version) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return ask(group, group.awaitLeader(), client -> client.activate(version));
            } catch (ExecutionException e) {
                String refusal = String.valueOf(e.getMessage());
                if (attempt > 1 && refusal.contains("already runs version " + version)) {
                    return Activated.newBuilder().setVersion(version).build(); // the earlier attempt succeeded
                }
                if (attempt == 5 || !refusal.contains("reason=NOT_LEADER")) {
                    throw e;
                }
            }
        }
    }

    static List<Result> pay(GroupClient client, int times) throws Exception {
        List<CompletableFuture<Result>> underWay = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            underWay.add(client.submit(input("pay " + i)));
        }
        List<Result> results = new ArrayList<>();
        for (CompletableFuture<Result> result : underWay) {
            results.add(result.get(60, TimeUnit.SECONDS));
        }
        return results;
    }

    static long count(Result result) {
        return ByteBuffer.wrap(result.reply()).getLong();
    }

    static boolean hasFee(Result result) {
        return result.events().stream().anyMatch(event -> event.type() == FEE);
    }
}
