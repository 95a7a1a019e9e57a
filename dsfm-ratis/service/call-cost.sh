#!/bin/sh
# Prints what a call of a service costs without and with the transformer, in alternating JVMs.
# Usage: call-cost.sh [ROUNDS]
set -eu
cd "$(dirname "$0")"
mvn -B -ntp -q -f ../../pom.xml -pl dsfm-ratis/service -am test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath
for _ in $(seq "${1:-5}"); do
    for mode in plain transformed; do
        java -cp "target/test-classes:target/classes:$(cat target/test.classpath)" io.dsfm.service.runtime.CallCost $mode
    done
done
