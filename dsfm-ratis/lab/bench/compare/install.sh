#!/usr/bin/env bash
# Called by run.sh. Builds DSFM if necessary, and installs it with the benchmark's applications and a CDS cache.
# The installation is a copy, so that editing the sources does not start a build during a measurement.
#   install.sh RELEASE|COMMIT|DIRECTORY TARGET
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=${here%/dsfm-ratis/lab/bench/compare}
scenarios=$here/../scenarios/target
jar=${JAVA_HOME:+$JAVA_HOME/bin/}jar
build=$1 target=$2

# Sets `home` to the sources of the release or commit, which later runs reuse.
extract() {
    local revision commit
    revision=$(awk -v name="$build" '$1 == name { print $2 }' "$here/releases.txt")
    if ! commit=$(git -C "$root" rev-parse --quiet --verify "${revision:-$build}^{commit}"); then
        echo "unknown baseline: $build, accepted: $(cut -d ' ' -f 1 "$here/releases.txt" | paste -sd ' ' -), a commit of this" \
            "clone, or the directory of a checkout or distribution; a shallow clone needs 'git fetch --unshallow'" >&2
        exit 2
    fi
    home=${XDG_CACHE_HOME:-$HOME/.cache}/dsfm-baselines/${commit:0:12}
    if [[ ! -d $home ]]; then
        mkdir -p "$home.partial"
        git -C "$root" archive "$commit" | tar -x -m -C "$home.partial"
        mv "$home.partial" "$home"
    fi
}

# Usage: pack JAR LIST_FILE CLASS. Adds the class, which the list file then names, to the files in the working directory.
pack() {
    local class=${3//.//}
    mkdir -p "$(dirname "$class")" "$(dirname "$2")"
    cp "$scenarios/classes/$class"*.class "$(dirname "$class")"
    echo "$3" >"$2"
    "$jar" --create --no-manifest --file "$target/$1" .
}

pack_counter() (
    mkdir "$target/packing/counter" && cd "$target/packing/counter"
    pack counter.jar META-INF/services/io.dsfm.statemachine.StateMachineProvider io.dsfm.bench.counter.BusyCounter
)

# An application bundles the service library, so each build gets jars with its own.
pack_ledgers() (
    local library
    mkdir "$target/packing/ledger" && cd "$target/packing/ledger"
    tr : '\n' <"$scenarios/class-path" | grep -E '/(protobuf-java|gson)-[^/]*$' | while read -r library; do
        "$jar" --extract --file "$library"
    done
    for library in "$target"/lib/api/dsfm-service-[0-9]*.jar; do
        [[ $library =~ -(sources|javadoc|tests)\.jar$ ]] || "$jar" --extract --file "$library"
    done
    rm -rf META-INF/MANIFEST.MF META-INF/versions
    mkdir -p io/dsfm/bench/ledger
    cp -R "$scenarios/classes/io/dsfm/bench/ledger/proto" io/dsfm/bench/ledger
    pack ledger-1.jar META-INF/dsfm/services io.dsfm.bench.ledger.TableLedger
    pack ledger-2.jar META-INF/dsfm/services io.dsfm.bench.ledger.NextLedger
)

if [[ -f $build/dsfm || -f $build/bin/dsfm ]]; then
    home=$build
else
    extract
fi
if [[ -f $home/bin/dsfm ]]; then
    launcher=$home/bin/dsfm lib=$home/lib
else
    launcher=$home/dsfm lib=$home/dsfm-ratis/dist/package/target/lib
    DSFM_CACHE=off "$launcher" --version >/dev/null # builds
fi

rm -rf "${target:?}/lib" "$target/packing"
mkdir -p "$target/packing"
cp -p "$launcher" "$target/dsfm"
cp -pR "$lib" "$target/lib" # the CDS cache stays valid while the jars keep their times
pack_counter
pack_ledgers
rm -r "$target/packing"
DSFM_CLASSPATH='' DSFM_CACHE=$target/cds "$target/dsfm" prepare >/dev/null
