#!/bin/sh
# The functions for "virtual_ip" in cluster.yml. They are read after host.sh.
vip_service=matriarch-virtual-ip
vip_directory=/etc/$vip_service
vip_unit=/etc/systemd/system/$vip_service.service
vip_run=/run/$vip_service

# Prints why the service cannot add the address, or nothing. Fails if the service has not reported in the last 5 s.
virtual_ip_error() {
    [ -s "$vip_run/status" ] && read -r reported error <"$vip_run/status" || return 1
    [ $(($(cut -d . -f 1 /proc/uptime) - reported)) -le 5 ] && printf %s "$error"
}

# virtual_ip_facts [ADDRESS]
virtual_ip_facts() {
    if [ -e "$vip_unit" ]; then
        # A missing file makes the text differ, so that the files are installed again.
        cat "$vip_unit" "$vip_directory/keepalived.conf" "$vip_directory/run" "$vip_directory/data_dir" 2>&1 | fact files
        if systemctl --quiet is-enabled "$vip_service" && [ ! -e "$vip_run/outdated" ] && error=$(virtual_ip_error); then
            echo yes | fact running
            echo "$error" | fact service_error
        fi
    fi
    [ $# -gt 0 ] || return 0
    for program in keepalived ip setpriv setsid bash; do
        command -v "$program" >/dev/null || echo "$program" | fact missing
    done
    command -v ip >/dev/null || return 0
    case $1 in *:*) family=-6 ;; *) family=-4 ;; esac
    ip -o "$family" route show match "$1" | fact routes
    ip -o "$family" route show table local match "$1" | fact own_routes
}

# virtual_ip_neighbor ADDRESS INTERFACE: a datagram to the discard port makes the kernel ask who has the address.
virtual_ip_neighbor() {
    ip neighbor flush to "$1" dev "$2"
    bash -c 'echo >"/dev/udp/$0/9"' "$1" 2>/dev/null || echo "$1" | fact not_sent
    sleep 1.5
    ip neighbor show to "$1" dev "$2" | sed -n 's/.*lladdr \([^ ]*\).*/\1/p' | fact neighbor
}

# virtual_ip_connect ADDRESS PORT: reports nothing on the host that has the address
# shellcheck disable=SC2016 # the inner shell expands them
virtual_ip_connect() {
    if command -v ip >/dev/null && ip -o address show to "$1" | grep -q .; then
        return
    elif timeout 2 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$2" 2>/dev/null; then
        echo yes | fact connected
    else
        echo yes | fact failed
    fi
}

# install_virtual_ip UNIT KEEPALIVED_CONF SCRIPT DATA_DIR
install_virtual_ip() {
    # Only the old unit can remove another address. Otherwise the service runs until its restart, to keep the gap short.
    if [ -e "$vip_unit" ] && ! grep -qxF "$(printf %s "$1" | grep ^Description=)" "$vip_unit"; then
        systemctl stop "$vip_service"
    fi
    # The restart removes this file. If this step is interrupted before that, the next run repeats it.
    [ ! -d "$vip_run" ] || : >"$vip_run/outdated"
    umask 022
    mkdir -p "$vip_directory"
    printf %s "$2" >"$vip_directory/keepalived.conf"
    # The running service keeps its script.
    rm -f "$vip_directory/run"
    printf %s "$3" >"$vip_directory/run"
    printf %s "$4" >"$vip_directory/data_dir"
    printf %s "$1" >"$vip_unit"
    sync "$vip_unit" "$vip_directory"/*
    systemctl daemon-reload
    systemctl --quiet enable "$vip_service"
    systemctl restart "$vip_service"
    for _ in $(seq 100); do
        if error=$(virtual_ip_error); then
            echo "$error" | fact service_error
            return 0
        fi
        sleep 0.2
    done
    fail "could not start $vip_service: $(journalctl --unit "$vip_service" --lines 10 --output cat)"
}

# The unit goes last, because it tells a repeated run that this step is due.
remove_virtual_ip() {
    [ -e "$vip_unit" ] || return 0
    systemctl --quiet disable --now "$vip_service"
    rm -rf "$vip_directory"
    rm "$vip_unit"
    systemctl daemon-reload
}
