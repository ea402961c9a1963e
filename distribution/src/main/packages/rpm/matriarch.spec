# Packs the directory tree that dev/package has prepared. It defines these macros:
#
#   tree               the files, as they will be installed
#   product_version    the version of Matriarch
#   glibc              the newest glibc version that a program needs

# The files stay exactly as they are in the Debian package.
%global debug_package %{nil}
%global _build_id_links none

Name: matriarch
Version: %{product_version}
Release: 1
Summary: High availability and automatic failover for PostgreSQL
License: Apache-2.0 AND GPL-2.0-only WITH Classpath-exception-2.0 AND LGPL-2.1-or-later AND EPL-2.0 AND MIT AND BSD-2-Clause AND BSD-3-Clause

# Otherwise the package would offer the private runtime's libraries to other packages.
AutoReqProv: no
Requires: libc.so.6(GLIBC_%{glibc})(64bit), libgcc_s.so.1()(64bit), libstdc++.so.6()(64bit), libz.so.1()(64bit)
Requires: bash, coreutils, findutils, grep, /usr/bin/flock
Requires(pre): /usr/sbin/groupadd, /usr/sbin/useradd
Recommends: ca-certificates

%description
Matriarch runs next to each PostgreSQL server of a cluster. It elects a leader
through etcd, Consul, ZooKeeper, Kubernetes or embedded Raft, clones replicas,
and promotes a replica when the primary fails. It is a drop-in replacement for
Patroni and can run in the same cluster. A Java runtime is included.

%install
cp -a '%{tree}/.' '%{buildroot}'

%pre
# PostgreSQL's packages have many names, so none is required. This is the user that they would create, with their ID if that is free.
set -e
getent group postgres >/dev/null || groupadd --system --force --gid 26 postgres
if ! getent passwd postgres >/dev/null; then
    uid=--uid=26
    ! getent passwd 26 >/dev/null || uid=
    useradd --system $uid --gid postgres --home-dir /var/lib/pgsql --shell /bin/bash --comment 'PostgreSQL Server' postgres
fi

%post
# Not on an upgrade: the operator may have removed the file to use another one.
[ "$1" -ne 1 ] || /usr/lib/matriarch/share/package-hook create-config

%posttrans
# Only now have the jars of the previous release been removed.
/usr/lib/matriarch/share/package-hook after-install

%preun
[ "$1" -ne 0 ] || /usr/lib/matriarch/share/package-hook before-remove

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

%files
%defattr(-, root, root, -)
%dir /etc/matriarch
%dir /etc/needrestart
%dir /etc/needrestart/conf.d
%config(noreplace) /etc/needrestart/conf.d/matriarch.conf
/usr/bin/matriarch
/usr/bin/matriarchctl
/usr/lib/matriarch
/usr/lib/systemd/system/matriarch.service
/usr/share/bash-completion/completions/*
%dir /usr/share/doc/matriarch
%license /usr/share/doc/matriarch/copyright
%doc /usr/share/doc/matriarch/install.md
/usr/share/man/man1/*
/usr/share/man/man8/*
