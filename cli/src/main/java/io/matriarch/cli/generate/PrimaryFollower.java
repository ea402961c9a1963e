package io.matriarch.cli.generate;

import io.matriarch.cli.client.RoutedMember;
import io.matriarch.engine.config.value.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The script that leads a program to the primary which cannot ask members for their state itself.
 * It writes a file that the program's configuration includes, and has it read. It asks the members
 * alone, so it works where the store is out of reach and this tool is not installed.
 */
public enum PrimaryFollower {
    PGBOUNCER(
            "pgbouncer",
            address -> "host=" + address.host() + ",port=" + address.port(),
            """
            # Runs a command on the admin console. Works only for the user that runs PgBouncer.
            console() {
                timeout "$1" psql --no-psqlrc --quiet -h /var/run/postgresql -p <port> -U pgbouncer -d pgbouncer -c "$2"
            }

            content() {
                server=$(printf %s "$1" | tr , ' ')
                # Daemons with a "poolers" section test the route of the second entry, and record their pause on it.
                printf '[databases]\\n* = %s\\nmatriarch_primary = %s dbname=postgres\\n' "$server" "$server"
            }

            # The .paused file marks a pause of this script, also of an interrupted run. It is not left behind if a
            # daemon or an operator has paused PgBouncer, because this script must not end their pause.
            pause() {
                resume || return
                create "$file.paused"
                refusal=$(console "$1" PAUSE 2>&1) && return
                case $refusal in
                    *'already suspended/paused'*) rm -f "$file.paused" ;;
                    *) return 1 ;;
                esac
            }

            resume() {
                [ -e "$file.paused" ] || return 0
                refusal=$(console 10 RESUME 2>&1) || case $refusal in
                    *'is not paused'*) ;;
                    *) say "could not resume PgBouncer: $refusal" && return 1 ;;
                esac
                rm -f "$file.paused"
            }

            # Pause clients so that they do not reach the former primary. The short timeout covers a hung server.
            before() {
                [ -e "$file.paused" ] || pause 2 || :
            }

            after() {
                unread=0
                console 10 RELOAD || unread=$?
                resume || return
                return $unread
            }
            """,
            """
            #   during COMMAND...   pause clients, run the command, and resume them on the new primary, so that a
            #                       switchover causes no errors: <name> during matriarchctl switchover CLUSTER --force
            #                       With a "poolers" section in the members' configuration, you do not need this.
            """,
            """
            during)
                shift
                # Without --fail, curl exits with 0 even if the request is rejected.
                if [ "${1##*/}" = curl ]; then
                    case " $* " in
                        *' --fail-with-body '*) ;;
                        *) set -- "$@" --fail ;;
                    esac
                fi
                flock 9
                create "$file.open"
                trap resume EXIT
                trap 'exit 1' HUP INT TERM
                pause 30 || {
                    rm -f "$file.open"
                    fail "could not pause PgBouncer within 30 s: a transaction is still open, or PgBouncer is not responding; the command was not run"
                }
                code=0
                "$@" 9>&- || code=$?
                primary=$(await_primary)
                lead "$primary"
                trap - EXIT
                exit $code
                ;;
            """),
    NGINX(
            "nginx",
            HostPort::toString,
            """
            # If this script does not run as root, add these lines to /etc/sudoers.d/matriarch. The second one names
            # the user of NGINX's worker processes.
            #   postgres ALL=(root) NOPASSWD: /usr/sbin/nginx -s reload
            #   postgres ALL=(nobody) NOPASSWD: /bin/kill
            reload='sudo --non-interactive /usr/sbin/nginx -s reload'
            [ "$(id -u)" != 0 ] || reload=${reload#sudo --non-interactive }
            pidfile=/run/nginx.pid

            routes_to() { [ -e "$file" ] && [ "$(sed -n 2p "$file")" = "    server $1;" ]; }

            # The standbys that stream, and lag by at most 16 MB of WAL. A lost host delays this by 1 s.
            standbys() {
                for member in $members; do
                    url=${member#*@}
                    [ "${member%%@*}" = "$1" ] || { ask "${url%/*}"'<standby>' >/dev/null && echo "${member%%@*}"; } &
                done | sort
            }

            # Read-only clients go to the standbys, or to the primary if there is none. A new primary does not wait
            # for their checks; the next run adds them.
            content() {
                printf 'upstream primary {\\n    server %s;\\n}\\nupstream standbys {\\n    least_conn;\\n' "$1"
                backup=
                if [ ! -e "$file" ] || routes_to "$1"; then
                    for standby in $(standbys "$1"); do
                        printf '    server %s fail_timeout=5s;\\n' "$standby"
                        backup=' backup'
                    done
                fi
                printf '    server %s%s;\\n}\\n' "$1" "$backup"
            }

            workers() { [ ! -e "$pidfile" ] || pgrep --parent "$(cat "$pidfile")" || :; }

            # The .moved file marks a change of primary whose sessions are still to be closed.
            before() { routes_to "$1" || create "$file.moved"; }

            # After a reload, the former worker processes keep their sessions. So a change of the standbys disturbs no
            # client. After a change of primary, they are stopped, because a lost host closes no session.
            after() {
                former=$(workers)
                $reload || return
                [ -e "$file.moved" ] || return 0
                [ -z "$former" ] || sleep 1
                for worker in $(workers | grep -xF "$former"); do
                    kill "$worker" 2>/dev/null || [ ! -e "/proc/$worker" ] ||
                        sudo --non-interactive -u "$(stat -c %U "/proc/$worker")" /bin/kill "$worker" ||
                        say "could not close the sessions of NGINX process $worker; check the sudoers lines in this script"
                done
                rm -f "$file.moved"
            }
            """,
            """
            #                       NGINX needs that service on every host, because it follows the standbys' lag
            """,
            "");

    private static final String TEXT =
            """
            #!/bin/sh
            # Points <program> at the primary of the PostgreSQL cluster <comment>. When the primary changes, this script
            # rewrites an included file and reloads <program>. It needs curl.
            # Generated by "matriarchctl generate <program> --part callback". Regenerate it when you add, remove or move a member.
            # The first argument selects the action:
            #
            #   write               only write the file; use this before the first start of <program>
            #   watch [SECONDS]     check at this interval (default: 1); run this as a service on a host without a member
            <usage>#   anything else       check once; on a host with a member, add these lines to the member's configuration:
            #
            #     postgresql:
            #       callbacks:
            #         on_role_change: /etc/matriarch/<name>
            #         on_reload: /etc/matriarch/<name>
            set -euf

            # One line for each member: the address of PostgreSQL, an @, and the URL of the member's health check.
            members='
            <members>'
            # The user that runs this script needs write access to the directory of this file.
            file=<file>
            # The CA of the members' certificates. Without one, they are not verified.
            ca=<ca>

            say() { echo "<name>: $*" >&2; }

            fail() {
                say "$*"
                exit 1
            }

            [ -z "$ca" ] || [ -r "$ca" ] || fail "could not read the CA file $ca; generate this script with --ca-file"
            verify=${ca:+--cacert $ca}
            ask() { curl --silent --fail ${verify:---insecure} --globoff --noproxy '*' --max-time 1 "$1"; }

            # An earlier run as root may have left files that this user can replace, but not write.
            create() { [ -e "$1" ] || (umask 022 && : >"$1"); }

            replace() {
                rm -f "$file.new"
                create "$file.new"
                printf '%s\\n' "$1" >"$file.new"
                mv -f "$file.new" "$file"
            }

            <pieces>
            # Prints the address of the member that holds the leader lease and accepts writes.
            find_primary() {
                for member in $members; do
                    case $(ask "${member#*@}") in
                        *'"role": "primary"'*)
                            echo "${member%%@*}"
                            return
                            ;;
                    esac
                done
                return 1
            }

            await_primary() {
                tries=0
                until find_primary; do
                    tries=$((tries + 1))
                    [ $tries -lt 150 ] || fail "could not find a primary; $file was not changed"
                    sleep 0.2
                done
            }

            # The .open file marks an unfinished update. If this script is interrupted, the next run completes it.
            lead() {
                new=$(content "$1")
                if [ ! -e "$file.open" ] && [ -e "$file" ] && [ "$new" = "$(cat "$file")" ]; then
                    return
                fi
                create "$file.open"
                before "$1"
                replace "$new"
                # The service tries again, for example while <program> is still starting.
                after || { [ "$action" = watch ] && return; exit 1; }
                rm -f "$file.open"
                say "now routing to $1"
            }

            # The lock prevents concurrent updates. On NFS, it needs a file that is open for writing.
            create "$file.lock"
            if [ -w "$file.lock" ]; then exec 9>"$file.lock"; else exec 9<"$file.lock"; fi
            action=${1-}
            case $action in
            write)
                flock 9
                primary=$(await_primary)
                replace "$(content "$primary")"
                ;;
            watch)
                while :; do
                    if primary=$(find_primary); then
                        flock 9
                        lead "$primary"
                        flock --unlock 9
                    fi
                    sleep "${2-1}"
                done
                ;;
            <verbs>*)
                flock 9
                primary=$(await_primary)
                lead "$primary"
                ;;
            esac
            """;

    private final String program;
    private final Function<HostPort, String> server;
    private final String pieces;
    private final String usage;
    private final String verbs;

    /**
     * @param server how the program's file names a server, without a blank
     * @param pieces functions that write the file's content and have it read
     * @param usage describes the verbs
     * @param verbs what else the script can be told to do
     */
    PrimaryFollower(
            String program,
            Function<HostPort, String> server,
            String pieces,
            String usage,
            String verbs) {
        this.program = program;
        this.server = server;
        this.pieces = pieces;
        this.usage = usage;
        this.verbs = verbs;
    }

    /** What the program's configuration includes. */
    public String file() {
        return "/var/lib/postgresql/" + program + "-primary.conf";
    }

    /**
     * @param port of the program
     * @param caFile verifies the members that use TLS; empty if they are not verified
     */
    public String script(
            String cluster, List<RoutedMember> members, int port, Optional<String> caFile) {
        return TEXT.replace("<pieces>", pieces)
                .replace("<usage>", usage)
                .replace("<verbs>", verbs)
                .replace("<port>", Integer.toString(port))
                .replace("<file>", file())
                .replace("<ca>", caFile.orElse(""))
                .replace("<standby>", HaproxyFile.STANDBY_CHECK)
                .replace("<name>", program + "-callback")
                .replace("<program>", program)
                .replace("<members>", members(members))
                .replace("<comment>", Comments.word(cluster));
    }

    /** Hosts and ports have no character that a shell would take for more than itself. */
    private String members(List<RoutedMember> members) {
        return members.stream()
                .map(member -> server.apply(member.postgres()) + "@" + member.primaryCheck() + "\n")
                .collect(Collectors.joining());
    }
}
