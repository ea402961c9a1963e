# Packs the directory tree that dev/package-patroni has prepared. It defines the macros "tree" and "product_version".

Name: matriarch-patroni
Version: %{product_version}
Release: 1
BuildArch: noarch
Summary: Matriarch under the command and service names of Patroni
License: Apache-2.0

AutoReqProv: no
Requires: matriarch >= %{product_version}
# With Obsoletes, dnf would refuse to install Patroni again.
Conflicts: patroni
Provides: patroni

%description
This optional package replaces the package "patroni". The commands patroni and
patronictl and the unit patroni.service then run Matriarch, so existing scripts
and playbooks keep working.

Outside maintenance mode, replacing Patroni stops PostgreSQL. Follow
/usr/lib/matriarch/docs/migrating.md.

%install
cp -a '%{tree}/.' '%{buildroot}'

%posttrans
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%preun
[ "$1" -ne 0 ] || /usr/lib/matriarch/share/package-hook before-remove-patroni

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%files
%defattr(-, root, root, -)
%config(noreplace) /etc/needrestart/conf.d/matriarch-patroni.conf
/usr/bin/patroni
/usr/bin/patronictl
/usr/lib/systemd/system/patroni*
