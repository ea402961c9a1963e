# Functions of ./test that start jobs, show their progress and stop them.
# shellcheck shell=bash disable=SC2154 # the variables are shared with ./test

# Prints a line of progress, with the time since the start.
say() {
    printf '[%2d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
    printed=$SECONDS
}

# say_if_quiet JOB...: names what is running, if nothing was printed for a while.
say_if_quiet() {
    local names
    [ $((SECONDS - ${printed:-0})) -ge "${MATRIARCH_TEST_QUIET_SECONDS:-45}" ] || return 0
    printf -v names '%s, ' "$@"
    say "still running: ${names%, }"
}

# Tests send SIGHUP to daemons. Under nohup, a JVM would inherit that the signal is ignored, and could not handle it.
with_sighup=(env --default-signal=HUP)
"${with_sighup[@]}" true 2>/dev/null || with_sighup=(env) # coreutils before 8.31

maven() { "${with_sighup[@]}" mvn -B -Dstyle.color=never "$@" </dev/null; }

# start_job LOG COMMAND...: runs the command in its own process group, so that it can be stopped with all of its children.
# Sets $job to its process ID.
start_job() {
    : >"$1"
    set -m
    "${@:2}" >>"$1" 2>&1 </dev/null &
    job=$!
    set +m
}

# Gives the processes of these jobs 30 seconds to stop their servers, then kills them.
stop_jobs() {
    local group deadline=$((SECONDS + 30))
    for group in "$@"; do
        kill -- "-$group" 2>/dev/null || continue # it has just ended
        while kill -0 -- "-$group" 2>/dev/null && [ "$SECONDS" -lt "$deadline" ]; do
            sleep 0.2
        done
        kill -KILL -- "-$group" 2>/dev/null || true # all have ended
    done
}

# run_job NAME MINUTES COMMAND...: runs the command with its output in $log, and records a problem unless it ran to its end.
# A limit of 0 minutes means no limit.
run_job() {
    start_job "$log" "${@:3}"
    if ! timeout --foreground "$2m" tail -n +1 -f -s 0.2 --pid="$job" "$log" | show_progress; then
        problems+=("$1 exceeded its limit of $2 minutes and was stopped")
        stop_jobs "$job"
    elif ! wait "$job" || grep -qE 'forked VM terminated|Crashed tests:|There was a timeout in the fork' "$log"; then
        problems+=("$1 did not complete")
        show_maven_errors "$log"
    fi
}

# Reads Maven's output. Prints a line when a test class fails or takes at least 10 seconds, and otherwise once a minute.
show_progress() {
    local line names
    local ended='Failures: ([0-9]+), Errors: ([0-9]+), .*Time elapsed: ([0-9,]+)[.0-9]* s.* -- in .*\.([^ .]+)'
    local -A running=()
    # An exit code above 128 means that no line came in time.
    while IFS= read -r -t 15 line || [ $? -gt 128 ]; do
        if [[ $line =~ \]\ Running\ .*\.([^ .]+)$ ]]; then
            running[${BASH_REMATCH[1]}]=1
        elif [[ $line =~ $ended ]]; then
            unset 'running[${BASH_REMATCH[4]}]'
            if [ $((BASH_REMATCH[1] + BASH_REMATCH[2])) -gt 0 ]; then
                say "${BASH_REMATCH[4]} FAILED, ${BASH_REMATCH[3]} s"
            elif [ "${BASH_REMATCH[3]//,/}" -ge 10 ]; then
                say "${BASH_REMATCH[4]}, ${BASH_REMATCH[3]} s"
            fi
        fi
        names=("${!running[@]}")
        say_if_quiet "${names[@]:-the build}"
    done
}
