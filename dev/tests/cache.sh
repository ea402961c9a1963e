# Functions of ./test that use dev/green to leave out tests that have already passed with the same inputs.
# shellcheck shell=bash disable=SC2154,SC2034 # the variables are shared with ./test

# Has a directory for each unit that this run leaves out, with the conformance reports of the earlier run.
known=$logs/known

# The keys of the units that this run tests.
declare -A keys=()

# Maven arguments that leave out the known units.
left_out=()

# Fails if the unit's inputs have uncommitted changes.
key_of() { dev/green key "$1" "verify ${default_settings[*]}" 2>/dev/null; }

find_known() {
    local unit key record stores
    for unit in $(dev/green units); do
        key=$(key_of "$unit") || continue
        if [ "$again" = no ] && record=$(dev/green find "$unit" "$key") && dev/green reports "$record" "$known/$unit"; then
            sed -n 's/^at //p; s/^commit //p; s/^tests //p' "$record" >"$known/$unit/run"
            dev/green tests "$unit" >>"$known/tests"
        else
            keys[$unit]=$key
            # Forget the result before the run, so that a crash or an interrupt cannot leave it behind.
            dev/green forget "$unit" "$key" || problems+=("could not remove the earlier result of $unit")
        fi
    done
    if [ -s "$known/tests" ]; then
        # An excludes file replaces Surefire's default, which is to leave out nested classes.
        echo '**/*$*' >>"$known/tests"
        left_out=("-Dsurefire.excludesFile=$known/tests")
        # The cluster tests on these backends have passed, too.
        stores=$(cd "$known" && printf '%s\n' dcs-*/ | sed -n 's/^dcs-\([a-z]*\)\/$/\1/p' | paste -s -d ,)
        left_out+=("-Dstores.known=$stores")
    fi
}

# Records the units that passed, unless their inputs were changed during the run.
keep_green() {
    local unit
    : >"$logs/not-kept.log"
    for unit in "${!keys[@]}"; do
        if [ "$(key_of "$unit")" = "${keys[$unit]}" ]; then
            dev/green keep "$unit" "${keys[$unit]}" 2>>"$logs/not-kept.log" || true # the log has the reason
        fi
    done
}

# A failure in any tier revokes the unit's result, so that the next ./test runs the unit again.
forget_red() {
    local unit key
    for unit in $(dev/green red); do
        if key=$(key_of "$unit"); then
            dev/green forget "$unit" "$key" || problems+=("could not remove the earlier result of $unit")
        fi
    done
}

show_known() {
    local run at revision tests
    for run in "$known"/*/run; do
        [ -e "$run" ] || return 0
        { read -r at && read -r revision && read -r tests; } <"$run"
        run=${run%/run}
        echo "not run again: ${run##*/}, $tests tests: passed with the same inputs at $at, commit $revision (./test --again runs them)"
    done
}
