# Runs the group of a sample, and records what it has stored. Sourced by `make`, which works in the sample's directory.

port=$((2000 + RANDOM % 1000)) # the first four digits of every port
pids=() # by node number

dsfm() {
    "$checkout/dsfm" "$@"
}

ask() {
    dsfm "$@" --deadline 120s --config "$scratch/n1.yaml"
}

# Writes a node's configuration. The sample gets a template, in which the test replaces the upper-case placeholders.
# Usage: configure NODE SETTINGS MEMBER...     Nodes are numbers from 1 to 4.
configure() {
    local node=$1 member
    mkdir -p "n$node"
    {
        printf '%s\n' "group: ${group:-stored}" "node: n$node" "data-directory: FOLDER/n$node/data" "$2" members:
        for member in "${@:3}"; do
            echo "  - {node: n$member, raft-address: '127.0.0.1:RAFT$member', client-address: '127.0.0.1:CLIENT$member'}"
        done
    } >"n$node/template.yaml"
    sed "s#FOLDER#$PWD#g; s#RAFT#$port#g; s#CLIENT#$((port + 1))#g" "n$node/template.yaml" >"$scratch/n$node.yaml"
    echo 'timeouts: {election-min: 3s, election-max: 5s}' >>"$scratch/n$node.yaml"
}

# Gives a configured node a certificate, which stays outside the sample.
secure() (
    cd "$scratch"
    new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)
    [[ -f ca.pem ]] || openssl req -x509 "${new_key[@]}" -subj /CN=ca -keyout ca.key -out ca.pem
    openssl req -x509 "${new_key[@]}" -subj "/CN=n$1" -CA ca.pem -CAkey ca.key -keyout "n$1.key" -out "n$1.pem" \
        -addext basicConstraints=CA:FALSE -addext "subjectAltName=URI:dsfm:stored/n$1,IP:127.0.0.1"
    echo "tls: {certificate: n$1.pem, key: n$1.key, trust: ca.pem, client-certificates: required}" >>"n$1.yaml"
    echo 'permissions: [{name: reader, may: [query]}]' >>"n$1.yaml"
)

# Usage: start NODE [OPTION...]
start() {
    "$checkout/dsfm" node --no-rehearsal "${@:2}" --config "$scratch/n$1.yaml" >>"$scratch/n$1.log" 2>&1 &
    pids[$1]=$!
}

# Waits until a node accepts clients, and fails if it exits first.
await_start() {
    until (: <"/dev/tcp/127.0.0.1/$((port + 1))$1") 2>/dev/null; do
        kill -0 "${pids[$1]}"
        sleep 0.2
    done
}

# Usage: stop SIGNAL NODE...
stop() {
    local node
    for node in "${@:2}"; do
        kill "-$1" "${pids[node]}" 2>/dev/null || true
    done
    for node in "${@:2}"; do
        wait "${pids[node]}" 2>/dev/null || true
        unset "pids[node]"
    done
}

# Submits the lines of standard input.
# Usage: submit [OPTION...]
submit() {
    ask submit "$@" - >>"$scratch/results"
}

# Records what the test expects: the answers to the queries, the digest and a checksum of all results.
# Usage: record QUERY...
record() {
    local query sequence digest
    for query in "$@"; do
        echo "$query" >>queries
        ask query "$query" >>answers
    done
    ask status --json | tr -d ' \n' | grep -oE '"sequence":[0-9]+,"digest":"[0-9a-f]+"' |
        sed -E 's/"sequence":(.*),"digest":"(.*)"/\1 \2/' | sort -nr >"$scratch/digests"
    read -r sequence digest <"$scratch/digests"
    ask tail --from first --count "$sequence" --raw "$scratch/raw" >"$scratch/tail"
    printf '%s\n' "results=$sequence" "digest=$digest" "sha256=$(sha256sum <"$scratch/raw" | cut -d ' ' -f 1)" \
        "epoch-seconds=$(date +%s)" >expected.properties
}
