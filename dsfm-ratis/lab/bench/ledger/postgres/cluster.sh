#!/usr/bin/env bash
# A PostgreSQL primary with two standbys and quorum commit, for `run.sh postgres`. PG_BIN selects the installation.
#   cluster.sh DIRECTORY start PORT ACCOUNTS CONNECTIONS
#   cluster.sh DIRECTORY load uniform|hot ACCOUNTS CONNECTIONS SECONDS
#   cluster.sh DIRECTORY checkpoint|checkpoints|stop
# `load` prints each latency in microseconds, and then the transfers per second. `checkpoint` requests one on each server,
# and `checkpoints` counts those that are complete. A standby calls its checkpoints restartpoints.
set -euo pipefail
unset CDPATH # otherwise `cd` may pick another directory, and prints it

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
bin=${PG_BIN:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)}
if [[ ! -x $bin/initdb ]]; then
    echo "PostgreSQL is not in $bin; install the package postgresql, or set PG_BIN to the directory of initdb" >&2
    exit 2
fi
unset "${!PG@}" # they could select another server
mkdir -p "$1" && cd "$1"
[[ $2 != start ]] || (umask 077 && echo "$3" >port && head -c 18 /dev/urandom | base64 >password)
PGPORT=$(<port) PGPASSWORD=$(<password)
export PGHOST=127.0.0.1 PGPORT PGUSER=postgres PGPASSWORD LC_ALL=C

# PostgreSQL refuses to run as root.
server() {
    if ((EUID == 0)); then runuser -u nobody -- "$bin/$1" "${@:2}"; else "$bin/$1" "${@:2}"; fi >/dev/null
}

case $2 in
    start)
        ((EUID != 0)) || { chmod o+x .. && chown -R nobody .; }
        server initdb --no-sync -U postgres -A md5 --pwfile password primary
        printf '%s\n' "listen_addresses = '$PGHOST'" "unix_socket_directories = ''" "max_connections = $(($5 * 2 + 10))" \
            'shared_buffers = 512MB' 'max_wal_size = 4GB' 'log_checkpoints = on' \
            "synchronous_standby_names = 'ANY 1 (*)'" >>primary/postgresql.conf
        server pg_ctl start -D primary -l primary.log
        for standby in standby1 standby2; do
            server pg_basebackup --checkpoint fast --write-recovery-conf --create-slot --slot $standby -D $standby
            # A standby needs a socket, but no port.
            server pg_ctl start -D $standby -l $standby.log -o "-h '' -k @dsfm-$standby"
        done
        "$bin/psql" -XqAt -v ON_ERROR_STOP=1 -v "accounts=$4" -f "$here/ledger.sql"
        ;;
    load)
        options=(-c "$5" -T $(($6 + 1)) -D "accounts=$4" -D "clients=$5" -D "hot=$([[ $3 == hot ]] && echo 1 || echo 0)")
        last=$("$bin/psql" -XAt -c 'SELECT coalesce(max(id), 0) FROM transfers')
        "$bin/pgbench" -n -M prepared --log "${options[@]}" -j $((($(nproc) + 3) / 4)) -D "base=$last" -f "$here/transfer.pgbench" >/dev/null
        # Leaves out the first second, in which the new connections fill their caches.
        awk '{ now = $5 + $6 / 1e6 } NR == 1 { start = now + 1 } now > start { count++; print $3 }
            END { print count ? count / (now - start) : 0 }' pgbench_log.*
        rm pgbench_log.*
        ;;
    checkpoint)
        for host in "$PGHOST" @dsfm-standby1 @dsfm-standby2; do
            "$bin/psql" -Xq -h "$host" -c CHECKPOINT
        done
        ;;
    checkpoints)
        awk '/(checkpoint|restartpoint) complete/ { count++ } END { print count + 0 }' ./*.log
        ;;
    stop)
        for data in standby1 standby2 primary; do
            [[ ! -f $data/postmaster.pid ]] || server pg_ctl stop -m immediate -D $data || true
        done
        ;;
esac
