package io.dsfm.ratis.node;

import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.network.gateway.FaultyProxy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The members of a {@link TestGroup} as its nodes' configurations list them: ids, addresses, roles and variants. */
final class TestMembers implements AutoCloseable {

    private final List<Member> members = new ArrayList<>();
    private final Map<String, List<String>> variants = new LinkedHashMap<>();
    private final Map<String, FaultyProxy> proxies = new LinkedHashMap<>();

    /** Creates the members n1, n2 and so on. Each argument lists one member's variants, separated by "+". */
    TestMembers(String... variantsOfNodes) {
        List<Integer> ports = FreePorts.find(2 * variantsOfNodes.length);
        for (int i = 0; i < variantsOfNodes.length; i++) {
            String node = "n" + (i + 1);
            members.add(new Member(node, local(ports.get(2 * i)), local(ports.get(2 * i + 1))));
            variants.put(node, List.of(variantsOfNodes[i].split("\\+", -1)));
        }
    }

    void add(String node, String variant) {
        List<Integer> ports = FreePorts.find(2);
        members.add(new Member(node, local(ports.get(0)), local(ports.get(1))));
        variants.put(node, List.of(variant));
    }

    void addHttpPorts() {
        List<Integer> ports = FreePorts.find(members.size());
        members.replaceAll(member ->
                new Member(member.node(), member.raftAddress(), member.clientAddress(), local(ports.remove(0))));
    }

    /** Gives the member a new Raft address, and returns it. */
    HostPort move(String node) {
        HostPort address = local(FreePorts.find(1).get(0));
        replace(node, old -> new Member(node, address, old.clientAddress(), old.httpAddress(), old.role()));
        return address;
    }

    void makeObserver(String node) {
        replace(
                node,
                old -> new Member(node, old.raftAddress(), old.clientAddress(), old.httpAddress(), Role.OBSERVER));
    }

    private void replace(String node, UnaryOperator<Member> change) {
        members.replaceAll(member -> member.node().equals(node) ? change.apply(member) : member);
    }

    /** Puts a proxy in front of each member's Raft port. */
    void startProxies() {
        for (Member member : members) {
            proxies.put(member.node(), new FaultyProxy(member.raftAddress().port()));
        }
    }

    /** Breaks the connections through all proxies, and returns the number of their sockets. */
    int breakLinks() {
        return proxies.values().stream().mapToInt(FaultyProxy::cut).sum();
    }

    List<Member> all() {
        return List.copyOf(members);
    }

    List<String> ids() {
        return members.stream().map(Member::node).toList();
    }

    Member get(String node) {
        return members.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    List<String> variants(String node) {
        return variants.get(node);
    }

    /** The members for this node's configuration, in which the other members may be behind their proxies. */
    List<Member> asSeenBy(String node) {
        return members.stream()
                .map(member -> member.node().equals(node) || proxies.isEmpty()
                        ? member
                        : new Member(member.node(), proxies.get(member.node()).address(), member.clientAddress()))
                .toList();
    }

    private static HostPort local(int port) {
        return new HostPort("127.0.0.1", port);
    }

    @Override
    public void close() {
        proxies.values().forEach(FaultyProxy::close);
    }
}
