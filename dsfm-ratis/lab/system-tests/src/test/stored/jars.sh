# Compiles the application of a sample against the version that writes it. Sourced by `make`.

# Prints the path of the checkout's jar of an artifact.
jar_of() {
    find "$checkout" -path '*/target/*' -name "$1-[0-9]*.jar" ! -name '*-tests.jar' ! -name '*-sources.jar' -print -quit
}

# Builds counter-VERSION.jar from the project template. Version 2 adds every number twice.
build_counter() {
    local build=$scratch/counter-$1
    cp -r "$(find "$checkout" -path '*/src/main/resources/*/counter/src/main')" "$build"
    sed -i "s/@application@/counter/; s/return 1;/return $1;/; s/added = input.getLong()/& * $1/" "$build"/java/com/example/counter/*
    sed -i '$i public boolean readsSnapshotsOf(int version) { return true; }' "$build"/java/com/example/counter/LongCounterProvider.java
    sed -i '$i public void restoreSnapshot(int version, InputStream in) throws IOException { restoreSnapshot(in); }' \
        "$build"/java/com/example/counter/LongCounter.java
    javac --release 17 -cp "$(jar_of dsfm-statemachine-api)" -d "$build/resources" "$build"/java/com/example/counter/*
    jar --create --file "counter-$1.jar" -C "$build/resources" .
}

# Fills lib/. Only the service library stays in the sample; the test supplies the current versions of the others.
copy_libraries() {
    local artifact
    mkdir lib "$scratch/library"
    for artifact in protobuf-java protobuf-java-util gson; do
        ln -s "$(jar_of $artifact)" lib/$artifact.jar
    done
    (cd "$scratch/library" && jar --extract --file "$(jar_of dsfm-service)" && rm -rf io/dsfm/service/{testkit,client} META-INF/maven)
    jar --create --no-compress --file lib/dsfm-service.jar -C "$scratch/library" . # compresses better as a whole
}

# Builds ledger-VERSION.jar. Nodes, backups and archives all keep copies of it, so it refers to its libraries instead of
# containing them. The copies are up to four directories below the sample's.
build_ledger() {
    local build=$scratch/ledger-$1
    mkdir -p "$build/classes/META-INF/dsfm"
    "${PROTOC:-protoc}" "--proto_path=$here" "--java_out=$build" ledger.proto
    awk -v format="$format" '!/since format [0-9]+$/ || $NF <= format' "$here/Ledger.java.in" |
        sed "s/@version@/$1/" >"$build/stored/Ledger.java"
    javac --release 17 -cp 'lib/*' -d "$build/classes" "$build"/stored/*.java
    echo stored.Ledger >"$build/classes/META-INF/dsfm/services"
    {
        echo 'Class-Path: '
        printf '  %s\n' {,../,../../,../../../,../../../../}lib/{dsfm-service,protobuf-java,protobuf-java-util,gson}.jar
    } >"$build/manifest"
    jar --create --manifest "$build/manifest" --file "ledger-$1.jar" -C "$build/classes" .
}
