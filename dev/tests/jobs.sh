# Functions of ./test that start its background jobs and wait for them.
# shellcheck shell=bash disable=SC2154,SC2034 # the variables are shared with ./test

# What Maven prints when a test JVM ends before its tests do.
crashed='forked VM terminated|Crashed tests:|There was a timeout in the fork'

maven() { mvn -B -Dstyle.color=never "$@" </dev/null; }

# start_job LOG COMMAND...: runs the command in its own process group, so that it can be stopped with all of its children.
# Sets $job to its process ID.
start_job() {
    local output=$1
    shift
    set -m
    "$@" >>"$output" 2>&1 </dev/null &
    job=$!
    set +m
}

# await_job PID LOG NAME: records a problem and returns 1 unless the job ran to its end.
await_job() {
    if wait "$1" && ! grep -qE "$crashed" "$2"; then
        return 0
    fi
    echo "$3 did not complete:" >&2
    grep -q '^\[ERROR\] ' "$2" || tail -n 10 "$2" >&2
    show_maven_errors "$2"
    problems+=("$3")
    return 1
}

start_progress() {
    local file files=("$log" "$logs/simulator.log" "$logs/example.log" "$logs/self-tests.log")
    for file in "${files[@]}" "$logs/format.log" "$logs/lint.log"; do
        : >"$file"
    done
    set -m
    dev/tests/progress $$ "$state/finished" "${files[@]}" </dev/null &
    progress=$!
    set +m
}

stop_progress() {
    touch "$state/finished"
    wait "$progress" || true # it only prints
}

# await_log PID PATTERN: waits for a line in the main log. Returns 1 if the process ends without printing it.
await_log() {
    while ! grep -q "$2" "$log"; do
        kill -0 "$1" 2>/dev/null || { grep -q "$2" "$log"; return; }
        sleep 1
    done
}

# Runs the formatter's check and the linters.
check_sources() {
    start_job "$logs/format.log" maven -q --fail-at-end spotless:check
    if ! wait "$job"; then
        echo 'these files are not formatted; run "mvn spotless:apply":' >&2
        grep -E '^\[ERROR\] +[^ ]+\.java$' "$logs/format.log" | sed 's/^\[ERROR\] *//' >&2 || show_maven_errors "$logs/format.log"
        problems+=("formatting")
    fi
    dev/provision lint || true # dev/lint reports a missing ShellCheck
    start_job "$logs/lint.log" dev/lint
    wait "$job" || problems+=("linters (dev/lint)")
    cat "$logs/lint.log"
}


# Maven makes a module wait for the tests of the modules that it depends on. So the slow tests of the first modules run in a second
# Maven process, on the classes that the main build has compiled. The arguments select them.
run_compiled_tests() {
    # The compile phase is entered but does nothing: only then does Maven find the classes of the other modules.
    maven -am compile surefire:test -Dmaven.main.skip -Dmaven.resources.skip -DtempDir=surefire-background \
        -Dsurefire.failIfNoSpecifiedTests=false "${default_settings[@]}" "${places[@]}" "${common[@]}" "$@"
}

# Runs the simulator as soon as the main build (process $1) has compiled the engine.
run_simulator() {
    await_log "$1" 'module finished: matriarch-engine$' || return 0 # the main build reports its own failure
    # It uses every CPU, beside tests whose leases can expire, so it gets the lowest priority.
    renice -n 19 -p "$BASHPID" >/dev/null
    # It runs long enough to profit from the optimizing compiler.
    run_compiled_tests -pl engine -Dtest=SimulationTest -Dtests.jvm= -Dsimulation.seeds=1000 -Dsimulation.seconds=180
}

# The conformance suite's slow tests of itself need an idle machine. The suite excuses delays while processes wait for a CPU, so
# under load it does not detect a planted delay.
run_self_tests() {
    run_compiled_tests -pl conformance-tests -Dtest=BrokenStoresTest,HistoriesTest,MemoryConformanceTest
}

# Builds and tests the sample plug-in as its author would, as soon as the main build (process $1) has made the distribution.
# This takes about three minutes and mostly waits, so it runs beside the end-to-end tests.
run_example() {
    await_log "$1" 'Building Matriarch end-to-end tests' || return 0 # the main build reports its own failure
    dev/example "${common[@]}" -Dconformance.histories=4 -Dconformance.seed=1 -Dsurefire.timeout=900 -Dtests.method.timeout=5m
}
