#!/bin/bash
# Every template of `squall new` is valid, and comes with its scripts.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

newest=$(squall explain squall | sed -n 's/^ *range: [0-9]* [a-z]* //p')
for template in $(squall new | awk '$1 == "squall" {print $3}'); do
    squall new "$template" "listed-$template.yaml" >/dev/null
    holds "$template has the newest format version" grep -qx "squall: $newest" "listed-$template.yaml"
    expect 0 ': valid' '!warning' -- squall check "listed-$template.yaml" --allow-processes
    for source in "$root"/scenarios/servers/*; do
        script=$(basename "$source")
        if grep -qF "./$script" "listed-$template.yaml"; then
            holds "$template comes with $script" cmp "$script" "$source"
        fi
    done
done

# The files of a family extend the new file, whatever its name is.
mkdir family
expect 0 -- squall new replicated-store 'family/my #1.yml'
for member in find-bugs spike availability gate; do
    expect 0 ': valid' '!warning' -- squall check "family/my #1-$member.yaml" --allow-processes
done

finish
