#!/bin/sh
# The functions for the section "backup" of cluster.yml. They are read after host.sh, which sets $target and $work.
# shellcheck disable=SC2154,SC2034

# backup CLUSTER FUNCTION ARGUMENT...
backup() {
    stanza=$1 function=$2
    directory=$target/backup-$stanza
    tool_config=$directory/pgbackrest.conf
    units=matriarch-$stanza
    server=$units-pgbackrest.service
    prefix=/etc/systemd/system/$units
    set_directory=$directory set_group=postgres set_service=$server
    set_paths="$prefix-backup.timer $prefix-backup.service $prefix-restore-test.timer $prefix-restore-test.service $prefix-pgbackrest.service
        $tool_config $directory/matriarchctl.yml $directory/cluster-ca.crt $directory/tls-ca.crt $directory/tls.pem"
    shift 2
    "backup_$function" "$@"
}

# $limit is in seconds; 0 means none.
as_postgres() {
    runuser -u postgres -- timeout --foreground --signal=KILL "${limit:-0}" "$@"
}

tool() {
    as_postgres pgbackrest --config="$tool_config" --stanza="$stanza" --log-level-console=off --log-level-stderr=warn "$@"
}

is_backup_running() {
    grep -qsaP "pgbackrest\0--config=\Q$tool_config\E\0(.*\0)?backup\0" /proc/[0-9]*/cmdline
}

is_on() {
    systemctl --quiet is-active "$1" && systemctl --quiet is-enabled "$1"
}

# backup_facts [TLS_PORT CONFIG REPOSITORY_DIRECTORY BIN_DIR DATA_DIR CONFIG_DIR]; each is empty where it does not apply
backup_facts() {
    # The repository can be on a mount that hangs. That must not block this call or later ones.
    exec 9<&-
    limit=30
    set_facts
    [ ! -e "$directory" ] || stat -c "%d %i $(cat /proc/sys/kernel/random/boot_id)" "$directory" | fact directory_id
    [ ! -e "$tool_config" ] || sed -n 's/^# Repository: //p' "$tool_config" | fact repository
    [ ! -e "$tool_config" ] || fact config <"$tool_config"
    [ ! -e "$directory/.check-due" ] || fact check_due <"$directory/.check-due"
    [ ! -e "$directory/cluster-ca.crt" ] || fact cluster_ca <"$directory/cluster-ca.crt"
    ! is_backup_running || echo yes | fact backup_running
    [ $# -gt 0 ] || return 0
    for package in matriarch pgbackrest; do
        if ! command -v $package >/dev/null; then
            echo "the package $package is not installed" | fact error
            return
        fi
    done
    if [ ! -e "$tool_config" ] && ! matriarchctl backup-if-due --help 2>&1 | grep -q -e --pgbackrest-config; then
        echo "the package matriarch is too old for the section \"backup\"; update it" | fact error
        return
    fi
    pgbackrest version | fact version
    nproc | fact cpus
    # The fourth column is the scope.
    ! grep -qsE '^[^ ]+ [^ ]+ [^ ]+ 00 ' /proc/net/if_inet6 || echo yes | fact ipv6
    grep -rlsE '^[^#]*pgbackrest ' /etc/crontab /etc/cron.d /var/spool/cron | fact cron
    for timer in $(set_files | grep '\.timer$'); do
        ! is_on "${timer##*/}" || echo "$timer" | fact timers
    done
    [ -z "$1" ] || server_facts "$1"
    [ -z "$5" ] || archive_facts "${4:+$4/}postgres" "$5" "${6:-$5}"
    [ ! -e "$tool_config" ] || former_members "$2"
    use_without_installing "$2"
    try_options || return 0
    [ -z "$3" ] || directory_facts "$3" "$5" || return 0
    grep -q '^repo1-host=' "$tool_config" || list_repository
}

# former_members NEW_CONFIG: the members that only the installed file has, if their PostgreSQL still accepts connections
# shellcheck disable=SC2016 # the inner shell expands them
former_members() {
    sed -n 's/^\(pg[0-9]*\)-host=/\1 /p' "$tool_config" | while read -r key host; do
        if ! printf %s "$1" | grep -qx "pg[0-9]*-host=$host" &&
            timeout 2 bash -c ': <"/dev/tcp/$0/$1"' "$host" "$(sed -n "s/^$key-port=//p" "$tool_config")" 2>/dev/null; then
            echo "$host" | fact former_members
        fi
    done
}

# Each command fails directly after it has checked its options: it lacks a parameter, or cannot create its lock.
try_options() {
    for command in archive-push archive-get backup; do
        tool --lock-path=/proc/none "$command" 2>&1 || true
    done | sed -n 's/.*WARN: configuration file contains \(.*option.*\)/pgBackRest reports an \1/p
        s/.*ERROR: \[03[12]]: \(.*[^ ]\) */pgBackRest rejects an option: \1/p' | sort -u >"$work/rejected"
    [ -s "$work/rejected" ] || return 0
    fact error <"$work/rejected"
    return 1
}

# use_without_installing CONFIG: also lets postgres read the other files in $work
use_without_installing() {
    tool_config=$work/pgbackrest.conf
    printf %s "$1" >"$tool_config"
    chgrp -R postgres "$work"
    chmod -R g+rX "$work"
}

server_facts() {
    pid=$(systemctl show --property MainPID --value "$server")
    # A server of another version than its clients rejects them.
    if ! is_on "$server" || readlink "/proc/$pid/exe" | grep -q ' (deleted)$'; then
        echo yes | fact server_due
    fi
    if ! grep -qsx "tls-server-port=$1" "$tool_config" && grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$1") [0:]+ 0A " /proc/net/tcp /proc/net/tcp6; then
        echo "port $1 is in use; set another port in the section \"backup\"" | fact error
    fi
}

# archive_facts POSTGRES DATA_DIR CONFIG_DIR
archive_facts() {
    [ -e "$2/global/pg_control" ] || return 0
    if grep -qsE '^ *archive_(command|mode)' "$2/postgresql.auto.conf"; then
        echo "archive_command or archive_mode was set with ALTER SYSTEM, which overrides the section \"backup\"; reset it" | fact error
    fi
    # PostgreSQL before version 15 has no such parameter.
    if [ -n "$(as_postgres "$1" -D "$3" -C archive_library 2>/dev/null)" ]; then
        echo "archive_library is set, which conflicts with the section \"backup\"; remove one of them" | fact error
    fi
    [ -z "$(as_postgres "$1" -D "$3" -C archive_command 2>/dev/null)" ] || echo yes | fact archive_command
}

# directory_facts DIRECTORY DATA_DIR: fails if the directory is unusable. A repository host creates a missing one.
directory_facts() {
    if [ -z "$2" ] && [ ! -e "$1" ]; then
        echo yes | fact server_due
    elif ! as_postgres test -d "$1" -a -w "$1"; then
        echo "the user postgres cannot write to $1, or it does not respond; create or mount it with that owner" | fact unreadable
        return 1
    else
        as_postgres findmnt --noheadings --output FSTYPE --target "$1" | tail -n 1 | grep -xE 'ext[234]|xfs|btrfs|zfs|f2fs|tmpfs|overlay' | fact local_disk
    fi
}

list_repository() {
    limit=30
    if tool --io-timeout=10 info --output=json >"$work/info" 2>"$work/errors" &&
        { grep -q '"code":99' "$work/info" || tool --io-timeout=10 repo-ls "backup/$stanza" >"$work/directories" 2>"$work/errors"; }; then
        fact info <"$work/info"
        [ ! -e "$work/directories" ] || fact directories <"$work/directories"
    else
        echo "no response within 30 s" | cat "$work/errors" - | fact unreadable
    fi
}

# backup_install REPOSITORY_DIRECTORY LOCATION (PATH CONTENT)...
backup_install() {
    [ -z "$1" ] || [ -e "$1" ] || install -d -m 750 -o postgres -g postgres "$1"
    # A stopped timer tells a repeated run that the first backup in a new repository is still due.
    if [ -e "$prefix-backup.timer" ] && ! grep -qsxF "# Repository: $2" "$tool_config"; then
        systemctl --quiet disable --now "$units-backup.timer"
    fi
    shift 2
    [ -e "$directory/.check-due" ] || backup_mark installed
    install_set "$@"
}

# backup_mark [STATE]: records how far the checks of the installed files have come; see BackupSteps.Check
backup_mark() {
    if [ $# = 0 ]; then
        rm -f "$directory/.check-due"
    else
        echo "$1" | put_file /dev/stdin "$directory/.check-due" 600 >/dev/null
    fi
}

backup_remove() {
    backup_mark
    install_set
}

backup_create_probe() {
    as_postgres touch "$1"
}

backup_find_probe() {
    as_postgres test -e "$1" || fail "${1%/*} is not the same directory as on $2; mount the same storage on all members"
}

backup_delete_probe() {
    as_postgres rm -f "$1"
}

# backup_check_access CONFIG CA CERTIFICATE
backup_check_access() {
    printf %s "$2" >"$work/tls-ca.crt"
    printf %s "$3" >"$work/tls.pem"
    use_without_installing "$1"
    tool --io-timeout=20 --repo1-host-ca-file="$work/tls-ca.crt" --repo1-host-cert-file="$work/tls.pem" \
        --repo1-host-key-file="$work/tls.pem" repo-ls >/dev/null || fail "(check the firewall, and \"journalctl -u $server\" on the repository host)"
}

# It reads only pg_control, so a standby can do it too.
backup_create_stanza() {
    tool --no-online stanza-create
}

# The check's own segment comes after any backlog, so it is repeated while the archive grows. A first timeout (error 082) is
# repeated too, because a lost primary keeps its lock on the repository host for a minute.
backup_check_archiving() {
    exec 9<&-
    limit=180
    for attempt in $(seq 10); do
        before=$(archive_end)
        ! tool check 2>"$work/check" || return 0
        [ "$(archive_end)" != "$before" ] || { [ "$attempt" = 1 ] && grep -qF '[082]' "$work/check"; } || break
    done
    # A warning, such as of a member that is down, is not the cause.
    grep -q ERROR "$work/check" || fail "pgbackrest check has not finished within $limit s"
    fail "$(grep . "$work/check")"
}

archive_end() {
    (limit=30 && tool --io-timeout=10 info --output=json 2>/dev/null) | grep -o '"max":"[0-9A-F]*"' || true
}

# backup_expire CONFIG: comes before the installation, for which a full disk may have no room
backup_expire() {
    exec 9<&-
    limit=3600
    use_without_installing "$1"
    # From version 2.60 on, a damaged page in the oldest remaining backup would keep the repository full.
    if pgbackrest help expire | grep -q -e --checksum-page-error; then
        tool --no-checksum-page-error expire
    else
        tool expire
    fi
}

# Other calls need not wait for a backup, and it need not wait after earlier failures.
before_backup() {
    exec 9<&-
    rm -f "/run/$units-backup/retry"
}

backup_take() {
    before_backup
    while is_backup_running; do sleep 1; done
    systemctl start "$units-backup.service" || fail_with_log "$units-backup.service"
    list_repository
}

# backup_take_now OPTION...
backup_take_now() {
    before_backup
    [ -e "$tool_config" ] || fail "$tool_config does not exist; run \"matriarchctl apply\" first"
    renice -n 10 $$ >/dev/null
    tool "$@" backup
    list_repository
}

backup_list() {
    exec 9<&-
    list_repository
}

backup_start_timers() {
    set_files | sed -n 's|.*/\(.*\.timer\)$|\1|p' | xargs systemctl --quiet enable --now
}
