#!/usr/bin/env bash
# Builds and runs the soak test; see docs/internals/soak.md. It needs Linux and PostgreSQL's server programs.
# JAVA_HOME selects the JDK, and DSFM_JAVA_OPTS applies to every dsfm process.
#   dsfm-ratis/lab/export-tests/soak.sh [--minutes N] [--step-seconds N] [--judge CSV] [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

module=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$module/../../..
# The soak test shares the tests' fixtures, which a quick build would not compile.
echo "building ..." >&2
mvn -q -B -ntp -f "$root/pom.xml" -Psystem -DskipTests -Dassembly.skipAssembly -pl dsfm-ratis/lab/export-tests -am package >&2

java=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)
if ! [[ " $* " =~ \ (--judge|--help|-h)[\ =] ]]; then
    run=$(mktemp -d "$module/target/soak.XXXXXX") # not in /tmp, which may be in memory
    # An installation of its own, which the launcher does not rebuild when the sources change.
    mkdir "$run/home"
    cp -R "$root/dsfm" "$root/dsfm-ratis/dist/package/target/lib" "$run/home"
    java+=("-Ddsfm.soak.directory=$run" -Dsun.rmi.transport.tcp.responseTimeout=120000 -Dsun.tools.attach.attachTimeout=60000)
fi
exec "${java[@]}" -cp "$module/target/test-classes:$(<"$module/target/class-path")" io.dsfm.export.soak.Soak "$@"
