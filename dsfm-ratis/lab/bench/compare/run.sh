#!/usr/bin/env bash
# Compares this checkout's performance with earlier releases; see ../README.md. JAVA_HOME selects the JDK.
#   dsfm-ratis/lab/bench/compare/run.sh [WORKLOAD...] [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=/dev/null
source "$here/../scenarios/launch.sh"

# Built now, because a build replaces jars on the class path below.
DSFM_CACHE=off "${here%/dsfm-ratis/lab/bench/compare}/dsfm" --version >/dev/null

# These flags are only the client's. Each build's launcher chooses those of its nodes.
launch -Xms256m -Xmx1g -Ddsfm.log.level=OFF "-Ddsfm.bench.root=${here%/dsfm-ratis/lab/bench/compare}" \
    io.dsfm.ratis.compare.ReleaseComparison "$@"
