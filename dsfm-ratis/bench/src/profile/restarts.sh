#!/usr/bin/env bash
# Times snapshots, takeovers and restarts of three nodes on this machine, for each size of state.
#   dsfm-ratis/bench/src/profile/restarts.sh MEBIBYTES...
# Each size is 0 to 9999, and takes up to six times as much memory. JAVA_HOME names the JDK.
set -euo pipefail
unset CDPATH # or `cd` finds other folders, and prints them

if ! [[ "$* " =~ ^([0-9]{1,4}\ )+$ ]]; then
    sed -n '2,4s/^# *//p' "${BASH_SOURCE[0]}" >&2
    exit 2
fi
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
module=${here%/src/profile}
bin=${JAVA_HOME:+$JAVA_HOME/bin/}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# The archive of the peer benchmark; the note beside it lists the program's jars.
prepared=$(DSFM_CACHE=$module/target/peers/cache "$module/../../dsfm" prepare)
archive=/${prepared#*/}
class_path=$(sed -nE '3,$s/ [0-9]+ [^ ]+$//p' "$archive.txt" | paste -sd:)

mkdir -p "$scratch/classes/META-INF/services"
echo "Ballast\$Provider" >"$scratch/classes/META-INF/services/io.dsfm.statemachine.StateMachineProvider"
"${bin}javac" -Xlint:all,-processing,-path,-classfile -Werror -d "$scratch/classes" -cp "$class_path" "$here"/*.java

# The nodes inherit these flags, and so compile and collect as under `dsfm node`.
node_flags=(-XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:GCTimeRatio=99 -Dio.netty.leakDetection.level=disabled)
if (($(nproc) <= 4)); then
    node_flags+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=100)
fi

for mebibytes; do
    echo "a state of $mebibytes MiB"
    "${bin}java" "${node_flags[@]}" "-Ddsfm.class-archive=$archive" \
        -cp "$class_path:$scratch/classes" Restarts "$scratch/group" "$mebibytes"
    rm -r "$scratch/group"
done
