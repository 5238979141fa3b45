# shellcheck shell=bash
# Reports the cases of a shell test to the runner. A script sources this file, reports each case, and calls `finish` last.
# Each case is one line in the file $SQUALL_TEST_CASES: the result, FILE:LINE and a text, separated by tabs.
# Without the runner, `finish` prints the counts. tests/report.py is the same for Python.
case_file=${SQUALL_TEST_CASES:-}
case_last_line=${SQUALL_TEST_LAST_LINE:-}
# A test that this script starts must not report to the same file.
unset SQUALL_TEST_CASES SQUALL_TEST_LAST_LINE
case_script=$(realpath --relative-base="$(dirname "${BASH_SOURCE[0]}")/.." "$0")
declare -A case_counts=([pass]=0 [fail]=0 [skip]=0)

# report_case RESULT TEXT: the place of a case is the script's own line, even if a function reports it.
report_case()
{
    local line=${BASH_LINENO[-2]}
    if [ -n "$case_last_line" ] && [ "$line" -gt "$case_last_line" ]; then
        report_end
        exit
    fi
    case_counts[$1]=$((case_counts[$1] + 1))
    [ -z "$case_file" ] || printf '%s\t%s\t%s\n' "$1" "$case_script:$line" "${2//[$'\t\n']/ }" >>"$case_file"
}

good()
{
    report_case pass ''
}

# report_failure TEXT: also prints the script's functions that led here, and the end of the file $log.
report_failure()
{
    local frame
    report_case fail "$*"
    echo "$case_script:${BASH_LINENO[-2]}: FAIL $*"
    for ((frame = ${#BASH_SOURCE[@]} - 2; frame > 0; frame--)); do
        [ "${BASH_SOURCE[frame]}" != "$0" ] || echo "     in ${FUNCNAME[frame]}, $case_script:${BASH_LINENO[frame - 1]}"
    done
    [ ! -f "${log:-}" ] || tail -n 30 "$log" | sed 's/^/     /'
}

# bad TEXT
bad()
{
    report_failure "$@"
}

# skip TEXT REASON: CI accepts only the reasons in tests/runner/skips.py.
skip()
{
    report_case skip "$1: $2"
    echo "$1: skipped: $2"
}

# holds TEXT COMMAND...: the command succeeds. Its output is in the file $log.
holds()
{
    local text=$1
    shift
    if "$@" >"$log" 2>&1; then good; else bad "$text"; fi
}

# The status is 0 if there was a case and none failed.
report_end()
{
    local skips=${case_counts[skip]}
    if [ -n "$case_file" ]; then
        printf 'end\t%s\t\n' "$case_script" >>"$case_file"
    else
        echo "${case_counts[pass]} passed, ${case_counts[fail]} failed$([ "$skips" -eq 0 ] || echo ", $skips skipped")"
    fi
    [ "${case_counts[fail]}" -eq 0 ] && [ $((case_counts[pass] + skips)) -gt 0 ]
}

# finish: the runner fails a script that ends without this call.
finish()
{
    report_end
}
