#!/usr/bin/env bash
# Races instances of the matching engine that differ only in their JVM options. JAVA_HOME selects the JDK, 25 or later.
#   dsfm-ratis/lab/bench/variants/run.sh [ROUNDS [SECONDS [ORDERS_PER_SECOND]]]
# The defaults are 2, 10 and 5000; accepted: 1 to 99999. A round takes 20 times SECONDS, plus five starts.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

bin=${JAVA_HOME:+$JAVA_HOME/bin/}
if ! [[ "${*:-1} " =~ ^([1-9][0-9]{0,4}\ ){1,3}$ && $("${bin}javac" -version) =~ \ ([0-9]+) ]] || ((BASH_REMATCH[1] < 25)); then
    sed -n '2,4s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
module=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
lib=${module%/lab/bench}/dist/package/target/lib

# Builds DSFM if necessary. The node shares the peer benchmark's AOT cache.
prepared=$(DSFM_CLASSPATH='' DSFM_CACHE=$module/peers/target/cache "$module/../../../dsfm" prepare)
scratch=$(mktemp -d "$module/target/variants.XXXXXX")
trap 'rm -rf "$scratch"' EXIT
"${bin}javac" -d "$scratch/classes" -cp "$lib/*:$lib/lab/*" "$module/variants/Race.java"
"${bin}jar" cf "$scratch/race.jar" -C "$scratch/classes" . # an AOT cache cannot cover a directory

# The node inherits these flags, and its instances do not.
"${bin}java" -XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 \
    -Dio.netty.leakDetection.level=disabled --enable-native-access=ALL-UNNAMED "-Ddsfm.class-archive=/${prepared#*/}" \
    -cp "$lib/*:$lib/lab/*:$scratch/race.jar" Race "$scratch" "${1:-2}" "${2:-10}" "${3:-5000}"
