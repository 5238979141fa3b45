#!/bin/bash
# Episodes that do not fit the model of an availability estimate: another quorum, and outages that last until a repair.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/interference/wrong-quorum.yaml" web.yaml
run()
{
    squall run web.yaml --jobs 1 --recheck 0% "$@"
}
needs() { echo "availability.services=[{name: web, needed: $1}]"; }
limit='thresholds={"downtime{service:web}": ["value < 1h"]}'
downtime='.downtime[0].seconds_per_year'
supports()
{
    echo "claims(\"interference\") | select(.topic == \"wrong-quorum\") | .status == 3 and (.observed | contains(\"$1\"))"
}

# A load that never succeeds gives no figure, and no finding about recovery.
expect_outcome 3 '.downtime == []' 'any(.claims[]; .name == "untested-load: hasty")' -- run --set "$(needs any)" --out hasty \
    --set 'load={steady: {rate: 10/s}, hasty: {rate: 5/s, client: {timeout: 1us, retry: {maxAttempts: 1}}}}'

# ---------------------------------------------------------------------------------------------- quorums
# The wrong figure of 24 hours must neither be shown nor cross the threshold.
expect_outcome 3 "$(supports 'needed: any')" '.downtime == []' 'claims("threshold").result == "UNKNOWN"' -- \
    run --set "$(needs majority)" --set "$limit" --out wrong
expect 0 -- squall report wrong
holds 'the report has a chart of the withheld estimate' [ -z "$(find wrong/report -name 'fleet*' -o -name 'parts*')" ]
expect 3 -- squall gate wrong
# Both nodes are down for 8766 h / 721^2, which is 60.7 s.
expect_outcome 0 "$downtime.value | between(55; 70)" -- run --set "$(needs any)" --set "$limit"
expect_outcome 3 "$(supports 'needed: any')" -- run --set system.nodes=5 --set availability.mttr=1d
{ cat web.yaml; echo 'sweep: {system.nodes: [1, 2]}'; } >swept.yaml
expect_outcome 3 '[.downtime[].replicas] == [1]' -- squall run swept.yaml
expect 0 -- squall report wrong-quorum
expect_outcome 3 "$(supports 'needed: majority')" '.downtime == []' -- run --set system.model=raft --set system.nodes=3 \
    --set "$(needs any)" --set availability.episodes.settle=10s --set availability.episodes.window=15s --set client=null --set time=null
# A quorum that the scenario does not state is observed, and stored results keep it.
expect_outcome 0 "$downtime.value | between(55; 70)" -- run --set availability.services=null --out observed
expect_outcome 0 "$downtime.value | between(55; 70)" -- squall gate observed
stored observed 'SELECT needed FROM fleet_service' 1
# With one node away, half of the requests need a retry, which is too slow.
expect_outcome 1 "$downtime.value / 3600 | between(24; 24.6)" -- run --set availability.services=null --set client.route=random \
    --set 'availability.up=success_rate >= 99% and p(99) <= 90ms' --set 'system.options={serviceTime: 1ms}'
# No request succeeds.
expect_outcome 3 -- run --set "$(needs any)" --set 'system.options={serviceTime: 2s}'

# A light load may start no request at the end of a window.
expect_outcome 0 -- run --set "$(needs any)" --set 'load={light: {rate: 3/s, arrivals: poisson}}' --out light \
    --set availability.episodes.window=4s --set availability.episodes.count=100

# ---------------------------------------------------------------------------------------------- lasting outages
# Without retries, half of the requests go to the failed node. One of the two is down for 24.3 h per year.
set -- --set "$(needs any)" --set "$limit" --set client.retry.maxAttempts=1 --set client.route=random
expect_outcome 1 "$downtime | (.value / 3600 | between(24; 24.6)) and .high / 3600 < 30" \
    '[claims("check") | select(.status == 1).name] == ["outage-until-repair"]' 'claims("threshold").status == 99' \
    '.downtime[0].causes | max_by(.share) | .cause == "outage-until-repair"' '.cells[0].success.value < 0.999' -- \
    run "$@" --out half --recheck 100%
stored half 'SELECT count(*) > 0 FROM story'
line=$(jq -r '.outcomes[0].failures[0].replay' "$json")
expect 1 '"identical":true' '"reason":"outage-until-repair"' 'episode machine-lost:2-1' episode.lost -- typed "$line" --format json
expect 1 'episode machine-lost:2-1' episode.lost -- squall replay half
# The scenario's own run passes. Its replay names the failed episode, and does not claim that failure.
expect 0 '"identical":true' '"failure_recurred":null' '--episode machine-lost:2-1#' -- \
    squall replay web.yaml "$@" --out half --format json
# A bundle keeps its episode, and another episode is not compared with it.
expect 0 -- squall replay half --pack half.tgz
expect 1 '"identical":true' 'episode machine-lost:2-1' -- squall replay half.tgz --format json
expect 1 '!"identical":true' 'episode machine-lost:2-1#3' -- squall replay half.tgz --episode machine-lost:2-1#3 --format json
expect 0 -- typed "$line" --pack typed.tgz
expect 0 -- typed "${line/replay/shrink}" --max-runs 30 -o typed.yaml
expect 4 @different-digest -- squall shrink half --episode machine-lost:2-1#1 --expect-hash 0123456789abcdef
expect 2 @no-match -- squall shrink half --episode machine-lost:3-2
expect 0 -- squall shrink half --max-runs 30 -o small.yaml
expect_outcome 99 '[claims("fault").name] == ["lost"]' -- squall run small.yaml
expect_outcome 0 -- squall run small.yaml --set faults=null --set regression=null
# One of three nodes is down for 36.4 h per year, or for 4 times as long with a slower repair.
expect_outcome 1 "$downtime.value / 3600 | between(142; 147)" -- run "$@" --set system.nodes=3 --set availability.mttr=4h
expect_outcome 0 -- run "$@" --set 'expect={violated: [outage-until-repair]}'

# A threshold that no failing episode explains names the episode with the largest cost.
expect_outcome 99 'claims("threshold").replay | test("--episode quorum-lost:1-0")' -- \
    run --set "$(needs any)" --set "$limit" --set system.nodes=1 --out single
expect 0 'episode quorum-lost:1-0' episode.lost -- squall replay single
expect 0 -- squall shrink single --max-runs 30 -o single.yaml
expect_outcome 99 -- squall run single.yaml
# The gaps between the requests are no outages of a server that returns at once.
expect_outcome 0 '.tested[] | select(.topic == "episodes").text | [scan("[0-9]+")] == ["8", "0"]' -- \
    run --set system.nodes=1 --set client.route=first --out gaps

# ---------------------------------------------------------------------------------------------- lost data
# A built-in model's data is read back only on request, and the answer names that request.
names_check='.answer.text | contains("no-lost-acked-write")'
set -- --set system.nodes=1 --set system.model=sqlite-single --out data
expect_outcome 0 "$names_check" '.data_loss == []' -- run "$@"
expect_outcome 0 "$names_check | not" '.data_loss[0].chance == 0' -- run "$@" --set 'checks=[{always: {invariant: no-lost-acked-write}}]'

# ---------------------------------------------------------------------------------------------- no failover
plugin -o primary.so "$root/tests/plugins/fixed_primary.c"
scenario primary.yaml <<'END'
time: {warmup: 100ms, limit: 2s}
system: {model: ./primary.so, nodes: 5}
load: {reads: {rate: 10/s, workload: {readProportion: 100%}}}
client: {timeout: 100ms, deadline: 300ms}
availability: {mttf: 30d, mttr: 4h}
thresholds: {"downtime{service:majority}": ["value < 1h"]}
seeds: 1
END
primary() { squall run primary.yaml --jobs 1 --recheck 0% "$@"; }
# A plugin with a load runs by default. The primary is down for 48.43 h, in part while a second node fails or returns.
expect_outcome 1 "$downtime | .low / 3600 < 48.43 and (.high / 3600 | between(48.43; 60))" \
    '.findings[0] | (.replay | split(" ")[-1]) == (.message | split(" ")[-1])' -- primary
# A calculation passes its gate only if the scenario has chosen it, and its answer states the assumption.
expect_outcome 3 'claim("ignored-key: load").status == 3' -- primary --set 'availability.services=[{name: majority, failover: 1s}]'
for model in ./primary.so server; do
    expect_outcome 0 '.answer.text | contains("majority")' -- primary --set availability.estimator=exact --set system.model=$model
done

finish
