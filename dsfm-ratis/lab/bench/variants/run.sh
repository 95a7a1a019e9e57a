#!/usr/bin/env bash
# Builds and runs the variant race. JAVA_HOME selects the JDK. Needs Linux with taskset, two cores and 6 GB of memory.
#   dsfm-ratis/lab/bench/variants/run.sh [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
"$here/../../../../.mvn/build" dsfm-ratis/lab/bench/variants -Pvariants

scratch=$(mktemp -d "$here/target/run.XXXXXX") # not in /tmp, which may be in memory
trap 'rm -rf "$scratch"' EXIT

# The node inherits these flags, and its instances do not. C2 would occupy a core for longer than a run lasts.
flags=(-XX:TieredStopAtLevel=1 -Dio.netty.leakDetection.level=disabled --enable-native-access=ALL-UNNAMED)

# As in a deployment, the service and its libraries get a class loader of their own, which guards the calls.
libraries=$(tr : '\n' <"$here/target/class-path" | grep -E '/(dsfm-service|protobuf-java|rocksdbjni)-[^/]*$' | paste -sd: -)
flags+=("-Ddsfm.classpath=$here/target/classes:$libraries")

"${JAVA_HOME:+$JAVA_HOME/bin/}java" "${flags[@]}" -Xms512m -Xmx512m -Xmn384m "-Ddsfm.bench.scratch=$scratch" \
    "-Ddsfm.bench.output=$here/target/race" -cp "$here/target/classes:$(<"$here/target/class-path")" \
    io.dsfm.ratis.variants.VariantRace "$@"
