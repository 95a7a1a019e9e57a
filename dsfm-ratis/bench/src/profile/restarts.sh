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

for mebibytes; do
    echo "a state of $mebibytes MiB"
    # The nodes inherit these flags, and so have the optimizing compiler and G1, as under `dsfm node`.
    "${bin}java" -XX:TieredStopAtLevel=4 -XX:+UseG1GC "-Ddsfm.class-archive=$archive" \
        -cp "$class_path:$scratch/classes" Restarts "$scratch/group" "$mebibytes"
    rm -r "$scratch/group"
done
