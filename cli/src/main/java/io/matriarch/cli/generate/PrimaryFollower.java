package io.matriarch.cli.generate;

import io.matriarch.cli.client.RoutedMember;
import io.matriarch.engine.config.value.HostPort;
import java.util.List;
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
            # Its console, which is open here to the account that runs PgBouncer.
            console() {
                timeout "$1" psql --no-psqlrc --quiet -h /var/run/postgresql -p <port> -U pgbouncer -d pgbouncer -c "$2"
            }

            content() {
                printf '[databases]\\n* = %s\\n' "$(printf %s "$1" | tr , ' ')"
            }

            # Clients wait instead of being led to the former primary. One that hangs must not hold them up for long.
            before() {
                if [ "$paused" = no ] && console 2 PAUSE; then
                    paused=yes
                fi
            }

            after() {
                unread=0
                console 10 RELOAD || unread=$?
                if [ "$paused" = yes ]; then
                    console 10 RESUME
                    paused=no
                else
                    # A call that was ended halfway may have left clients waiting. Else there is nothing to resume, which
                    # PgBouncer calls an error.
                    console 10 RESUME 2>/dev/null || :
                fi
                return $unread
            }
            """,
            """
            #   during COMMAND...   runs a command while clients wait, and lets them go on with the new primary: a planned step
            #                       is a delay for them and no error. <name> during matriarchctl switchover CLUSTER --force
            """,
            """
            during)
                shift
                flock 9
                : >"$file.open"
                trap 'console 10 RESUME' EXIT
                trap 'exit 1' HUP INT TERM
                console 30 PAUSE || {
                    rm -f "$file.open"
                    fail "nothing was done, because transactions went on for 30 s or PgBouncer does not answer"
                }
                paused=yes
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
            # May be another account's, with this line in /etc/sudoers.d/matriarch:
            #   postgres ALL=(root) NOPASSWD: /usr/sbin/nginx -s reload
            reload='sudo --non-interactive /usr/sbin/nginx -s reload'

            # Readers use the standbys, and the primary while none can be reached.
            content() {
                printf 'upstream primary {\\n    server %s;\\n}\\nupstream standbys {\\n    least_conn;\\n' "$1"
                backup=
                for member in $members; do
                    [ "${member%%@*}" = "$1" ] || { printf '    server %s fail_timeout=5s;\\n' "${member%%@*}" && backup=' backup'; }
                done
                printf '    server %s%s;\\n}\\n' "$1" "$backup"
            }

            before() { :; }

            after() { $reload; }
            """,
            "",
            "");

    private static final String TEXT =
            """
            #!/bin/sh
            # Leads <program> to the primary of the PostgreSQL cluster <comment>: writes a file anew when another member leads,
            # and has it read. Made by "matriarchctl generate <program> --part callback"; make it anew when members come, go
            # or move. Needs curl. The first word says what it does:
            #
            #   write               only writes the file, before the first start of <program>
            #   watch               looks each second: for a service, on a host without a member
            <usage>#   any other or none   looks once. On a host with a member let that call it, by these lines in its YAML:
            #
            #     postgresql:
            #       callbacks:
            #         on_role_change: /etc/matriarch/<name>
            #         on_reload: /etc/matriarch/<name>
            set -euf

            # Where PostgreSQL is, and where its member says whether it leads.
            members='
            <members>'
            # In a folder where the account that runs this may write.
            file=<file>
            paused=no

            say() { echo "<name>: $*" >&2; }

            fail() {
                say "$*"
                exit 1
            }

            <pieces>
            # Who holds the lease, and takes writes already.
            find_primary() {
                for member in $members; do
                    case $(curl --silent --fail --insecure --globoff --noproxy '*' --max-time 1 "${member#*@}") in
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
                    [ $tries -lt 150 ] || fail "no member leads, so $file stays as it is"
                    sleep 0.2
                done
            }

            # The mark stays while something is left to do, whoever ends this script halfway: then the next call does it.
            lead() {
                new=$(content "$1")
                if [ ! -e "$file.open" ] && [ -e "$file" ] && [ "$new" = "$(cat "$file")" ]; then
                    return
                fi
                : >"$file.open"
                before
                printf '%s\\n' "$new" >"$file.new"
                mv -f "$file.new" "$file"
                after
                rm -f "$file.open"
                say "leads to $1"
            }

            # One call at a time.
            exec 9>"$file.lock"
            case ${1-} in
            write)
                flock 9
                primary=$(await_primary)
                content "$primary" >"$file"
                ;;
            watch)
                while :; do
                    if primary=$(find_primary); then
                        flock 9
                        lead "$primary"
                        flock --unlock 9
                    fi
                    sleep 1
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
     */
    public String script(String cluster, List<RoutedMember> members, int port) {
        return TEXT.replace("<pieces>", pieces)
                .replace("<usage>", usage)
                .replace("<verbs>", verbs)
                .replace("<port>", Integer.toString(port))
                .replace("<file>", file())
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
