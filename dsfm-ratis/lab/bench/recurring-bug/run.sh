#!/usr/bin/env bash
# Measures how long results wait while a variant's bug recurs; see ../README.md. JAVA_HOME selects the JDK. Needs 8 GB of memory.
#   dsfm-ratis/lab/bench/recurring-bug/run.sh [--help]
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
# shellcheck source=/dev/null
source "$here/../scenarios/launch.sh"

launch -Xmx256m -Ddsfm.log.level=WARN io.dsfm.ratis.recurring.RecurringBug "$@"
