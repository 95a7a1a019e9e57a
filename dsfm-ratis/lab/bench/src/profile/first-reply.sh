#!/usr/bin/env bash
# Times the README's three nodes, from their launch with empty data directories until the first `dsfm submit` has exited.
#   dsfm-ratis/lab/bench/src/profile/first-reply.sh [RUNS]
# Prints the seconds of each run (default: 5 runs). Needs bash 5, Maven, and the ports of `dsfm new` (7101 to 9103).
# JAVA_HOME selects the JDK, and DSFM_CACHE=off measures starts without the CDS archive.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

runs=${1:-5}
if (($# > 1)) || ! [[ $runs =~ ^[1-9][0-9]{0,2}$ && -n ${EPOCHREALTIME:-} ]]; then
    sed -n '2,5s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
dsfm=${here%/dsfm-ratis/lab/bench/src/profile}/dsfm
scratch=$(mktemp -d)
nodes=()

stop_nodes() {
    ((${#nodes[@]})) || return 0
    { kill -9 "${nodes[@]}" && wait "${nodes[@]}"; } 2>/dev/null || true
    nodes=()
}

now_micros() {
    echo "${EPOCHREALTIME//[!0-9]/}" # the decimal separator depends on the locale
}

trap 'stop_nodes; rm -rf "$scratch"' EXIT

# The archive that the launcher creates after a build.
[[ ${DSFM_CACHE:-} == off ]] || "$dsfm" prepare --training 1s >/dev/null
"$dsfm" new "$scratch/my-counter" >/dev/null
cd "$scratch/my-counter"
mvn -q -B -Dmaven.test.skip package >&2

for ((run = 1; run <= runs; run++)); do
    rm -rf data
    start=$(now_micros)
    for node in n1 n2 n3; do
        ./dsfm node --config $node.yaml >$node.log 2>&1 &
        nodes+=($!)
    done
    reply=$(./dsfm submit --config n1.yaml --deadline 1m add 5) || true
    micros=$(($(now_micros) - start))
    stop_nodes
    if [[ $reply != *'value 5'* ]]; then
        echo "first-reply.sh: unexpected reply: '$reply'; the nodes' logs follow" >&2
        tail n?.log >&2
        exit 1
    fi
    printf 'run %d: %d.%02d s\n' $run $((micros / 1000000)) $((micros % 1000000 / 10000))
done
