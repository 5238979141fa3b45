#!/bin/bash
# Runs make, and prints one line of progress instead of a line for each compiled file. All other output passes through.
#   progress.sh MAKE ARGUMENT...
set -euo pipefail
total=$("$@" --dry-run | grep -cE 'echo "  (CC|LD) ' || true)
count=0 is_open=''
"$@" | {
    while IFS= read -r line; do
        if [[ $line != '  CC '* && $line != '  LD '* ]]; then
            printf '%s%s\n' "${is_open:+$'\n'}" "$line"
            is_open=''
        elif [ -t 1 ]; then
            printf '\rBuilding squall: %d of %d steps' $((++count)) $((count > total ? count : total))
            is_open=yes
        elif [ $((++count)) -eq 1 ]; then
            echo "Building squall in $total steps"
        fi
    done
    [ -z "$is_open" ] || echo
}
