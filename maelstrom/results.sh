# shellcheck shell=bash
# Sourced by maelstrom/run. Reads the verdict and the summary of the latest run from Maelstrom's store.

# A test is vacuous if any operation type has fewer successes than this.
readonly MIN_OK=5

# Succeeds if any operation type in the latest results has too few successes.
is_vacuous() {
    local results=$work/store/latest/results.edn
    [[ -r $results ]] || return 0
    # In :stats :by-f {:read {... :ok-count N ...} ...}; a :crash of a client is never ok.
    { tr '\n' ' ' <"$results" | grep -oE ':[a-z_-]+ +\{[^{}]*:ok-count [0-9]+' | grep -v '^:crash ' || true; } |
        awk -v least=$MIN_OK '$NF < least { few = 1 } END { exit !(NR == 0 || few) }'
}

# Prints the latest results, one bracket, string or word per line.
result_tokens() {
    [[ -r $work/store/latest/results.edn ]] || return 0
    tr '\n' ' ' <"$work/store/latest/results.edn" | grep -oE '"([^"\\]|\\.)*"|[][(){}]|[^][(){}", ]+' || true
}

# Prints the checkers that did not find the latest history valid, such as "stats workload".
failed_checkers() {
    result_tokens | awk '
        /^[[({]$/ { depth++; if (depth == 2) checker = substr(last, 2) }
        /^[])}]$/ { depth-- }
        depth == 2 && last == ":valid?" && $0 != "true" { names = names separator checker; separator = " " }
        { last = $0 }
        END { print names }'
}

# Prints the first finding of each kind: the kinds of anomalies, the operation that a checker blames, and the values that were
# duplicated or lost.
failed_operation() {
    result_tokens | awk -v longest=200 '
        function kind_of_finding() {
            if (last ~ /^:(anomaly|error)-types$/) return "types"
            if (last == ":op" && key[depth - 1] == ":linearizable") return "operation"
            if (key[2] != ":workload") return ""
            if (last == "#jepsen.history.Op" && key[3] ~ /^:(errors|anomalies)$/) return "operation"
            if (depth == 3 && last ~ /^:(duplicated|lost)$/) return last
            return ""
        }
        /^[[({]$/ {
            key[++depth] = last
            if (!quoted && (kind = kind_of_finding()) != "" && !(kind in seen)) {
                quoted = depth
                text = kind ~ /^:/ ? kind " " : ""
                words = 0
            }
        }
        quoted && length(text) <= longest {
            is_attached = words++ == 0 || last ~ /^[[({]$/ || $0 ~ /^[])}]$/
            text = text (is_attached ? "" : " ") $0
        }
        /^[])}]$/ && depth-- == quoted {
            if (words > 2) { # more than the brackets
                seen[kind] = 1
                findings = findings (findings == "" ? "" : "; ") text (length(text) > longest ? " ..." : "")
            }
            quoted = 0
        }
        { last = $0 }
        END { print findings }'
}

# Succeeds if the latest results count no message between nodes, which then use another network than Maelstrom's.
has_silent_nodes() {
    result_tokens | tr '\n' ' ' | grep -E ':servers \{ [^{}]*:send-count 0 ' >/dev/null
}

# is_refuted WORKLOAD: succeeds if the workload's own checker, and no other, found the latest history invalid, and
# revoked results could explain every anomaly. They cannot explain failed echoes, aborted reads, intermediate reads,
# internal inconsistencies or duplicate elements. They do explain an id that unique-ids issues again.
is_refuted() {
    [[ $1 != echo ]] || return 1
    # {... :workload {... :valid? false ...} ...}, token by token, skipping strings.
    result_tokens |
        awk -v workload="$1" '
            /^[[({]$/ { depth++; if (depth == 2) inside = (last == ":workload"); last = ""; next }
            /^[])}]$/ { depth--; last = ""; next }
            inside && depth >= 2 && /^:(G1a|G1b|dirty-update|internal|future-read|duplicate-elements)$/ { worse = 1 }
            inside && last == ":duplicated-count" && $0 + 0 > 0 && workload != "unique-ids" { worse = 1 }
            depth == 2 && last == ":valid?" && $0 == "false" { if (inside) refuted = 1; else worse = 1 }
            { last = $0 }
            END { exit !refuted || worse }'
}

# Prints how many partitions of the latest run cut a link, and how many there were. A partition's second history entry
# lists the peers that each node cannot hear, as in [:isolated {"n0" #{"n1"}, "n1" #{"n0"}}]. All sets may be empty.
count_partitions() {
    { grep -s ':start-partition' "$work/store/latest/history.edn" || true; } |
        awk '/:isolated/ { all++; if (/#[{]"/) effective++ } END { print effective + 0, all + 0 }'
}

# Prints the latest run's elections, leader changes and failovers, as Elections.java defines them.
# The acknowledged operations come from jepsen.log, because the history has only relative times. Like the node logs, it
# starts each line with the local time, although it labels that time {GMT}.
count_elections() {
    local logs=("$work"/store/latest/node-logs/*.log) operations=$work/store/latest/jepsen.log
    [[ -r ${logs[0]} ]] || logs=(/dev/null)
    [[ -r $operations ]] || operations=/dev/null
    LC_ALL=C awk '
        function time_of(line) {
            line = substr(line, 1, length("yyyy-mm-dd hh:mm:ss.SSS"))
            gsub(/[^0-9]/, "", line)
            return "t" line # compared as text, since a number would lose digits
        }
        FILENAME == ARGV[1] {
            if (/ [0-9]+\t:ok\t/) ok_time[++oks] = time_of($0)
            next
        }
        FNR == 1 { term = 0 }
        /this node leads: / && match($0, / term=[0-9]+/) {
            term = substr($0, RSTART + length(" term=")) + 0
            leader[term] = FILENAME
            start[term] = time_of($0)
            if (term > last) last = term
        }
        /to=TRANSFERRING/ { has_transfer[term] = 1 }
        END {
            for (term = 1; term <= last; term++) {
                if (!(term in leader)) continue
                won++
                if (previous && leader[term] != leader[previous]) {
                    changes++
                    while (before < oks && ok_time[before + 1] < start[term]) before++
                    if (!has_transfer[previous] && before > before_last_failover && before < oks) {
                        failovers++
                        before_last_failover = before
                    }
                }
                previous = term
            }
            print won + 0, changes + 0, failovers + 0
        }' "$operations" "${logs[@]}"
}

count_log_lines() {
    { cat "$work"/store/latest/node-logs/*.log 2>/dev/null || true; } | LC_ALL=C grep -acF "$1" || true
}

# Prints the share of operations that succeeded or that the application refused, and the longest time without such an answer.
availability() {
    LC_ALL=C awk '
        /:process :nemesis/ || !match($0, /:time [0-9]+/) { next }
        { now = substr($0, RSTART + length(":time ")) + 0 }
        /:type :ok/ || /:error \[:(key-does-not-exist|key-already-exists|precondition-failed|txn-conflict)/ { answered++ }
        # A pause of the workload itself, as before its final reads, is no outage.
        /:type :invoke/ && !pending && (!is_failing || now - completed > 5e9) { since = now }
        /:type :invoke/ { invoked++; pending++; next }
        { pending--; completed = now; is_failing = (answered == answered_before); answered_before = answered }
        now - since > longest { longest = now - since }
        !is_failing { since = now }
        END {
            printf "answered: %d%% of %d operations; longest outage: %.1f s\n",
                (invoked ? 100 * answered / invoked : 0), invoked, longest / 1e9
        }' "$1"
}

# print_details STORE: prints the rest of a single run's summary.
print_details() {
    local checkers operation picture
    checkers=$(failed_checkers)
    operation=$(failed_operation)
    [[ -z $checkers ]] || echo "      failed: ${checkers// /, }${operation:+; $operation}"
    [[ ! -r $1/history.edn ]] || echo "      $(availability "$1/history.edn")"
    for picture in "$1"/independent/*/linear.svg "$1"/elle/*/*.svg "$1/latency-raw.png"; do
        if [[ -f $picture ]]; then
            echo "      picture: $picture"
            return
        fi
    done
}

# Sets the counts that coverage and may_revoke read.
measure_run() {
    read -r effective_partitions partitions <<<"$(count_partitions)"
    ! has_silent_nodes || effective_partitions=0
    read -r elections leader_changes failovers <<<"$(count_elections)"
}

# Prints what the latest run has tested: its effective faults and leader changes.
coverage() {
    local faults=none leaders="$leader_changes; failovers: $failovers"
    ((partitions == 0)) || faults="$effective_partitions of $partitions partitions cut a link"
    local divergences quarantines
    divergences=$(count_log_lines 'DIVERGENCE: node=')
    quarantines=$(count_log_lines 'QUARANTINED: node=')
    if ((divergences + quarantines > 0)); then
        [[ $faults == none ]] && faults='' || faults+=', '
        faults+="faulty variant (divergences: $divergences, quarantines: $quarantines)"
    fi
    ((failovers > 0)) || leaders="$leader_changes; no failover was tested"
    ((elections > 0)) || leaders="unknown, because the node logs name no leader"
    echo "effective faults: $faults; leader changes: $leaders"
}

# Succeeds if the latest run could revoke results. That takes the release level local, a partition that cut a link, and
# a new term unless the elections are unknown.
may_revoke() {
    [[ ${DSFM_RELEASE:-} == local ]] && ((effective_partitions > 0 && elections != 1))
}

# verdict_of CODE WORKLOAD: prints the verdict on the latest run, which Maelstrom ended with exit code CODE.
# Succeeds if the verdict is as expected. A non-zero exit code is a verdict only if Maelstrom wrote results.
verdict_of() {
    local code=$1 workload=$2 results=$work/store/latest/results.edn
    # Maelstrom's statistics fail a history in which one type of operation never succeeded, even if it is linearizable.
    if { ((code == 0)) || { ((code <= 2)) && [[ $(failed_checkers) == stats ]]; }; } && is_vacuous; then
        echo "VACUOUS: fewer than $MIN_OK successes for an operation type"
    elif ((code == 0)); then
        echo valid
        return 0
    elif ((code == 1)) && may_revoke && is_refuted "$workload"; then
        echo "refuted, as documented"
        return 0
    elif ((code == 1)) && [[ -r $results ]]; then
        echo "NOT VALID (exit code 1)"
    elif ((code == 2)) && [[ -r $results ]]; then
        echo "UNKNOWN (exit code 2)"
    else
        echo "DID NOT FINISH (exit code $code)"
    fi
    return $EXIT_UNEXPECTED
}
