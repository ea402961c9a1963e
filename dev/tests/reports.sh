# Functions of ./test that read Maven's logs and the test reports. The working directory is the root of the source tree.
# shellcheck shell=bash

# Prints the errors in the Maven log $1, without Maven's standard advice.
show_maven_errors() {
    grep -E '^\[ERROR\] |^\[WARNING\] .*\.java:' "$1" |
        grep -vE '\[Help|re-run Maven|Re-run Maven|full stack trace|mvn <args>|possible solutions|^\[ERROR\] *$|After correcting' |
        head -n 40 >&2 || true # nothing to show
    echo "Full log: $1" >&2
}

# Prints each failed test with the first lines of its error.
show_failures() {
    # shellcheck disable=SC2016 # this is an awk program
    find . -path '*/target/surefire-reports/TEST-*.xml' -print0 | xargs -0 -r awk '
        function attribute(line, name,    text) {
            if (!match(line, " " name "=\"[^\"]*\"")) return ""
            text = substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
            gsub(/&quot;/, "\"", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text)
            gsub(/&apos;/, "\047", text); gsub(/&#10;/, " ", text); gsub(/&amp;/, "\\&", text)
            return text
        }
        /<testcase / { test = attribute($0, "classname") "." attribute($0, "name") }
        /<(failure|error)( |>)/ {
            print "FAILED " test
            message = attribute($0, "message")
            if (message != "") print "    " substr(message, 1, 400)
            left = 8
            sub(/.*<!\[CDATA\[/, "")
            if ($0 != message && $0 !~ /<(failure|error)/) print "    " substr($0, 1, 200)
            next
        }
        left > 0 {
            if ($0 ~ /<\/(failure|error)>|\]\]>/) { left = 0; next }
            print "    " substr($0, 1, 200)
            left--
        }'
}

# Prints the totals of all reports as "PASSED FAILED SKIPPED".
totals() {
    find . -path '*/target/surefire-reports/TEST-*.xml' -print0 | xargs -0 -r cat | awk '
        function number(line, name) {
            return match(line, " " name "=\"[0-9]+\"") ? substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4) + 0 : 0
        }
        /^<testsuite / {
            tests += number($0, "tests"); skipped += number($0, "skipped")
            failed += number($0, "failures") + number($0, "errors")
        }
        END { printf "%d %d %d\n", tests - failed - skipped, failed, skipped }'
}

show_slowest() {
    echo "slowest test classes:"
    find . -path '*/target/surefire-reports/TEST-*.xml' -print0 | xargs -0 -r cat | awk '
        function attribute(name) {
            return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
        }
        /^<testsuite / { printf "%7.1f s  %s\n", attribute("time"), attribute("name") }' | sort -rn | awk 'NR <= 10'
}

# Prints how many seeds the simulator ran.
show_simulation() {
    grep -hs '^seeds ' engine/target/surefire-reports/*.SimulationTest-output.txt | sed 's/^/simulator: /' || true # it was not run
}

# Prints a table of the conformance results: one row for each DCS backend, one column for each group of rules. The directory $1
# holds the reports of earlier runs.
show_matrix() {
    local reports
    mapfile -t reports < <(find . \( -path '*/target/conformance/*.md' -o -path "./$1/*.md" \) | sort -t / -k 5)
    [ ${#reports[@]} -gt 0 ] || return 0
    awk -v earlier="/${1##*/}/" '
        FNR == 1 { store = $NF (index(FILENAME, earlier) ? " *" : ""); order[++stores] = store }
        /^\| [A-Z]+[0-9]+ \| (passed|passed in part|failed|not kept|not run) / {
            group = $2
            sub(/[0-9]+$/, "", group)
            if (!(group in known)) { known[group] = 1; groups[++count] = group }
            split($0, cell, / *\| */)
            tally[store, group, cell[3]]++
        }
        END {
            printf "%-22s", "rules passed"
            for (g = 1; g <= count; g++) printf " %7s", groups[g]
            print ""
            for (i = 1; i <= stores; i++) {
                printf "%-22s", order[i]
                for (g = 1; g <= count; g++) {
                    text = tally[order[i], groups[g], "passed"] + 0
                    partly = tally[order[i], groups[g], "passed in part"]
                    if (partly) text = text "+" partly "/"
                    left = tally[order[i], groups[g], "not run"]
                    if (left) text = text "+" left "-"
                    weak = tally[order[i], groups[g], "not kept"]
                    if (weak) text = text "+" weak "~"
                    if (tally[order[i], groups[g], "failed"]) text = text "!"
                    printf " %7s", text
                }
                print ""
            }
            print "+N/ passed in part, +N- not run, +N~ not kept (as the backend declares), ! failed, * result of an earlier run"
        }' "${reports[@]}"
    awk '
        FNR == 1 { store = $NF }
        /^\| [A-Z]+[0-9]+ \| (passed in part|not run|not kept) / {
            split($0, cell, / *\| */)
            reason = cell[5] == "" ? "no reason given" : cell[5]
            if (cell[3] == "passed in part") reason = "in part, " reason
            if (cell[3] == "not kept") reason = "not kept: " reason
            rules[store ": " reason] = rules[store ": " reason] " " cell[2]
        }
        END { for (why in rules) print "  " why " (" substr(rules[why], 2) ")" }' "${reports[@]}" | sort
}
