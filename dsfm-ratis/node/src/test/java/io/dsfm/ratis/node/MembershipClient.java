package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.TIMEOUT;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberRequest;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Sends membership changes to a {@link TestGroup}. */
final class MembershipClient {

    private static final Pattern LEADER_CHANGED =
            Pattern.compile("reason=NOT_LEADER|the leader is not ready|is not the leader|an earlier leader began");
    private static final Pattern ALREADY_CHANGED = Pattern.compile("is already a (member|voter)|no such member");

    private MembershipClient() {}

    /** Repeats the request on the next leader, as the command line does, if the leader changes. */
    static void send(MemberRequest request, Supplier<HostPort> leader) throws Exception {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        boolean mayHaveChanged = false;
        while (true) {
            try (NodeClient client = NodeClient.connect(leader.get(), "test", TIMEOUT)) {
                client.changeMember(request).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (ExecutionException e) {
                String why = String.valueOf(e.getMessage());
                if (mayHaveChanged && ALREADY_CHANGED.matcher(why).find()) {
                    return;
                }
                if (!LEADER_CHANGED.matcher(why).find() || System.nanoTime() - deadlineNanos > 0) {
                    throw e;
                }
                mayHaveChanged |= why.contains("it is not certain");
            }
        }
    }
}
