#!/bin/bash
# Written by "matriarchctl apply", which replaces this file. Runs keepalived, and lets it have the virtual IP address
# while the local PostgreSQL runs as a primary. Fencing stops a primary that has no lease, so the daemon is not asked.
set -eu
export LC_ALL=C
here=${0%/*}
run=/run/matriarch-virtual-ip
data=$(<"$here/data_dir")
primary='' grace=0

# Starts no process, because it runs ten times a second.
is_primary() {
    local lock status byte state='' i
    mapfile -t lock <"$data/postmaster.pid" || return
    # The file can be stale. The private server of an upgrade or a restore has no listen address.
    [[ /proc/${lock[0]-0}/cwd -ef $data && -n ${lock[5]-} ]] || return
    # The state is the fourth field of pg_control, in the bytes 16 to 19. Bash drops the zero bytes.
    for i in {0..19}; do
        IFS= read -r -d '' -n 1 byte || return
        ((i < 16)) || state+=$byte
    done <"$data/global/pg_control" || return
    case $state in
        # In production. A standby that was a primary can have this state until it is ready.
        $'\6') [[ ${lock[7]-} != ready* ]] || primary=${lock[0]} grace=5 ;;
        # Shutting down, or in crash recovery.
        $'\3' | $'\4') ;;
        # Shut down. A client would hang if the address went before the postmaster has closed its connections.
        # A postmaster that still archives WAL must not hold up the next primary.
        $'\1') ((grace-- > 0)) || return ;;
        *) return 1 ;;
    esac
    [[ ${lock[0]} = "$primary" ]] || return
    # On a hung disk, a postmaster outlives the SIGKILL of fencing.
    IFS= read -r -d '' status <"/proc/$primary/status"
    [[ $status =~ ShdPnd:.([0-9a-f]+) ]] && ((!(0x${BASH_REMATCH[1]} & 1 << 8)))
}

# keepalived takes 0 for success.
check() {
    if is_primary; then echo 0; else primary='' && echo 1; fi
}

watch_postgres() {
    exec 3<> <(:)
    while :; do
        # The files are missing while PostgreSQL is down.
        check 2>/dev/null
        read -r -t 0.1 -u 3 || :
    done
}

# The file is not truncated, because keepalived would take an empty file for 0.
tell_keepalived() {
    [[ $1 = "${told-}" ]] || echo "$1" 1<>"$run/not-primary"
    told=$1
}

# systemd then stops keepalived, and starts this script again.
fail() {
    echo "$1" >&2
    exit 1
}

run_keepalived() {
    local user group keepalived result
    user=$(systemctl show --property User --value matriarch)
    group=$(systemctl show --property Group --value matriarch)
    tell_keepalived 1
    keepalived --vrrp --dont-fork --dont-respawn --log-console --no-syslog --use-file "$here/keepalived.conf" \
        --pid "$run/keepalived.pid" --vrrp_pid "$run/vrrp.pid" &
    keepalived=$!
    exec 3< <(exec setpriv --reuid "${user:=root}" --regid "${group:-$(id -g "$user")}" --init-groups "$0" watch)
    while [[ -e /proc/$keepalived ]]; do
        if ! read -r -t 3 -u 3 result; then
            # A check that hangs on the disk must not hold the address.
            tell_keepalived 1
            read -r -t 5 -u 3 result || fail "the check of $data has hung or exited"
        fi
        if [[ $result = 0 ]]; then tell_keepalived 0; else tell_keepalived 1; fi
    done
    fail "keepalived has exited"
}

if [[ ${1-} = watch ]]; then watch_postgres; else run_keepalived; fi
