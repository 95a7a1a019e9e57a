#!/usr/bin/env bash
# Builds and runs the variant race. JAVA_HOME selects the JDK. Needs Linux with taskset, two cores and 6 GB of memory.
#   dsfm-ratis/lab/bench/variants/run.sh [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=/dev/null
source "$here/../scenarios/launch.sh"

# An AOT cache needs a class path of jars.
classes=$scratch/scenarios.jar
"${JAVA_HOME:+$JAVA_HOME/bin/}jar" cf "$classes" -C "$here/../scenarios/target/classes" .

# The node inherits the choice of compiler, and its instances do not. C2 would occupy a core for longer than a run lasts.
launch -XX:TieredStopAtLevel=1 -Xms512m -Xmx512m -Xmn384m io.dsfm.ratis.variants.VariantRace "$@"
