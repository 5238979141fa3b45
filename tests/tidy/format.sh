#!/bin/bash
# Checks that `make format` would change no file. With `fix`, it formats the files.
# Releases of clang-format disagree with each other, so the check needs the one that formatted the sources.
#   format.sh [fix]
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/lib.sh
. tests/lib.sh
formatter=clang-format-22

# The files of exempt.txt are kept as they are.
mapfile -t files < <(git ls-files -co --exclude-standard '*.c' '*.h' |
    grep -vxFf tests/tidy/exempt.txt | xargs ls 2>/dev/null)
if [ "${1:-}" = fix ]; then
    exec "$formatter" -i "${files[@]}"
elif command -v "$formatter" >/dev/null; then
    report=$("$formatter" --dry-run -Werror "${files[@]}" 2>&1)
    status=$?
    places=$(awk -F: '/^[^ ]+:[0-9]+:[0-9]+: / && !seen[$1]++ { print $1 ":" $2 }' <<<"$report")
    if [ $status -eq 0 ]; then good; elif [ -z "$places" ]; then bad "clang-format failed: $report"; fi
    for place in $places; do
        bad "$place is not formatted. Run \`make format\`"
    done
else
    skip formatting "$formatter is not installed"
fi
finish
