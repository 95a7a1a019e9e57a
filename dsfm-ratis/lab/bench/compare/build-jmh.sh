#!/usr/bin/env bash
# Called by run.sh. Compiles the matching engine's JMH benchmarks, and lists their libraries in the demo's target/jmh-class-path.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it
cd "$(dirname "${BASH_SOURCE[0]}")/../../../.."

demo=dsfm-ratis/lab/demo
if [[ ! -f $demo/target/jmh-class-path ||
    -n $(find $demo/pom.xml $demo/src/test/java/io/dsfm/demo/jmh sample-matching-engine/src/test \
        -newer $demo/target/jmh-class-path -print -quit) ]]; then
    mvn -B -q -ntp '-P!checks' -pl $demo -am test-compile dependency:build-classpath \
        -Dmdep.outputFile=target/jmh-class-path -Dmdep.regenerateFile=true >&2
fi
