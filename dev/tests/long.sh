# Functions of ./test that run the suites of dev/tests/long-suites.ini.
# shellcheck shell=bash disable=SC2154 # the variables are shared with ./test

suites=dev/tests/long-suites.ini

# The variable exists for the tests of this script.
suite_seconds=${MATRIARCH_TEST_SUITE_SECONDS:-1800}

suite_names() { sed -n 's/^\[\(.*\)\]$/\1/p' "$suites"; }

# suite_value NAME KEY: prints every value of the key, one per line.
suite_value() { sed -n "/^\[$1\]\$/,/^\[/s/^$2 = //p" "$suites"; }

list_suites() {
    local name
    for name in $(suite_names); do
        printf '%-26s about %2d min  %s\n' "$name" "$(suite_value "$name" minutes)" "$(suite_value "$name" about)"
    done
}

check_suite_names() {
    local name
    for name in "$@"; do
        if ! grep -qxF -e "[$name]" "$suites"; then
            echo "unknown suite \"$name\"; \"./test long --list\" lists the suites" >&2
            exit 2
        fi
    done
}

# Builds what the suite $1 needs and runs its tests.
run_suite_tests() {
    local module tests options example goal=test
    module=$(suite_value "$1" module)
    tests=$(suite_value "$1" tests | paste -s -d ,)
    example=$(suite_value "$1" example)
    read -r -a options <<<"$(suite_value "$1" options)"
    options+=(-Dtests.method.timeout=30m "-Dsimulation.first=$(date +%s)00000")
    case $tests in
        *'*'*) options+=(-Dtests.excluded=long) ;;
        *) options+=(-Dtests.excluded= -Dtests.forks=1) ;;
    esac
    if [[ $module = *integration-tests* ]]; then
        # The clusters run from the package, on its own Java runtime.
        goal=verify
        rm -rf target/packages
        dev/package target/packages
        tar -xzf target/packages/*.tar.gz --strip-components=1 -C "$home"
        options+=("-Dmatriarch.packages=$top/target/packages")
    fi
    maven -Pprogress -pl "$module" -am "$goal" "-Dtest=$tests" -Dsurefire.failIfNoSpecifiedTests=false \
        "${options[@]}" "${places[@]}" "${common[@]}"
    [ -z "$example" ] || dev/example "${common[@]}" "-Dconformance.histories=$example" -Dtests.method.timeout=30m
}

run_suite() {
    local major etcd deadline
    if [ "$(suite_value "$1" clients)" = yes ]; then
        provide_servers servers clients
    else
        conditions+=(no-clients)
        provide_servers servers
    fi
    major=$(suite_value "$1" postgresql)
    if [ -n "$major" ]; then
        if ! MATRIARCH_TEST_PGBIN=$(dev/postgresql "$major"); then
            problems+=("PostgreSQL $major is not available")
            return 0
        fi
        export MATRIARCH_TEST_PGBIN
        "$MATRIARCH_TEST_PGBIN/postgres" --version
    fi
    if [ "$(suite_value "$1" etcd)" = current ]; then
        if ! etcd=$(dev/etcd); then
            problems+=("the current etcd is not available")
            return 0
        fi
        PATH=$etcd:$PATH
        etcd --version
    fi

    # The limit covers the build and the tests, but not the installation of servers.
    deadline=$((SECONDS + suite_seconds))
    start_job "$log" run_suite_tests "$1"
    while kill -0 "$job" 2>/dev/null && [ "$SECONDS" -lt "$deadline" ]; do
        sleep 1
    done
    if kill -0 "$job" 2>/dev/null; then
        problems+=("suite $1 exceeded its limit of $((suite_seconds / 60)) minutes and was stopped")
        stop_job "$job"
    else
        await_job "$job" "$log" "suite $1" || true # it is recorded in problems
    fi
}

# Gives the job's processes 30 seconds to stop their servers, then kills them.
stop_job() {
    local deadline=$((SECONDS + 30))
    kill -- "-$1" 2>/dev/null || true # it has just ended
    wait "$1" || true                 # it was terminated
    while kill -0 -- "-$1" 2>/dev/null && [ "$SECONDS" -lt "$deadline" ]; do
        sleep 1
    done
    kill -KILL -- "-$1" 2>/dev/null || true # all have ended
}

# Runs these suites, or all suites, one after the other, and adds up their totals.
run_suites() {
    local name names=("$@") line results=() passed=0 failed=0 skipped=0
    [ $# -gt 0 ] || mapfile -t names < <(suite_names)
    mkdir -p "$logs"
    for name in "${names[@]}"; do
        echo "== suite $name"
        "$top/test" long "$name" | tee "$logs/long-$name.txt" || true # its last line is evaluated
        line=$(tail -n 1 "$logs/long-$name.txt")
        if [[ $line =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed,\ ([0-9]+)\ skipped$ ]]; then
            passed=$((passed + BASH_REMATCH[1])) failed=$((failed + BASH_REMATCH[2])) skipped=$((skipped + BASH_REMATCH[3]))
        else
            line="ended without a result"
            failed=$((failed + 1))
        fi
        results+=("suite $name: $line")
        # The next suite deletes the conformance reports.
        mkdir -p "$logs/conformance"
        find . -path '*/target/conformance/*' -type f -exec cp -t "$logs/conformance" {} +
    done
    printf '%s\n' "${results[@]}"
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ]
}
