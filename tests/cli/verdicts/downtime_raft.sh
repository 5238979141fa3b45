#!/bin/bash
# The template `zones` with real code.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/downtime.sh
. "$root/tests/cli/shared/downtime.sh"

squall new zones >/dev/null
narrow()
{
    ! grep -v 'squall \|results.sqlite' "$1" | grep -E '^.{101}'
}

# Real code. Selectors see the same zones as the estimate: zone b has n2 and n5.
set -- zones.yaml --set availability.estimator=decompose --set 'load={steady: {rate: 10/s}}'
expect 0 'kill [a-z]+ n2,n5 ' -- squall replay "$@" --set system.nodes=5 --trace text --until 2s \
    --set 'faults=[{name: outage, kind: NodeChaos, action: kill, mode: all, selector: {zone: b}, at: 1s, duration: 1s}]'
expect 0 'preVote: true' 'events/year' -- squall run "$@" --out real --format json=real.json
holds 'no figure is negative' test "$(grep -c ' -[0-9]' "$log")" = 0
json real.json 'any(outcome.downtime[].causes[]; .cause == "rejoin")' 'outcome.cells[].availability.bound == false'
env -u COLUMNS squall run "$@" --out real >real.log
holds 'the summary fits 100 columns' narrow real.log
holds 'real code adds to the ideal quorum, and its cells have that availability' python3 known.py real.json '
    all(total(r) < value(r) < total(r) + 180 and near(causes(r)["node-failures"], seconds(r["replicas"], 0), 0.01) and
        near(outcome["cells"][r["cell"]]["availability"]["value"], 1 - value(r) / 31557600) for r in rows)'
expect 0 -- squall report real
expect 0 '99\.99[89]' 'preVote' -- cat real/report/index.html

finish
