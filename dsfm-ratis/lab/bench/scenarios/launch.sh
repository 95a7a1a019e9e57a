# shellcheck shell=bash
# Sourced by ledger/run.sh and variants/run.sh. Builds the scenarios, and provides `scratch` and `launch`.

module=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
"$module/../../../../.mvn/build" dsfm-ratis/lab/bench/scenarios -Pscenarios

scratch=$(mktemp -d "$module/target/run.XXXXXX") # not in /tmp, which may be in memory
trap 'rm -rf "$scratch"' EXIT

# Usage: launch JVM_OPTION... MAIN_CLASS ARGUMENT...
launch() {
    local target=$module/target libraries
    # As in a deployment, the nodes load the service and its libraries in a class loader of their own, which meters the calls.
    libraries=$(tr : '\n' <"$target/class-path" | grep -E '/(dsfm-service|protobuf-java|rocksdbjni)-[^/]*$' | paste -sd: -)
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dio.netty.leakDetection.level=disabled --enable-native-access=ALL-UNNAMED \
        "-Ddsfm.classpath=$target/classes:$libraries" "-Ddsfm.bench.scratch=$scratch" "-Ddsfm.bench.output=$target/results" \
        -cp "$target/classes:$(<"$target/class-path")" "$@"
}
