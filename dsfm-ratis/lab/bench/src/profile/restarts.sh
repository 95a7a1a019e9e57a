#!/usr/bin/env bash
# Times snapshots, failovers and restarts of three local nodes, for each state size.
#   dsfm-ratis/lab/bench/src/profile/restarts.sh MEBIBYTES...
# Sizes are 0 to 9999; the run needs up to six times as much memory. JAVA_HOME selects the JDK.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

if ! [[ "$* " =~ ^([0-9]{1,4}\ )+$ ]]; then
    sed -n '2,4s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
module=${here%/src/profile}
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# Builds DSFM if necessary, and shares the peer benchmark's CDS archive.
prepared=$(DSFM_CLASSPATH='' DSFM_CACHE=$module/peers/target/cache "$module/../../../dsfm" prepare)
archive=/${prepared#*/}
class_path="${module%/lab/bench}/dist/package/target/lib/*"

mkdir -p "$scratch/classes/META-INF/services"
echo "Ballast\$Provider" >"$scratch/classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider"
"${bin}javac" -Xlint:all,-processing,-path,-classfile -Werror -d "$scratch/classes" -cp "$class_path" "$here"/*.java

# The nodes inherit these flags, so they use the same compiler and collector as `dsfm node`.
node_flags=(-XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -Dio.netty.leakDetection.level=disabled)
if (($(nproc) <= 4)); then
    node_flags+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=100)
fi

for mebibytes; do
    echo "state size: $mebibytes MiB"
    "${bin}java" "${node_flags[@]}" "-Ddsfm.class-archive=$archive" \
        -cp "$class_path:$scratch/classes" Restarts "$scratch/group" "$mebibytes"
    rm -r "$scratch/group"
done
