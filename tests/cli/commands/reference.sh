#!/bin/bash
# The generated pages of docs/reference/ are complete and up to date.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

for page in $(squall list pages | cut -d ' ' -f 1); do
    expect 0 '^# ' '`make docs`' -- env -C "$root" squall explain --page "$page"
    cp "$log" "$page.md"
    holds "the code blocks of $page.md are closed" [ $(($(grep -c '^```' "$page.md") % 2)) = 0 ]
    case $page in
    models | checks)
        if ! has_programs || ! squall list models | grep -q '^raft-dqlite '; then
            skip "$page.md" 'the build omits models'
            continue
        fi
        ;;
    esac
    # These pages are snapshots, which `make snapshots` regenerates with `make docs`.
    [ -n "${SQUALL_UPDATE_SNAPSHOTS:-}" ] ||
        holds "docs/reference/$page.md is out of date: run make docs" diff "$root/docs/reference/$page.md" "$page.md"
done
expect 2 @unknown-value "'nothing'" -- squall explain --page nothing
squall explain --markdown >markdown.md
holds '--markdown prints the page on the scenario format' cmp markdown.md scenario.md

# Every option of every --help is on the page of commands, under its command.
for command in $(squall list commands | cut -d ' ' -f 1); do
    sed -n "/^## $command\$/,/^## /p" commands.md >section
    grep -Eo '^\| `(-., )?--[a-z-]+' section | grep -Eo -e '--.*' >listed
    missing=$(squall "$command" --help | grep -Eo '^  (-., |    )--[a-z-]+' | grep -Eo -e '--.*' |
        grep -vxF -e --help -e --usage -e --version -f listed)
    holds "commands.md has the usage of $command" grep -q "^squall $command " section
    holds "commands.md lacks $missing of $command" [ -z "$missing" ]
done
for model in $(squall list models | grep -o '^[a-z][a-z-]*'); do
    holds "models.md has $model" grep -qx "## $model" models.md
done
for kind in checks probes metrics gauges counters; do
    sed -n 's/^| `\([^`]*\)`.*/\1/p' checks.md >listed
    missing=$(squall list "$kind" | grep -o '^[^ ]\+' | grep -vxFf listed)
    holds "checks.md lacks $missing" [ -z "$missing" ]
done
expect 1 -- grep '^| `[^`]*` |  |' checks.md # every name has a description
holds 'scenarios.md has every example' [ "$(sed -n 's/^| `\([^`]*\)`.*/\1/p' scenarios.md | sort -u | wc -l)" = \
    "$(find "$root/scenarios" -name '*.yaml' -type f | wc -l)" ]

finish
