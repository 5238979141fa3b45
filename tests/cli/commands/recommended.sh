#!/bin/bash
# The summaries of the recommended examples and the templates, without their numbers, which depend on the host's libraries.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/outcome.sh
. "$root/tests/outcome.sh"

while read -r example; do
    name=$(basename "$example" .yaml)
    case $name in
    how-many-*) seeds=1 ;;
    sync-off | async-loses-writes) seeds=1..10 ;;
    redis-*) seeds=1..4 ;;
    *) seeds=1..2 ;;
    esac
    if grep -Eq 'model: process|tier: server' "$example" &&
        { ! has_programs || squall check "$example" --allow-processes 2>&1 | grep -q warning; }; then
        skip "$name" 'its server is not installed'
        continue
    fi
    squall run "$example" --seeds $seeds --recheck 0% --allow-processes --format json="$json" >"$log" 2>&1 </dev/null
    if reason=$(skip_reason "$json"); then
        skip "$name" "$reason"
    else
        json "$json" '.outcomes[0].status == 0'
        snapshot "$name" answer_and_table
    fi
done < <(grep -rl '^labels:.*recommended' "$root/scenarios" | sort)

for template in $(squall new | awk '$1 == "squall" {print $3}'); do
    # `make deps-extra` does not install these servers.
    [[ $template =~ ^(galera|mongodb|mysql|rabbitmq)$ ]] && continue
    squall new "$template" >/dev/null
    if squall check "$template.yaml" --allow-processes 2>&1 | grep -Eq 'warning|WITH_'; then
        skip "$template" 'its server is not installed'
        continue
    fi
    squall run "$template.yaml" --seeds 1..2 --recheck 0% --allow-processes >"$log" 2>&1
    snapshot "new-$template" answer_and_table
done

finish
