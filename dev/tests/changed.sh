# Functions of ./test that select the long suites for a change. Lists of files are passed with one name on each line.
# shellcheck shell=bash disable=SC2154 # the variables are shared with ./test

path_groups=dev/tests/long-paths.ini

# Like grep, but finding nothing is not an error.
matching() { grep "$@" || [ $? -eq 1 ]; }

# Print the words after "covers =", of one suite or of all suites.
covers() { suite_value "$1" covers | tr ' ' '\n'; }
all_covers() { sed -n 's/^covers = //p' "$suites" | tr ' ' '\n'; }

# Reads names of groups and paths. Prints the paths, and those of the groups.
expand_groups() {
    awk 'NR == FNR { if (/^\[/) group = substr($1, 2, length($1) - 2); else if (!/^#/) paths[group] = paths[group] " " $0; next }
        NF { count = split($1 in paths ? paths[$1] : $1, words); for (i = 1; i <= count; i++) print words[i] }' "$path_groups" -
}

# Reads paths. Prints regular expressions for the files whose names begin with them.
path_patterns() { sed 's/\./\\./g; s/\*/.*/g; s|/\\\.$|/[^/]*$|; s/^/^/'; }

# Reads files. Prints the product's files that no suite covers.
unclaimed_files() {
    matching -E '(^|/)(src/main/|pom\.xml$)|^(container|examples)/' | matching -v '^benchmarks/' |
        matching -v -f <(all_covers | expand_groups | path_patterns)
}

# Reads all files of the source tree. Prints the paths that match none of them, and the groups that no suite covers.
stale_paths() {
    local files path
    files=$(cat)
    while read -r path; do
        grep -q -e "$(path_patterns <<<"$path")" <<<"$files" || echo "$path"
    done < <(all_covers | expand_groups | sort -u)
    sed -n 's/^\[\(.*\)\]$/\1/p' "$path_groups" | matching -vxF -f <(all_covers)
}

# changed_files COMMIT: a renamed file is listed with both names.
changed_files() {
    git -c core.quotePath=false diff --name-only --relative --no-renames "$1" --
    git -c core.quotePath=false ls-files --others --exclude-standard
}

# tests_with OPTION...: prints the test sources that contain the patterns from the standard input.
tests_with() {
    local patterns
    patterns=$(cat)
    [ -z "$patterns" ] || git grep --untracked -l "$@" -e "$patterns" -- '*/src/test/java/*.java' || [ $? -eq 1 ]
}

# Reads test sources. Prints those that use them: by the class name in the same package, or by the full name elsewhere.
users_of() {
    local files directory
    files=$(cat)
    while read -r directory; do
        matching -x "$directory/[^/]*" <<<"$files" | sed 's|.*/||; s/\.java$//' |
            grep -slwF -e "$(cat)" -- "$directory"/*.java || true # the directory may have been deleted
    done < <(xargs -d '\n' dirname <<<"$files" | sort -u)
    sed 's|.*/src/test/java/||; s/\.java$//; s|/|.|g' <<<"$files" | tests_with -wF
}

# Reads changed files. Prints the test sources that have changed or name a changed file of the manual, and all that use those.
affected_tests() {
    local files found new
    files=$(cat)
    new=$(
        matching '/src/test/java/.*\.java$' <<<"$files"
        sed -n 's|^docs/\(.*/\)\{0,1\}\(.*\)|"\2"\n/\2"|p' <<<"$files" | tests_with -F
    )
    found=$new
    while [ -n "$new" ]; do
        new=$(users_of <<<"$new" | sort -u | matching -vxF -e "$found")
        found+=${new:+$'\n'$new}
    done
    echo "$found"
}

# has_only_long_tests SOURCE: whether the class, or each of its tests, has the tag "long".
has_only_long_tests() {
    awk '/^@Tag\("long"\)/ { all = 1 } /@Tag\("long"\)/ { tagged++ } /@[A-Za-z]*Test(Factory)?([(]|$)/ { tests++ }
        END { exit !(all || (tagged && tagged >= tests)) }' "$1"
}

# runs_any NAME SOURCES: whether the suite runs one of these test sources.
runs_any() {
    local tests file tag
    tests=$(suite_value "$1" tests)
    tag=$(suite_value "$1" options | sed -n 's/.*-Dtests\.groups=\([^ ]*\).*/\1/p')
    while read -r file; do
        [[ $tests = *'*'* ]] || return 0
        # A suite with a pattern runs no long test, and may be limited to one tag.
        if [ -f "$file" ] && ! has_only_long_tests "$file" && grep -qF -e "${tag:+\"$tag\"}" "$file"; then
            return 0
        fi
    done < <(matching -f <(sed 's/#.*//; s|\.\*\*\.|/|; s|\.|/|g; s/\*/.*/g; s|.*|/&\\.java$|' <<<"$tests") <<<"$2")
    return 1
}

# changed_suites COMMIT: prints the suites that cover the changes since the commit.
changed_suites() {
    local files tests unclaimed name
    files=$(changed_files "$1")
    tests=$(affected_tests <<<"$files")
    unclaimed=$(unclaimed_files <<<"$files")
    if [ -n "$unclaimed" ]; then
        echo "WARNING: no long suite covers these files, so only the fallback suite is selected for them. Add them to $path_groups:" >&2
        echo "  ${unclaimed//$'\n'/$'\n'  }" >&2
    fi
    for name in $(suite_names); do
        if grep -q -f <(covers "$name" | expand_groups | path_patterns) <<<"$files" || runs_any "$name" "$tests" ||
            [[ -n $unclaimed && $(suite_value "$name" fallback) = yes ]]; then
            echo "$name"
        fi
    done
}

# run_changed COMMIT [--list]
run_changed() {
    local base selected name names minutes=0
    [[ ${1-} != -* && ($# -eq 1 || ($# -eq 2 && $2 = --list)) ]] || usage
    if ! base=$(git rev-parse --quiet --verify "$1^{commit}"); then
        echo "could not find commit \"$1\"; use a commit, a branch or a tag of this repository, such as HEAD or main" >&2
        exit 2
    fi
    # A failure of Git must not look like an empty selection.
    selected=$(shopt -s inherit_errexit && changed_suites "$base")
    if [ -z "$selected" ]; then
        echo "no long suite covers the changes since $1"
        [ $# -eq 2 ] || echo "0 passed, 0 failed, 0 skipped"
        exit 0
    fi
    mapfile -t names <<<"$selected"
    for name in "${names[@]}"; do
        minutes=$((minutes + $(suite_value "$name" minutes)))
    done
    list_suites "${names[@]}"
    echo "total: ${#names[@]} of $(suite_names | wc -l) suites, about $minutes min"
    [ $# -eq 1 ] || exit 0
    run_suites "$no_limit" "${names[@]}"
}
