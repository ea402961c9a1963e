#!/bin/sh
# The functions that "matriarchctl apply" runs on a host, as root. The shell reads this text and one call of "main" from
# standard input, so no argument is on a command line.
set -eu
# A call runs to its end, even if the connection is lost.
trap '' HUP PIPE
export PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin" LC_ALL=C
umask 077
cd /

# main CONFIG_DIRECTORY FUNCTION ARGUMENT...
main() {
    target=$1
    config=$target/matriarch.yml
    shift
    if [ -d "$target" ]; then
        exec 9<"$target"
        flock -w 60 9 || fail "another matriarchctl apply is still changing $target"
    fi
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    "$@"
    echo yes | fact finished
}

fail() {
    printf '%s\n' "$*" >&2
    exit 1
}

# Reports standard input under a name. Other output can come from the login scripts.
fact() {
    printf '\nfact %s %s\n' "$1" "$(base64 -w 0)"
}

property() {
    systemctl show --property "$1" --value matriarch
}

# Another process can get the same PID, but not the same start time in the same boot.
process_id() {
    echo "$pid $(sed 's/.*) //' "/proc/$pid/stat" | cut -d ' ' -f 20) $(cat /proc/sys/kernel/random/boot_id)"
}

# Earlier releases have written only the PID.
restart_is_due() {
    [ "$pid" != 0 ] && grep -qsxF -e "$(process_id)" -e "$pid" "$target/.restart-due"
}

# facts BIN_DIR DATA_DIR PORT PARAMETERS PGPASS; the first two are empty for a witness
facts() {
    pid=0
    if ! command -v matriarch >/dev/null; then
        echo "the package matriarch is not installed" | fact error
    elif ! property ExecStart | grep -qF " $config"; then
        echo "no systemd unit \"matriarch\" uses $config; see \"matriarchctl generate systemd\"" | fact error
    else
        pid=$(property MainPID)
        [ "$(property UnitFileState)" != enabled ] || echo yes | fact enabled
    fi
    if [ "$pid" != 0 ]; then
        echo yes | fact running
        if restart_is_due || [ -n "$(find "/proc/$pid/fd" -lname '*.jar* (deleted)' 2>/dev/null)" ]; then
            echo yes | fact outdated
        fi
    fi
    if [ -s "$config" ] && ! grep -q '^scope: .#FIXME' "$config"; then
        fact config <"$config"
        sha256sum <"$config" | grep -qsxFf "$target/.matriarch.yml.sha256" || echo yes | fact modified
        [ ! -e "$target/ca.crt" ] || fact ca <"$target/ca.crt"
        [ ! -e "$target/member.pem" ] || sed -n '/BEGIN CERT/,/END CERT/p' "$target/member.pem" | fact certificate
        [ ! -e "$target/.reload-due" ] || echo yes | fact reload_due
        [ ! -e "$target/.parameters-due" ] || fact parameters_due <"$target/.parameters-due"
        [ ! -e "$target/.paused-by-apply" ] || echo yes | fact paused
    fi
    [ ! -e "$target/.revision" ] || fact revision <"$target/.revision"
    [ -z "$2" ] || postgres_facts "$@"
}

postgres_facts() {
    [ ! -e "$2/PG_VERSION" ] || fact data_version <"$2/PG_VERSION"
    [ ! -e "$2/global/pg_control" ] || is_unfinished_bootstrap "$2" || od -An -N8 -tu8 "$2/global/pg_control" | fact system_id
    user=$(property User)
    if ! is_writable "$2"; then
        printf '%s' "the user $user cannot write to $existing; create $2 and its parent with that owner" | fact error
    elif ! is_writable "$(dirname "$2")"; then
        printf '%s' "the user $user cannot write to $existing, where the daemon keeps files beside $2; give that user this directory, or use a subdirectory as postgresql.data_dir" | fact obstacle
    fi
    if [ "${5#/}" != "$5" ] && ! is_writable "$(dirname "$5")"; then
        printf '%s' "the user $user cannot write $5; create its directory with that owner, or remove postgresql.pgpass from cluster.yml" | fact obstacle
    fi
    bin=${1:+$1/}
    if ! command -v "${bin}postgres" >/dev/null; then
        printf '%s' "${bin}postgres does not exist; install PostgreSQL, or correct postgresql.bin_dir" | fact error
        return
    fi
    "${bin}postgres" --version | sed 's/^[^0-9]*\([0-9]*\).*/\1/' | fact version
    "${bin}postgres" --describe-config | cut -f 1,2 | grep -v 'postmaster$' | cut -f 1 | fact reloadable
    other_servers "$2" "$3"
    [ ! -e "$2/postgresql.auto.conf" ] || sed -n 's/^\([[:alnum:]_.]*\) *=.*/\L\1/p' "$2/postgresql.auto.conf" | fact altered
    check_parameters "$1" "$4"
}

# check_parameters BIN_DIR PARAMETERS
check_parameters() {
    bin=${1:+$1/}
    printf '%s\n' "$2" >"$work/postgresql.conf"
    if ! "${bin}postgres" -C shared_preload_libraries -D "$work" --lc_messages=C >"$work/libraries" 2>"$work/errors"; then
        sed -n 's/ in file ".*//; s/.*LOG:  *\(.*parameter.*\)/postgresql.parameters: \1/p' "$work/errors" | fact error
    elif ! grep -q ^dynamic_library_path "$work/postgresql.conf" && libdir=$("${bin}pg_config" --pkglibdir); then
        tr , '\n' <"$work/libraries" | tr -d '" ' | grep -x '[^/.]\+' | while read -r library; do
            [ -e "$libdir/$library.so" ] || printf '%s' "the preloaded library $libdir/$library.so is not installed" | fact error
        done
    fi
}

# Whether the daemon's user can write to a directory, or create it. Sets "existing" to the directory that decides it.
is_writable() {
    existing=$1
    until [ -e "$existing" ]; do existing=$(dirname "$existing"); done
    [ -z "$user" ] || runuser -u "$user" -- test -w "$existing"
}

# Its database is no cluster yet, and is moved away if the bootstrap fails.
is_unfinished_bootstrap() {
    grep -qsx work=BOOTSTRAP "${1%/}.unfinished" && [ -e "$1/matriarch.unfinished.$(sed -n 's/^number=//p' "${1%/}.unfinished")" ]
}

same_path() {
    [ "$(realpath -m "$1")" = "$(realpath -m "$2")" ]
}

# other_servers DATA_DIR PORT: those that take the member's port or data directory, now or at the next boot
other_servers() {
    : >"$work/reported"
    # Debian's postgresql.service starts each cluster whose start.conf says auto, even if that cluster's unit is disabled.
    { ! command -v pg_lsclusters >/dev/null || pg_lsclusters --no-header; } | while read -r version name port status _ directory _; do
        [ "${status%binaries_missing*}" = "$status" ] || continue
        unit=postgresql@$version-$name
        mode=$(sed 's/#.*//' "/etc/postgresql/$version/$name/start.conf" 2>/dev/null | tr -d '[:space:]')
        case $(systemctl is-enabled "$unit" 2>&1),$(systemctl is-enabled postgresql 2>&1),${mode:-auto} in
            masked,*) ;;
            enabled,* | *,enabled,auto) starts_at_boot "$1" "$2" "$unit" "$directory" "$port" mask ;;
        esac
    done
    systemctl list-unit-files --state enabled --no-legend 'postgresql*.service' 'patroni.service' | while read -r unit _; do
        unit=${unit%.service}
        directory=$(systemctl show --property Environment --value "$unit" 2>/dev/null | tr ' ' '\n' | sed -n 's/^PGDATA=//p')
        if [ "$unit" = patroni ]; then
            patroni_at_boot
        elif [ -n "$directory" ]; then
            port=$("${bin}postgres" -C port -D "$directory" 2>/dev/null) || port=unknown
            starts_at_boot "$1" "$2" "$unit" "$directory" "$port" disable
        fi
    done
    lock=/run/postgresql/.s.PGSQL.$2.lock
    directory=$(sed -n 2p "$lock" 2>/dev/null) || return 0
    if [ -n "$directory" ] && ! same_path "$directory" "$1" && ! grep -qxF "$(realpath -m "$directory")" "$work/reported" &&
        "${bin}pg_isready" -q -h /run/postgresql -p "$2"; then
        printf '%s' "another PostgreSQL server uses port $2: process $(head -n 1 "$lock") in $directory; stop it, or give it another port" | fact port_conflict
    fi
}

# starts_at_boot DATA_DIR PORT UNIT ITS_DATA_DIR ITS_PORT mask|disable
starts_at_boot() {
    if same_path "$1" "$4"; then
        # With --now, this would stop the member's own server.
        printf '%s' "the unit $3 starts PostgreSQL in the member's data directory at boot; run \"systemctl $6 $3\"" | fact obstacle
    elif [ "$2" = "$5" ] && [ -e "$4/PG_VERSION" ]; then
        realpath -m "$4" >>"$work/reported"
        printf '%s' "the unit $3 starts another PostgreSQL server on port $2 at boot, and the member then cannot start; give that server another port, or run \"systemctl $6 --now $3\"" | fact port_conflict
    fi
}

# Patroni can manage another cluster on this host. Debian enables its unit, which does nothing without a configuration file.
patroni_at_boot() {
    file=$(systemctl show --property ExecStart --value patroni | grep -o '/[^ ;]*\.ya\?ml' | head -n 1)
    if [ -s "$file" ] && ! grep -qs '^AssertPathExists=!.*/matriarch.service' /etc/systemd/system/patroni.service.d/*.conf; then
        printf '%s' "the unit patroni starts at boot with $file; unless it uses other ports and another data directory, run \"systemctl disable patroni\"" | fact warning
    fi
}

# missing_locales BIN_DIR LOCALE...: PostgreSQL tests each one as it would at its start.
missing_locales() {
    postgres=${1:+$1/}postgres
    shift
    : >"$work/postgresql.conf"
    for locale; do
        "$postgres" -C lc_time -D "$work" --lc_time="$locale" >/dev/null 2>&1 || printf %s "$locale" | fact missing
    done
}

# install_files OPTION keep|reload|restart PARAMETERS (NAME CONTENT)...
install_files() {
    option=$1
    pid=$(property MainPID)
    restart_is_due || rm -f "$target/.restart-due"
    if [ "$pid" != 0 ] && [ "$2" != keep ]; then
        touch "$target/.reload-due"
        [ "$2" != restart ] || process_id >"$target/.restart-due"
        [ -z "$3" ] || printf '%s\n' "$3" >>"$target/.parameters-due"
    fi
    shift 3
    while [ $# -gt 0 ]; do
        printf %s "$2" >"$work/$1"
        shift 2
    done
    sh "$work/install.sh" "$option" >/dev/null
    [ "$(cat "$work/matriarch.yml")" = "$(cat "$config")" ] || fail "$config was edited after the plan was made"
    # A witness has no reload.
    [ "$pid" = 0 ] || [ ! -e "$target/.reload-due" ] || [ -z "$(property ExecReload)" ] || systemctl reload matriarch
    systemctl --quiet enable matriarch
    rm -f "$target/.reload-due"
}

# A file set is the files and units of one feature; see HostFiles. Its script sets these variables:
#   set_directory  has the files that are not units, and .sha256 with the checksums of all files as they were installed
#   set_paths      each file that the set can have
#   set_group      may read the files in that directory; empty if anyone may
#   set_service    is restarted after an installation, if the set has it
set_directory='' set_paths='' set_group='' set_service=''

set_files() {
    for file in $set_paths; do
        [ ! -f "$file" ] || echo "$file"
    done
}

set_facts() {
    set_files | xargs -r sha256sum | fact checksums
    [ ! -e "$set_directory/.sha256" ] || fact installed_checksums <"$set_directory/.sha256"
}

# install_set (PATH CONTENT)...: also removes the files that are not named
install_set() {
    # Without checksums, the next run repeats this step, and treats no file as edited.
    rm -f "$set_directory/.sha256"
    : >"$work/wanted"
    while [ $# -gt 0 ]; do
        printf %s "$2" >"$work/file"
        case $set_group:$1 in
            :* | *:/etc/systemd/*) put_file "$work/file" "$1" 644 ;;
            *) put_file "$work/file" "$1" 640 "$set_group" ;;
        esac >/dev/null
        echo "$1" >>"$work/wanted"
        shift 2
    done
    for file in $(set_files | grep -vxFf "$work/wanted"); do
        case $file in /etc/systemd/*) systemctl --quiet disable --now "${file##*/}" ;; esac
        rm "$file"
    done
    systemctl daemon-reload
    if [ -e "/etc/systemd/system/$set_service" ]; then
        systemctl --quiet enable "$set_service"
        systemctl restart "$set_service" || fail_with_log "$set_service"
    fi
    if [ -s "$work/wanted" ]; then
        set_files | xargs sha256sum >"$work/file"
        put_file "$work/file" "$set_directory/.sha256" 600 >/dev/null
    elif [ -d "$set_directory" ]; then
        rmdir --ignore-fail-on-non-empty "$set_directory"
    fi
}

fail_with_log() {
    fail "$(journalctl --unit "$1" --lines 15 --output cat)"
}

start() {
    systemctl restart matriarch || fail_with_log matriarch
    rm -f "$target/.restart-due"
}

# How often systemd has restarted the daemon since "start", and why the daemon has last exited.
exits() {
    restarts=$(property NRestarts)
    echo "$restarts" | fact restarts
    { [ "${restarts:-0}" = 0 ] || journalctl --unit matriarch --boot --lines 500 --output cat; } |
        sed -n 's/^[-0-9:,. ]*CRITICAL: //p; s/^matriarch: //p; s/^matriarch.service: \(Main process exited, code=\(killed\|dumped\)\)/\1/p' | tail -n 1 | fact error
}

# retire LISTING PGPASS: without its configuration, the former member cannot start by accident. That file goes last, because it
# tells a repeated run that this step is due.
retire() {
    systemctl --quiet disable --now matriarch
    [ -e "$config" ] || return 0
    printf %s "$1" >"$config.removed"
    home=$(getent passwd "$(property User)" | cut -d : -f 6)
    (cd "$target" && rm -f -- "${2:-$home/pgpass}" member.pem "$config.edited" .revision .*-due .paused-by-apply "$config")
}

# lock HOLDER: keeps other runs out until standard input ends, or has no data for a minute.
lock() {
    (umask 022 && mkdir -p "$target")
    exec 8>>"$target/.apply-lock"
    if ! flock -n 8; then
        fact holder <"$target/.apply-lock"
        return
    fi
    printf %s "$1" >"$target/.apply-lock"
    [ ! -e "$target/.revision" ] || fact revision <"$target/.revision"
    exec 9<&-
    echo yes | fact finished
    while [ -n "$(timeout 60 head -c 1)" ]; do :; done
}

# mark FILE CONTENT
mark() {
    (umask 022 && mkdir -p "$target")
    printf %s "$2" >"$target/$1"
}

# append FILE LINES
append() {
    printf '%s\n' "$2" >>"$target/$1"
}

unmark() {
    rm -f "$target/$1"
}

# sql STATEMENTS BIN_DIR DATA_DIR HOST USER PASSWORD...: logs in over the socket, or else with each password in turn.
sql() {
    statements=$1 psql=${2:+$2/}psql data=$3 host=$4
    [ -e "$data/postmaster.pid" ] || fail "PostgreSQL is not running"
    socket=$(sed -n 5p "$data/postmaster.pid")
    PGPORT=$(sed -n 4p "$data/postmaster.pid")
    export PGPORT PGUSER="$5" PGDATABASE=postgres PGCLIENTENCODING=UTF8 PGCONNECT_TIMEOUT=10
    export PGOPTIONS='-c standard_conforming_strings=on -c default_transaction_read_only=off -c log_statement=none -c log_min_duration_statement=-1 -c log_min_error_statement=log'
    PGOPTIONS="$PGOPTIONS -c search_path=pg_catalog -c pg_stat_statements.track_utility=off -c pgaudit.log=none"
    shift 5
    [ -z "$socket" ] || ! run_psql runuser -u "$(stat -Lc %U "$data")" -- "$psql" -h "$socket" || return 0
    [ ! -r "$target/member.pem" ] || export PGSSLCERT="$target/member.pem" PGSSLKEY="$target/member.pem"
    for password; do
        export PGPASSWORD="$password"
        ! run_psql "$psql" -h "$host" || return 0
    done
    fail "could not log in to PostgreSQL: $(cat "$work/errors")"
}

# Returns 1 if the login fails. Any later failure ends the script, because a statement may have run. The exit code of psql is
# the same for a failed login and a lost connection.
run_psql() {
    if printf '%s\n' '\echo connected' "$statements" | "$@" -XqAtw -f - -v ON_ERROR_STOP=1 -v VERBOSITY=terse >"$work/rows" 2>"$work/errors"; then
        sed 1d "$work/rows" | fact rows
    elif [ -s "$work/rows" ]; then
        fail "$(cat "$work/errors")"
    else
        return 1
    fi
}
