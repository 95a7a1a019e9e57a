#!/usr/bin/env bash
# Builds and runs the ledger benchmark. JAVA_HOME selects the JDK.
#   dsfm-ratis/lab/bench/ledger/run.sh throughput|pause|scan|restart|grpc|postgres|sustain|keys|shards [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
"$here/../../../../.mvn/build" dsfm-ratis/lab/bench/ledger -Pledger

scratch=$(mktemp -d "$here/target/run.XXXXXX") # not in /tmp, which may be in memory
postgres=$here/postgres/cluster.sh
trap '[[ ! -d $scratch/postgres ]] || "$postgres" "$scratch/postgres" stop; rm -rf "$scratch"' EXIT

# The nodes inherit these flags, so they use the same compiler and collector as `dsfm node`.
flags=(-XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1
    -XX:+ExplicitGCInvokesConcurrent -Dio.netty.leakDetection.level=disabled --enable-native-access=ALL-UNNAMED)
if (($(getconf _NPROCESSORS_ONLN) <= 4)); then
    flags+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=100)
fi

# As in a deployment, the nodes load the ledger and its libraries in a class loader of their own, which meters the calls.
libraries=$(tr : '\n' <"$here/target/class-path" | grep -E '/(dsfm-service|protobuf-java|rocksdbjni)-[^/]*$' | paste -sd: -)
flags+=("-Ddsfm.classpath=$here/target/classes:$libraries")

"${JAVA_HOME:+$JAVA_HOME/bin/}java" "${flags[@]}" -Xmx1g "-Ddsfm.bench.scratch=$scratch" "-Ddsfm.bench.postgres=$postgres" \
    -cp "$here/target/classes:$(<"$here/target/class-path")" io.dsfm.ratis.ledger.LedgerBench "$@"
