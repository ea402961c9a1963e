# Functions of ./test that read Maven's logs and the test reports. The working directory is the root of the source tree.
# shellcheck shell=bash

# Prints the errors in the Maven log $1, without Maven's standard advice.
show_maven_errors() {
    grep -E '^\[ERROR\] |^\[WARNING\] .*\.java:' "$1" |
        grep -vE '\[Help|re-run Maven|Re-run Maven|full stack trace|mvn <args>|possible solutions|^\[ERROR\] *$|After correcting' |
        head -n 40 >&2 || tail -n 10 "$1" >&2
}

# Prints the paths of the reports below the directory $1, from Surefire and from the queues, separated by NUL.
report_files() {
    [ ! -d "$1" ] ||
        find "$1" -name 'TEST-*.xml' \( -path '*/surefire-reports/*' -o -path '*/target/test-logs/*' \) -print0
}

# Prints each failed test with the first lines of its error.
show_failures() {
    # shellcheck disable=SC2016 # this is an awk program
    report_files . | xargs -0 -r awk '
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

# Prints the totals of the reports below the directory $1 as "PASSED FAILED SKIPPED".
totals() {
    report_files "$1" | xargs -0 -r cat | awk '
        function number(line, name) {
            return match(line, " " name "=\"[0-9]+\"") ? substr(line, RSTART + length(name) + 3, RLENGTH - length(name) - 4) + 0 : 0
        }
        /^<testsuite / {
            tests += number($0, "tests"); skipped += number($0, "skipped")
            failed += number($0, "failures") + number($0, "errors")
        }
        END { printf "%d %d %d\n", tests - failed - skipped, failed, skipped }'
}

# Only Surefire's reports have the time of a class.
show_slowest() {
    echo "slowest test classes:"
    report_files . | xargs -0 -r cat | awk '
        function attribute(name) {
            return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
        }
        /^<testsuite / { printf "%7.1f s  %s\n", attribute("time"), attribute("name") }' | sort -rn | awk 'NR <= 10'
}
