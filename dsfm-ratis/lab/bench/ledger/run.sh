#!/usr/bin/env bash
# Builds and runs the ledger benchmark. JAVA_HOME selects the JDK.
#   dsfm-ratis/lab/bench/ledger/run.sh throughput|scan|restart|postgres|keys|shards [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=/dev/null
source "$here/../scenarios/launch.sh"

postgres=$here/postgres/cluster.sh
trap '[[ ! -d $scratch/postgres ]] || "$postgres" "$scratch/postgres" stop; rm -rf "$scratch"' EXIT

# The nodes inherit these flags, so they use the same compiler and collector as `dsfm node`.
flags=(-XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -XX:+ExplicitGCInvokesConcurrent)
if (($(getconf _NPROCESSORS_ONLN) <= 4)); then
    flags+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=100)
fi

launch "${flags[@]}" -Xmx1g "-Ddsfm.bench.postgres=$postgres" io.dsfm.ratis.ledger.LedgerBench "$@"
