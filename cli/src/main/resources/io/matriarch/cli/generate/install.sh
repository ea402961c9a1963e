#!/bin/sh
# Installs the files of this directory on the member's host. Run it as root, or as the user that runs the daemon.
# Run it again after "matriarchctl generate files". It keeps a configuration file that you have edited, unless you pass --overwrite.
set -eu
target='@TARGET@'
role='@ROLE@'
mounts='@MOUNTS@'
config=$target/matriarch.yml
checksum=$target/.matriarch.yml.sha256
cd "$(dirname "$0")"

fail() {
    echo "install.sh: $*" >&2
    exit 1
}

# put_file SOURCE TARGET MODE [GROUP]: a running program sees the old file or the new one, and never a part. An equal file is not
# replaced, because that makes the daemon load it again. Prints a line if it has changed the file.
put_file() {
    new=${2%/*}/.${2##*/}.new
    install -D -m "$3" ${4:+-g "$4"} "$1" "$new"
    if [ -e "$2" ] && [ "$(sha256sum <"$new")" = "$(sha256sum <"$2")" ] && [ "$(stat -Lc '%a %u %g' "$2")" = "$(stat -c '%a %u %g' "$new")" ]; then
        rm "$new"
    else
        sync "$new"
        mv -f "$new" "$2"
        echo "installed $2"
    fi
}

# PostgreSQL accepts a key only with these owners and modes.
put() {
    if [ "$(id -u)" = 0 ]; then
        put_file "$1" "$target/$1" 640 postgres
    else
        put_file "$1" "$target/$1" 600
    fi
}

# put_drop_in PATH LINE...
put_drop_in() {
    path=$1
    shift
    changed=$(printf '%s\n' "$@" | put_file /dev/stdin "$path" 644)
    [ -z "$changed" ] || { echo "$changed" && systemctl daemon-reload; }
}

# The packages come with a sample that has no cluster name.
is_configured() {
    [ -s "$config" ] && ! grep -q "^scope: .#FIXME" "$config"
}

digest() {
    sha256sum <"$1"
}

# Prints one line for each. While a CA is replaced, the old and the new bundle have one certificate in common.
certificates() {
    tr -d '\r\n' <"$1" | grep -o 'BEGIN CERTIFICATE-----[^-]*'
}

# An interrupted copy must not replace a working key.
incomplete='is missing or incomplete; copy the directory again'
grep -q -e '-END CERTIFICATE-----' ca.crt || fail "$PWD/ca.crt $incomplete"
grep -q -e '-END .*PRIVATE KEY-----' member.pem || fail "$PWD/member.pem $incomplete"
[ -s matriarch.yml ] || fail "$PWD/matriarch.yml $incomplete"

if is_configured; then
    if [ ! -e "$target/ca.crt" ] || ! certificates ca.crt | grep -qxF -e "$(certificates "$target/ca.crt")"; then
        fail "this host is configured for another cluster or CA; to replace that configuration, move $config away first"
    fi
    grep -qxF "$(grep '^name:' matriarch.yml)" "$config" ||
        fail "this directory is for another member: $config has \"$(grep '^name:' "$config")\""
fi

umask 022
put ca.crt
put member.pem
if ! is_configured || { [ -e "$checksum" ] && [ "$(digest "$config")" = "$(cat "$checksum")" ]; }; then
    put matriarch.yml
elif [ "${1-}" = --overwrite ]; then
    cp -p "$config" "$config.edited"
    put matriarch.yml
fi
if [ "$(digest "$config")" = "$(digest matriarch.yml)" ]; then
    (umask 077 && digest "$config" >"$checksum")
else
    echo "kept $config, because it was edited; compare it with $PWD/matriarch.yml"
fi

# The packaged unit, which reads /etc/matriarch, does not know the data directories.
if [ "$target" = /etc/matriarch ] && [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ]; then
    put_drop_in /etc/systemd/system/matriarch.service.d/mounts.conf \
        '# Written by install.sh. Add your own settings with "systemctl edit matriarch".' '[Unit]' "$mounts"
fi

override=/etc/systemd/system/matriarch.service.d/witness.conf
if [ "$role" = member ] && grep -qsF "witness $config" "$override" && grep -q '^postgresql:' "$config"; then
    rm "$override"
    systemctl daemon-reload
    echo "removed $override"
elif [ "$role" = witness ] && [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ]; then
    program=$(command -v matriarch) || fail "could not find \"matriarch\" on the PATH; install it, and run this script again"
    put_drop_in "$override" '[Service]' Type=simple WatchdogSec=0 ExecReload= ExecStart= "ExecStart=$program witness $config"
fi
