#!/usr/bin/env bash
# Shows which threads have the processors during slow requests of the peer benchmark (Linux, perf, as root).
#   dsfm-ratis/bench/src/profile/slow-requests.sh DIRECTORY committed|covered|local
# DIRECTORY is where the benchmark's run.sh is. The recordings stay in dsfm-ratis/bench/target/slow-requests.
set -euo pipefail
unset CDPATH # or `cd` finds other folders, and prints them

# Less than the 3 s of a measurement, since perf needs some time to start.
readonly RECORDED_SECONDS=2.3

if (($# != 2)) || ! [[ $2 =~ ^(committed|covered|local)$ ]]; then
    sed -n '2,4s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
module=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
recordings=$module/target/slow-requests
rm -rf "$recordings"
mkdir -p "$recordings"

# On the clock of System.nanoTime.
record() {
    perf record --quiet --all-cpus --event sched:sched_switch --clockid monotonic --mmap-pages 64M \
        --no-buildid --no-bpf-event --synth no --output "$recordings/$1.data" -- sleep "$2" </dev/null
}

if ! record trial 0; then
    echo "slow-requests.sh: the scheduler cannot be recorded; accepted: Linux with perf and tracefs, as root" >&2
    exit 2
fi

# The benchmark prints a line at the end of each measurement, and begins the next one.
BENCH_REQUEST_TIMES=$recordings/requests "$module/src/peers/run.sh" "$1" --setups "^$2, 1 instance\$" \
    --results "$recordings/results.jsonl" 2>&1 >"$recordings/summary" |
    while IFS= read -r line; do
        printf '%s\n' "$line" >&2
        case $line in
            *' idle '*) record closed-1 $RECORDED_SECONDS ;;
            *' window-1024 '*) record open-1000 $RECORDED_SECONDS ;;
            *' open-10000 '*) record open-20000 $RECORDED_SECONDS ;;
        esac
    done

for load in closed-1 open-1000 open-20000; do
    printf '%s, %s: ' "$2" "$load"
    if ! grep -q "\"$load\"" "$recordings/results.jsonl"; then
        echo "not measured, since a lower rate was not sustained"
        continue
    fi
    perf script --ns --fields trace:cpu,time,trace --input "$recordings/$load.data" >"$recordings/$load.txt"
    "${BENCH_JAVA:-java}" -cp "$module/target/peers/classes" io.dsfm.ratis.peers.SlowRequests \
        "$recordings/requests" "$recordings/$load.txt"
done
