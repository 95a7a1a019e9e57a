# shellcheck shell=bash
# Sourced by the run.sh of compare, ledger, on-disk, recurring-bug and variants. Builds the scenarios, and provides `scratch` and `launch`.

module=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
root=${module%/dsfm-ratis/lab/bench/scenarios}

# Whether the class path is complete, and newer than all sources.
is_built() {
    local stamp=$module/target/class-path jars
    [[ -f $stamp ]] && IFS=: read -r -a jars <<<"$(<"$stamp")" && ls "${jars[@]}" >/dev/null 2>&1 &&
        [[ -z $(find "$root/pom.xml" "$root/dsfm-ratis" "$root/dsfm-statemachine-api" -name target -prune -o \
            \( -name pom.xml -o -path '*/src/main/*' \) -newer "$stamp" -print -quit) ]]
}

is_built || "$root/.mvn/build" dsfm-ratis/lab/bench/scenarios -Pscenarios

scratch=$(mktemp -d "$module/target/run.XXXXXX") # not in /tmp, which may be in memory
trap 'rm -rf "$scratch"' EXIT

classes=$module/target/classes

# Usage: launch JVM_OPTION... MAIN_CLASS ARGUMENT...
launch() {
    local target=$module/target libraries
    # As in a deployment, the nodes load the service and its libraries in a class loader of their own, which meters the calls.
    libraries=$(tr : '\n' <"$target/class-path" | grep -E '/(dsfm-service|protobuf-java|rocksdbjni)-[^/]*$' | paste -sd: -)
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Dio.netty.leakDetection.level=disabled --enable-native-access=ALL-UNNAMED \
        "-Ddsfm.classpath=$classes:$libraries" "-Ddsfm.bench.scratch=$scratch" "-Ddsfm.bench.output=$target/results" \
        -cp "$classes:$(<"$target/class-path")" "$@"
}
