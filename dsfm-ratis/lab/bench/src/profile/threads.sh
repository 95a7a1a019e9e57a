#!/usr/bin/env bash
# Samples the CPU use per thread of every DSFM node running on this machine (Linux).
#   dsfm-ratis/lab/bench/src/profile/threads.sh [SECONDS]
# For each process and thread name (without numbers), prints the milliseconds per second spent running and waiting for a
# core, and the number of time slices per second.
set -euo pipefail

seconds=${1:-8}
if (($# > 1)) || ! [[ $seconds =~ ^[1-9][0-9]*$ ]]; then
    sed -n '2,5s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
if [[ ! -r /proc/self/schedstat ]]; then
    echo "threads.sh: /proc/self/schedstat is missing; this script needs Linux with scheduler statistics" >&2
    exit 2
fi

if ! command -v pgrep >/dev/null; then
    echo "threads.sh: 'pgrep' is not on the PATH; install procps" >&2
    exit 2
fi

# One line per thread: process id, thread id, name, nanoseconds running, nanoseconds waiting, time slices.
sample() {
    local task pid name slices
    for pid in $(pgrep -f 'io\.dsfm\..*(TetheredNode| node )'); do
        for task in /proc/"$pid"/task/*; do
            # skip threads that have just exited
            name=$(<"$task/comm") && slices=$(<"$task/schedstat") && [[ -n $slices ]] || continue
            printf '%s\t%s\t%s\t%s\n' "$pid" "${task##*/}" "$name" "$slices"
        done
    done 2>/dev/null
}

before=$(sample)
if [[ -z $before ]]; then
    echo "threads.sh: no node is running on this machine" >&2
    exit 1
fi
sleep "$seconds"
{
    echo "$before"
    sample
} | awk -F '\t' -v seconds="$seconds" '
    {
        split($4, now, " ")
        thread = $1 FS $2
        if (!(thread in run)) {
            run[thread] = now[1]; waited[thread] = now[2]; slices[thread] = now[3]
            next
        }
        name = $3
        gsub(/[0-9]+/, "", name)
        kind = $1 FS name
        ran[kind] += (now[1] - run[thread]) / 1e6 / seconds
        wait[kind] += (now[2] - waited[thread]) / 1e6 / seconds
        given[kind] += (now[3] - slices[thread]) / seconds
        count[kind]++
    }
    END {
        for (kind in ran) {
            if (ran[kind] >= 0.5) {
                split(kind, part, FS)
                printf "%-8s %-18s %4d %12.1f %12.1f %10.0f\n", part[1], part[2], count[kind], ran[kind], wait[kind], given[kind]
            }
        }
    }' | sort -k1,1n -k4,4nr | {
    printf '%-8s %-18s %4s %12s %12s %10s\n' process thread "" 'ran ms/s' 'waited ms/s' slices/s
    cat
}
