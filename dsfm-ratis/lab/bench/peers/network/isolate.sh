#!/usr/bin/env bash
# Runs a command in a private network with three nodes, and leaves the machine's own network unchanged.
# Usage: isolate.sh DIRECTORY COMMAND...
#
# The command runs at 10.0.0.1, in the namespace that routes between the nodes. Node N, from 0, is at 10.0.(N+1).2, in the
# namespace that `nsenter --net=DIRECTORY/nodeN` enters. Packets from one node to another leave through the device `detour`, and
# continue only when delay-line.c sends them back from its peer `line`. Packets from and to the command take the direct route.
# In a node, a routing rule of priority 1 applies to all packets.
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin

# Runs in the new namespaces.
build_network_and_run() {
    local directory=$1 settings=/proc/sys/net/ipv4 node namespace subnet
    local mtu=65535 # as on loopback, so that only the delay differs
    shift
    echo 1 >$settings/ip_forward
    echo 0 | tee $settings/conf/{all,default}/{rp_filter,arp_ignore} >/dev/null
    ip link set lo up
    ip address add 10.0.0.1/32 dev lo
    # Without ARP, a frame is addressed to the device that sends it, which therefore accepts it when it comes back.
    ip link add detour mtu $mtu type veth peer name line mtu $mtu
    ip link set detour arp off up
    ip link set line up
    ip route add default dev detour table 1
    for node in 0 1 2; do
        namespace=$directory/node$node subnet=10.0.$((node + 1))
        touch "$namespace"
        unshare --net="$namespace" true
        nsenter --net="$namespace" ip -batch - <<COMMANDS
link set lo up
rule add priority 2 table local
rule delete priority 0
link add eth0 mtu $mtu type veth peer name node$node mtu $mtu netns $$
address add $subnet.2/24 dev eth0
link set eth0 up
route add 10.0.0.0/16 via $subnet.1
COMMANDS
        ip address add $subnet.1/24 dev node$node
        ip link set node$node up
        ip rule add iif node$node table 1 # local addresses take precedence
    done
    exec "$@"
}

namespaces=(--net --mount)
# In a container, even root may need a user namespace.
unshare "${namespaces[@]}" true 2>/dev/null || namespaces+=(--map-root-user)
exec unshare "${namespaces[@]}" bash -euo pipefail -c "$(declare -f build_network_and_run); build_network_and_run \"\$@\"" isolate.sh "$@"
