#!/usr/bin/env bash
# Measures DSFM and its peers side by side; see ../README.md.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

readonly ALL_SYSTEMS=(dsfm jraft aeron jgroups)

usage() {
    cat <<USAGE
usage: run.sh [SYSTEM...] [OPTION...]
       run.sh --operations [SYSTEM...] [OPTION...]
       run.sh --network [SYSTEM...] [OPTION...]
       run.sh --race [SYSTEM...] [OPTION...]
       run.sh NAME --class-path PATH [OPTION...]
       run.sh --summary [--results FILE] | --probe

  SYSTEM             any of ${ALL_SYSTEMS[*]} (default: all)
  --quick            fewer and shorter measurements, with cold JVMs
  --operations       snapshots, a leader kill and a rolling restart under load
  --state MIB        with --operations: the size of the state (default: 256)
  --network          latency with a delay between the nodes, and a service that takes time
  --delay MICROS     with --network: the one-way delay (default: 250)
  --race             the tail latency of a service that pauses, with and without a snapshot
  --work MICROS      the service's CPU time per request (default: 0; with --network: 200)
  --rate N           requests per second of --operations (default: 5000), --network (500) or --race (100)
  --seconds N        the duration of each load (default: 3; with --race: 20), or of --operations (300)
  --loads LIST       without --operations, --network or --race: the loads to warm up with and measure, such as closed-1,window-64,open-5000,offered-9000
  --setups REGEX     run only the setups whose name matches, including optional ones unless --quick is given
  --warm-up S        the warm-up in seconds, except for failover setups (default: 60)
  --repeat N         run N rounds, in each of which the systems take turns
  --failover-rate N  requests per second while the leader is killed (default: 500; quick: 100)
  --outages LIST     how a failover setup loses its leader, once for each of its kills: kill, freeze, vanish, or lag for a kill while a follower is behind (default: kill)
  --kills N          leader kills per failover setup (default: 5; quick: 1)
  --wait-quiet S     before each setup, wait up to S seconds for other programs to be idle (default: 30)
  --results FILE     append the results to this file (default: target/results.jsonl next to this script)
  --class-path PATH  the classes and dependencies of an external system called NAME
  --summary          print all runs in the results file, except quick ones
  --probe            measure the cost of fsync, thread wake-ups and loopback messages on this machine

environment: BENCH_JAVA          the java command for the load generator and the servers
             BENCH_SERVER_FLAGS  additional JVM options for the servers
USAGE
}

fail() {
    echo "run.sh: $1" >&2
    exit 2
}

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=${here%/dsfm-ratis/lab/bench/peers}
java=${BENCH_JAVA:-java}
results=$here/target/results.jsonl
action=measure mode=full setups='' repeat=1 wait_quiet=30 failover_rate='' external='' state='' rate=''
delay=250 work='' network_option='' warm_up='' loads='' seconds='' outages=''
systems=() properties=() isolate=()
while (($#)); do
    case $1 in
        --setups | --results | --class-path) (($# > 1)) || fail "$1 needs a value" ;;
        --repeat | --failover-rate | --kills | --rate | --seconds | --warm-up) [[ ${2:-} =~ ^[1-9][0-9]{0,6}$ ]] || fail "invalid value: $1=${2:-}, accepted: 1 to 9999999" ;;
        --loads) [[ ${2:-}, =~ ^((closed-1|(window|open|offered)-[1-9][0-9]{0,5}),)+$ ]] || fail "invalid value: $1=${2:-}, accepted: closed-1, window-N, open-RATE or offered-RATE, separated by commas" ;;
        --outages) [[ ${2:-}, =~ ^((kill|freeze|vanish|lag),)+$ ]] || fail "invalid value: $1=${2:-}, accepted: kill, freeze, vanish or lag, separated by commas" ;;
        --state) [[ ${2:-} =~ ^[1-9][0-9]{0,3}$ ]] || fail "invalid value: $1=${2:-}, accepted: 1 to 9999" ;;
        --delay) [[ ${2:-} =~ ^([5-9][0-9]|[1-9][0-9]{2,3})$ ]] || fail "invalid value: $1=${2:-}, accepted: 50 to 9999 (microseconds)" ;;
        --work) [[ ${2:-} =~ ^(0|[1-9][0-9]{0,3})$ ]] || fail "invalid value: $1=${2:-}, accepted: 0 to 9999 (microseconds)" ;;
        --wait-quiet) [[ ${2:-} =~ ^[0-9]{1,7}$ ]] || fail "invalid value: $1=${2:-}, accepted: 0 to 9999999" ;;
    esac
    case $1 in
        --quick | --operations | --network | --race)
            [[ $mode == full || $mode == "${1#--}" ]] || fail "$1 cannot be combined with --$mode"
            mode=${1#--}
            ;;
        --state) state=$2 && shift ;;
        --delay) delay=$2 network_option=$1 && shift ;;
        --work) work=$2 && shift ;;
        --loads) properties+=("-Dbench.loads=$2") && loads=$2 && shift ;;
        --seconds) properties+=("-Dbench.seconds=$2") && seconds=$2 && shift ;;
        --rate) properties+=("-Dbench.rate=$2") && rate=$2 && shift ;;
        --warm-up) properties+=("-Dbench.warm-up=$2") && warm_up=$2 && shift ;;
        --kills) properties+=("-Dbench.kills=$2") && shift ;;
        --outages) properties+=("-Dbench.outages=$2") && outages=$2 && shift ;;
        --setups) setups=$2 && shift ;;
        --repeat) repeat=$2 && shift ;;
        --failover-rate) failover_rate=$2 && shift ;;
        --wait-quiet) wait_quiet=$2 && shift ;;
        --results) results=$2 && shift ;;
        --class-path) external=$2 && shift ;;
        --summary | --probe) action=${1#--} ;;
        --help | -h) usage && exit ;;
        -*) fail "unknown option: $1; see --help" ;;
        *) systems+=("$1") ;;
    esac
    shift
done
[[ -z $state || $mode == operations ]] || fail "--state needs --operations"
[[ -z $rate || $mode == operations || $mode == network || $mode == race ]] || fail "--rate needs --operations, --network or --race"
[[ -z $network_option || $mode == network ]] || fail "$network_option needs --network"
[[ -z $work || $mode == full || $mode == network ]] || fail "--work cannot be combined with --$mode"
[[ -z $warm_up || $mode == full || $mode == network || $mode == race ]] || fail "--warm-up cannot be combined with --$mode"
[[ -z $loads || $mode == full || $mode == quick ]] || fail "--loads cannot be combined with --$mode"
[[ -z $outages || $mode == full || $mode == quick ]] || fail "--outages cannot be combined with --$mode"
[[ -z $seconds || $mode != quick ]] || fail "--seconds cannot be combined with --quick"
if [[ $mode == operations ]]; then
    state=${state:-256}
else
    state=0
fi
((${#systems[@]})) || systems=("${ALL_SYSTEMS[@]}")
command -v "$java" >/dev/null || fail "BENCH_JAVA is '$java', which does not exist; accepted: the java command of a JDK 17 or newer"

modules=(core)
if [[ $action == measure && -z $external ]]; then
    for system in "${systems[@]}"; do
        [[ " ${ALL_SYSTEMS[*]} " == *" $system "* ]] || fail "unknown system: $system, accepted: ${ALL_SYSTEMS[*]}"
        modules+=("$system")
    done
fi

# Builds the delay line and tries it, so that an unsuitable machine is refused before the long build.
prepare_network() {
    local directory=$here/target/network tool problem
    for tool in cc ip unshare nsenter; do
        PATH=$PATH:/usr/sbin:/sbin command -v $tool >/dev/null ||
            fail "--network needs the command '$tool'; use Linux with a C compiler, iproute2 and util-linux"
    done
    mkdir -p "$directory"
    cc -O2 -pthread -o "$directory/delay-line" "$here/network/delay-line.c" || fail "cannot compile the delay line"
    isolate=("$here/network/isolate.sh" "$directory")
    problem=$("${isolate[@]}" "$directory/delay-line" line "$delay" 2>&1 >/dev/null </dev/null) ||
        fail "cannot set up the delay: $problem; --network needs root or unprivileged user namespaces, and veth devices"
    properties+=("-Dbench.network.directory=$directory" "-Dbench.delay.micros=$delay")
}

[[ $mode != network ]] || work=${work:-200}
properties+=("-Dbench.work.micros=${work:-0}")
[[ $mode == network || $outages != *vanish* ]] || delay=50 # the least, since only the private network is needed
[[ $mode != network && $outages != *vanish* || $action != measure ]] || prepare_network

# Whether a module's class path is complete, and newer than all sources.
is_built() {
    local stamp=$here/$1/target/class-path jars
    [[ -f $stamp ]] && IFS=: read -r -a jars <<<"$(<"$stamp")" && ls "${jars[@]}" >/dev/null 2>&1 &&
        [[ -z $(find "$root/pom.xml" "$root/dsfm-ratis" "$root/dsfm-statemachine-api" -name target -prune -o \
            \( -name pom.xml -o -path '*/src/main/*' \) -newer "$stamp" -print -quit) ]]
}

for module in "${modules[@]}"; do
    if ! is_built "$module"; then
        echo "run.sh: building (Maven may have to download the peers) ..." >&2
        "$root/.mvn/build" "$(printf 'dsfm-ratis/lab/bench/peers/%s,' "${modules[@]}")dsfm-ratis/dist/package" -Ppeers
        break
    fi
done

class_path_of() {
    echo "$here/$1/target/classes:$(<"$here/$1/target/class-path")"
}

case $action in
    summary) exec "$java" -cp "$(class_path_of core)" io.dsfm.ratis.peers.Summary "$results" ;;
    probe) exec "$java" -cp "$(class_path_of core)" io.dsfm.ratis.peers.MachineProbe ;;
esac

readonly HEAP=(-Xms256m -Xmx1g)
# Room for the state, and for the copies that some systems make of a snapshot.
readonly SERVER_HEAP=(-Xms256m "-Xmx$((state == 0 ? 1024 : 2048 + 2 * state))m")
# Netty and Agrona use JDK internals.
readonly OPENS=(--add-opens=java.base/{java.lang,java.nio,sun.nio.ch,jdk.internal.misc}=ALL-UNNAMED)

# Prints the main jar among the given ones.
main_jar() {
    ls -t "$@" | grep -vE -e '-(sources|javadoc|tests)\.jar$' | head -n 1 # the newest: earlier versions may remain
}

# Copies the counters out of the given demo jar. The rest of that jar would add commands to the nodes, without their libraries.
pack_counters() (
    local providers=META-INF/services/io.dsfm.statemachine.StateMachineProvider
    rm -rf "$here/target/counters"
    mkdir -p "$here/target/counters"
    cd "$here/target/counters"
    "$JAVA_HOME/bin/jar" xf "$1" io/dsfm/demo/bench/counter $providers
    grep CounterProvider $providers >providers
    mv providers $providers
    "$JAVA_HOME/bin/jar" cf ../counters.jar .
)

# The nodes are started by the launcher, with the benchmark's state machines as the application.
configure_dsfm() {
    local lib=$root/dsfm-ratis/dist/package/target/lib
    class_path="$lib/*:$lib/lab/*:$here/core/target/classes:$here/dsfm/target/classes"
    client_flags=("-Dbench.launcher=$root/dsfm" -Ddsfm.log.level=OFF --enable-native-access=ALL-UNNAMED)
    server_flags=()
    JAVA_HOME=$("$java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p')
    pack_counters "$(main_jar "$lib"/lab/dsfm-demo-*.jar)"
    DSFM_CLASSPATH=$(main_jar "$here"/core/target/*.jar):$(main_jar "$here"/dsfm/target/*.jar):$here/target/counters.jar
    export JAVA_HOME DSFM_CLASSPATH DSFM_CACHE=$here/target/cache
    unset DSFM_JAVA_OPTS
    "$root/dsfm" prepare >/dev/null
}

configure_peer() {
    class_path=$1
    client_flags=(-Dorg.slf4j.simpleLogger.defaultLogLevel=off)
    server_flags=("${OPENS[@]}" -Dorg.slf4j.simpleLogger.{showDateTime=true,defaultLogLevel=warn})
}

[[ $mode != quick ]] || failover_rate=${failover_rate:-100}
run=$(date -u +%Y%m%dT%H%M%SZ)
status=0
for ((i = 0; i < repeat; i++)); do
    for system in "${systems[@]}"; do
        if [[ -n $external ]]; then
            configure_peer "$(class_path_of core):$external"
        elif [[ $system == dsfm ]]; then
            configure_dsfm
        else
            configure_peer "$(class_path_of "$system")"
        fi
        ${isolate[@]+"${isolate[@]}"} "$java" "${HEAP[@]}" "${OPENS[@]}" "${client_flags[@]}" \
            "-Dbench.failover.rate=${failover_rate:-500}" "-Dbench.state.mebibytes=$state" ${properties[@]+"${properties[@]}"} \
            "-Dbench.server.flags=${SERVER_HEAP[*]} ${server_flags[*]:-} ${BENCH_SERVER_FLAGS:-}" \
            -cp "$class_path" io.dsfm.ratis.peers.PeerBench \
            "$system" "$run" "$results" "$here/target/logs/$run" "$mode" "$wait_quiet" "$setups" || status=1
    done
    systems=("${systems[@]:1}" "${systems[0]}") # another system starts the next round
done
"$java" -cp "$(class_path_of core)" io.dsfm.ratis.peers.Summary "$results" "$run"
exit $status
