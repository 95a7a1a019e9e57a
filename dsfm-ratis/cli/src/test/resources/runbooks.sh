# The steps that the runbooks give in prose, for EveryRunbookIT. Expects `ports` and the script ../certificates.
set -o pipefail
declare -A pid
trap 'kill -9 "${pid[@]}" 2>/dev/null' EXIT
NEW_ONLY='{variant: heap, jar: ledger-2.jar}'
variants='{variant: heap, jar: ledger-1.jar}, {variant: heap, jar: ledger-2.jar, role: shadow, process: none}'
moved=0
entry=n2

certify() { # GROUP NODE...: runs the script of security.md in the directory tls/GROUP
    local group=$1 script
    script=$(sed "s/n1 n2 n3/${*:2}/; s/dsfm:ledger/dsfm:$group/" ../certificates)
    mkdir -p "tls/$group" && (cd "tls/$group" && bash -ec "$script" 2>/dev/null)
}

configuration() { # GROUP NUMBER DIRECTORY MEMBER...
    local member at
    printf '%s\n' "group: $1" "node: n$2" "data-directory: $3" 'application: bank' "variants: [$variants]" \
        'release: covered' "tls: {certificate: tls/$1/n$2.pem, key: tls/$1/n$2.key, trust: tls/$1/ca.pem}" 'members:'
    for member in "${@:4}"; do
        at=$((2 * (member == moved ? 4 : member - 1)))
        echo "  - {node: n$member, raft-address: '127.0.0.1:${ports[at]}', client-address: '127.0.0.1:${ports[at + 1]}'}"
    done
}

configure_one() { # GROUP NUMBER MEMBER...
    configuration "$1" "$2" "data/n$2" "${@:3}" >"n$2.yaml"
}

configure() { # GROUP MEMBER...
    local member
    for member in "${@:2}"; do configure_one "$1" "$member" "${@:2}"; done
}

prepare_restored() { # GROUP MEMBER...
    local member
    for member in "${@:2}"; do configuration "$1" "$member" "data/$1$member" "${@:2}" >"restored$member.yaml"; done
}

spawn() { # NAME COMMAND...
    : >"$1.log"
    "${@:2}" >>"$1.log" 2>&1 &
    pid[$1]=$!
}

serves() { # NAME
    until grep -q 'serves clients at' "$1.log"; do
        kill -0 "${pid[$1]}" || return 1
        sleep 0.1
    done
}

launch() { spawn "$@" && serves "$1"; }

start_joining() { launch "$1" ./dsfm node --no-warm-up --join --config "$1.yaml"; }

start() {
    local name
    for name; do spawn "$name" ./dsfm node --no-warm-up --config "$name.yaml"; done
    for name; do serves "$name" || return 1; done
}

ready() {
    local name end=$((SECONDS + 60))
    for name; do
        until ./dsfm status --self --config "$name.yaml"; do ((SECONDS < end)) || return 1; done
    done
}

end() { # SIGNAL NAME...
    local name
    for name in "${@:2}"; do kill "-$1" "${pid[$name]}"; done
    for name in "${@:2}"; do
        wait "${pid[$name]}" 2>/dev/null
        unset "pid[$name]"
    done
}

stop() { end TERM "$@"; }

crash() { end KILL "$@"; }

# A reboot also invalidates the record of what a node has acknowledged.
power_cut() {
    local name
    crash "$@"
    for name; do rm "data/$name/word-given" || return 1; done
}

submit() { ./dsfm submit --config "$entry.yaml" --deadline 1m "$@"; }

# Account 2 pays whatever is added to account 1.
open_accounts() { submit Open "{\"id\": 1, \"cents\": $1}" && submit Open '{"id": 2, "cents": 1000}'; }
add() { submit Transfer "{\"from\": 2, \"to\": 1, \"cents\": $1}"; }
expect() { ./dsfm query --config "$entry.yaml" --deadline 1m GetAccount '{"id": 1}' | grep -w "$1"; }

# A new timer's id must exceed those of all lost histories.
last_id=1000000
expect_higher_id() {
  local id
  id=$(submit TransferLater '{"transfer": {"from": 2, "to": 1, "cents": 1}, "seconds": 86400}' | grep -oE '[0-9]{16}') &&
    ((id > last_id)) && last_id=$id
}
