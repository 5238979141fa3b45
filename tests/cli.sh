#!/bin/sh
# Runs the command-line tests in tests/cli/: all topics, or those named. Each case checks the exit status and the output of
# a command. JOBS sets how many topics run in parallel (default 1). The last line is `N passed, N failed`, followed by
# `, N skipped` if cases were skipped.
#   cli.sh SQUALL MINE_SO [TOPIC...]
set -u
topics=$(dirname "$0")/cli
squall=$1
mine=$2
shift 2
if [ $# -eq 0 ]; then
    for script in "$topics"/*.sh; do
        [ "$script" = "$topics/lib.sh" ] || set -- "$@" "$(basename "$script" .sh)"
    done
fi
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
# shellcheck disable=SC2016
printf '%s\n' "$@" | xargs -P "${JOBS:-1}" -I '{}' sh -c 'bash "$1/$2.sh" "$3" "$4" >"$5/$2" 2>&1' cli "$topics" '{}' "$squall" "$mine" "$out"
passed=0
failed=0
skipped=0
for topic in "$@"; do
    last=$(tail -n 1 "$out/$topic")
    if echo "$last" | grep -Eq '^[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$' && [ "$last" != '0 passed, 0 failed' ]; then
        sed '$d' "$out/$topic"
        passed=$((passed + $(echo "$last" | cut -d' ' -f1)))
        failed=$((failed + $(echo "$last" | cut -d' ' -f3)))
        skipped=$((skipped + $(echo "$last 0 0" | cut -d' ' -f5)))
        echo "$topic: $last"
    else
        cat "$out/$topic"
        echo "FAIL $topic: the script ended without a result"
        failed=$((failed + 1))
    fi
done
echo "$passed passed, $failed failed$([ "$skipped" -eq 0 ] || echo ", $skipped skipped")"
[ "$failed" -eq 0 ] && [ $((passed + skipped)) -gt 0 ]
