#!/bin/sh
# The functions for "virtual_ip" in cluster.yml. They are read after host.sh.
# shellcheck disable=SC2034 # host.sh uses the variables of the file set
set_service=matriarch-virtual-ip.service
set_directory=/etc/matriarch-virtual-ip
vip_unit=/etc/systemd/system/$set_service
set_paths="$vip_unit $set_directory/keepalived.conf $set_directory/run $set_directory/data_dir"
vip_run=/run/matriarch-virtual-ip

# Prints why the service cannot add the address, or nothing. Fails if the service has not reported in the last 5 s.
virtual_ip_error() {
    [ -s "$vip_run/status" ] && read -r reported error <"$vip_run/status" || return 1
    [ $(($(cut -d . -f 1 /proc/uptime) - reported)) -le 5 ] && printf %s "$error"
}

# virtual_ip_facts [ADDRESS]
virtual_ip_facts() {
    set_facts
    [ ! -e "$vip_unit" ] || fact unit <"$vip_unit"
    if [ -e "$vip_unit" ] && systemctl --quiet is-enabled "$set_service" && error=$(virtual_ip_error); then
        echo yes | fact running
        echo "$error" | fact service_error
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

# install_virtual_ip ADDRESS (PATH CONTENT)...
install_virtual_ip() {
    # Only the old unit can remove another address. Otherwise the service runs until its restart, to keep the gap short.
    if [ -e "$vip_unit" ] && ! grep -qF "Description=Virtual IP address $1 " "$vip_unit"; then
        systemctl stop "$set_service"
    fi
    shift
    install_set "$@"
    for _ in $(seq 100); do
        if error=$(virtual_ip_error); then
            echo "$error" | fact service_error
            return 0
        fi
        sleep 0.2
    done
    fail_with_log "$set_service"
}
