#!/usr/bin/env bash
# Builds and runs the export benchmark. It needs PostgreSQL's server programs. JAVA_HOME selects the JDK.
#   dsfm-ratis/lab/export-tests/bench.sh [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

cd "$(dirname "${BASH_SOURCE[0]}")"
# The benchmark shares the tests' servers, which a quick build would not compile.
echo "building ..." >&2
mvn -q -B -ntp -f ../../../pom.xml -Psystem -DskipTests -Dassembly.skipAssembly -pl dsfm-ratis/lab/export-tests -am package >&2

scratch=$(mktemp -d "$PWD/target/run.XXXXXX") # not in /tmp, which may be in memory
trap 'rm -rf "$scratch"' EXIT

# The nodes inherit these flags, so they use the same compiler and collector as `dsfm node`.
flags=(-XX:TieredStopAtLevel=4 -XX:+UseG1GC -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -Dio.netty.leakDetection.level=disabled)
if (($(getconf _NPROCESSORS_ONLN) <= 4)); then
    flags+=(-XX:InlineSmallCode=500 -XX:FreqInlineSize=100)
fi

"${JAVA_HOME:+$JAVA_HOME/bin/}java" "${flags[@]}" -Xmx1g -Ddsfm.no-warm-up=true "-Ddsfm.bench.scratch=$scratch" \
    -cp "$PWD/target/test-classes:$(<target/class-path)" io.dsfm.export.system.ExportBench "$@"
