#!/bin/bash
# The confidence interval of `estimator: decompose`, the nodes that its episodes cover, and the failures of further groups.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

plugin -o failover.so "$root/tests/plugins/failover.c" -lm
cp "$root/tests/plugins/failover.yaml" .
run()
{
    squall run failover.yaml --restart --recheck 0% --jobs 1 "$@"
}
downtime='.downtime[0].seconds_per_year'
limit() { echo "thresholds={'downtime{service:majority}': ['value < $1']}"; }

# Every failover takes 1 s, 4.058 times per year. 40 episodes cannot exclude that some take 17 s.
expect_outcome 0 "$downtime | (.value | between(4.05; 4.07)) and .low > 2 and .low < 4 and .high > 30" \
    '.downtime[0].precision_advice | .episodes_count * .seeds > 1000 and .window_seconds == 3' -- run
snapshot estimate about '^  [A-Z][a-z]| ! |exit 0'
expect_outcome 3 'claims("threshold").result == "UNKNOWN"' -- run --set "$(limit '15s @ 95%')"
expect_outcome 0 "$downtime.high < 15" -- run --set "$(limit '15s @ 95%')" \
    --set availability.episodes.window=2s --set availability.episodes.count=80

# The advised number of episodes reaches the precision.
set -- --set availability.episodes.window=2s --set availability.precision.halfWidth=60%
expect 0 -- run "$@" --format json=advice.json
count=$(jq '.outcomes[0].downtime[0].precision_advice.episodes_count' advice.json)
expect_outcome 0 "$downtime | .high < 1.6 * .value and .low > 0.4 * .value" '.downtime[0].precision_advice == null' -- \
    run "$@" --set "availability.episodes.count=$count"

# Even the fewest episodes stop each node once, so they find the one that matters.
for vital in 1 2 3 4; do
    set -- --set availability.episodes.count=2 --set "system.groups.db.options.vital=$vital"
    expect_outcome 0 "$downtime.value | between(4.05; 4.07)" -- run "$@" --set system.groups.db.options.hasLeader=false
    expect_outcome 0 "$downtime.value | between(3.2; 6.5)" -- run "$@"
done

# No node replaces the leader. If both episodes that lose it with 4 nodes up had taken it away before, the seed would be unknown.
expect 0 -- run --seed 1..100 --set availability.episodes.count=2 --set availability.episodes.window=2s --out fixed-leader
stored fixed-leader "SELECT count(DISTINCT run_id) FROM episode WHERE class = 'leader-lost:4-3' AND struck" 100

# A group without failure rates makes a threshold unknown.
doubts='[claims("interference") | select(.topic != "discarded-episodes") | [.topic, .status]]' # some episodes find no leader
expect_outcome 3 "$doubts"' == [["never-fails", 3]]' -- run --set accept=null --set "$(limit 1h)"
expect_outcome 0 "$doubts"' == [["never-fails", 0]]' -- run --set accept=null
# The front end is down for 4 h of every 90 days and 4 h, which is 16.2 h per year.
set -- --set accept=null --set 'availability.nodeGroups=[{name: front, mttf: 90d, mttr: 4h}]'
expect_outcome 99 "$downtime.value / 3600 | between(16.2; 16.21)" "$doubts == []" \
    '.downtime[0].causes | max_by(.share) | .cause == "node-group-failures" and .group == "front"' -- \
    run "$@" --set "$(limit 1h)" --out front
expect_replay 0 .identical -- squall replay failover.yaml "$@" --set "$(limit 1h)" --out front --episode quorum-back:0-1@2#1
expect 2 @no-match -- squall replay failover.yaml --episode quorum-back:0-1@2
# A group that the service needs does not pass as optional.
expect_outcome 3 '.claims[.answer.claim] | .name == "wrong-quorum: front" and (.observed | contains("needed: any"))' -- \
    run --set accept=null --set 'availability.nodeGroups=[{name: front, mttf: 90d, mttr: 4h, needed: 0}]'
# Episodes in which no failure matters test nothing.
expect_outcome 3 '.claims[.answer.claim].name == "wrong-quorum: db"' '.downtime == []' -- \
    run --set 'accept=[never-fails]' --set system.groups.db.options.vital=9 --set availability.episodes.count=2

# A shared failure costs 52.6 minutes per year. Two nodes are down for another 1.6, which could be an outage until episodes have tried each
# pair. A confidence level asks for those episodes, even if a run without them is stored.
scenario shared.yaml <<'END'
time: {warmup: 500ms, limit: 2s}
system: {model: server, nodes: 3}
load: {reads: {rate: 20/s}}
client: {timeout: 50ms, deadline: 300ms, route: random, retry: {maxAttempts: 5, backoff: none, elsewhere: true}}
availability:
  mttf: 999h
  mttr: 1h
  groups: [{name: shared, count: 1, life: {mean: 9999h}, repair: {mean: 1h}}]
  services: [{name: any, needed: any}]
  estimator: decompose
  episodes: {settle: 500ms, phase: 100ms, window: 250ms, pilot: 0, count: 2}
seeds: 1
END
expect_outcome 0 "$downtime.high / 60 > 53" -- squall run shared.yaml
expect_outcome 0 "$downtime.high / 60 | between(52.59; 53)" -- \
    squall run shared.yaml --set "thresholds={'downtime{service:any}': ['value < 53m @ 95%']}"

# The exact estimator multiplies the groups' availabilities: 1 - 0.99 * (1 - 0.1 * 0.1) of 8766 h.
scenario tiers.yaml <<'END'
system: {groups: [{name: web, model: server, nodes: 1}, {name: db, model: server, nodes: 2}]}
availability: {mttf: 99h, mttr: 1h, nodeGroups: [{name: db, mttf: 9h, mttr: 1h, needed: any}]}
seeds: 1
END
expect_outcome 0 "$downtime.value / 3600 | between(174.44; 174.45)" \
    '.downtime[0].causes[0].seconds_per_year / 3600 | between(87.65; 87.67)' -- squall run tiers.yaml
rates() { echo "availability.nodeGroups=[{name: $1, mttf: 1y, mttr: 1h}]"; }
expect 2 @unknown-group -- squall check tiers.yaml --set "$(rates cache)"
expect 2 @conflicting-keys -- squall check tiers.yaml --set "$(rates web)"
expect 2 @unsupported-estimator -- squall check tiers.yaml --set availability.estimator=crude

# The answer starts with the largest difference. A third zone saves the 4 h for which the larger of two is down.
scenario sites.yaml <<'END'
system: {model: server, nodes: 3}
availability: {mttf: 0.5y, mttr: 2h, zones: {count: 2, mttf: 1y, mttr: 4h}, estimator: exact}
sweep: {system.nodes: [3, 5], availability.zones.count: [2, 3]}
seeds: 1
END
expect_outcome 0 '[.answer.statements[].figure.variant] | unique == ["zones.count=2", "zones.count=3"]' -- squall run sites.yaml
expect 0 -- squall report sites
expect 0 'class="outcome"' '!class="outcome good"' -- cat out/sites/report/index.html
expect 0 -- squall run sites.yaml --set "$(limit 5h)" --out required
expect 0 -- squall report required
expect 0 'class="outcome good"' -- cat required/report/index.html

finish
