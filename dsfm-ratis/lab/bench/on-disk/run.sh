#!/usr/bin/env bash
# Measures restarts and rollbacks of the rocksdb sample; see ../README.md. JAVA_HOME selects the JDK. Needs Linux.
#   dsfm-ratis/lab/bench/on-disk/run.sh [--help]
# BENCH_DIRECTORY keeps the sample and the loaded data for later runs.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=/dev/null
source "$here/../scenarios/launch.sh"

directory=${BENCH_DIRECTORY:-$scratch}
if [[ " $* " != *' --help '* ]]; then
    mkdir -p "$directory"
    directory=$(cd "$directory" && pwd -P)
    checkout=${here%/dsfm-ratis/lab/bench/on-disk}
    "$here/../compare/install.sh" "$checkout" "$directory/dsfm"
    if [[ ! -f $directory/store/target/store.jar ]]; then
        rm -rf "$directory/store"
        "$checkout/dsfm" new "$directory/store" --sample rocksdb >/dev/null
        mvn -B -q -Dmaven.test.skip -f "$directory/store" package >&2
    fi
fi

# These flags are only the client's.
launch -XX:TieredStopAtLevel=1 -Xmx256m -Ddsfm.log.level=OFF "-Ddsfm.bench.scratch=$directory" \
    io.dsfm.ratis.ondisk.OnDiskBench "$@"
