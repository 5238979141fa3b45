#!/bin/bash
# Availability in the terms of an SLO: failed requests, steady states, shared zones and dependencies.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

run() { squall run -j1 --recheck 0% "$@"; }
hours() { echo ".downtime[0].seconds_per_year.value / 3600 | between($1; $2)"; }
failed() { echo ".downtime[0].failed_seconds_per_year.value / 3600 | between($1; $2)"; }
cause() { echo ".downtime[0].causes | max_by(.share).cause == \"$1\""; }
limit() { echo "--set=thresholds={'$1{service:majority}': ['value < $2']}"; }

# ------------------------------------------------------------------------------------------------- partial outages
# Each of n nodes is down for 16.2 hours, and a request then fails with the probability 1 / n^3.
scenario retries.yaml <<'END'
system: {model: server, nodes: 4, options: {serviceTime: 1ms}}
load: {users: {rate: 2/s}}
client: {route: random, timeout: 1s, deadline: 6s, retry: {maxAttempts: 3}}
availability: {mttf: 90d, mttr: 4h, estimator: decompose, episodes: {count: 16, pilot: 0}}
seeds: 1
END
for rate in 100 2; do
    set -- retries.yaml --set load.users.rate=$rate/s
    expect_outcome 1 "$(hours 32 33)" "$(failed 3.3 4.8)" -- run "$@" --set system.nodes=2
    expect_outcome 1 "$(hours 64 65)" "$(failed 0.85 1.2)" '.cells[0].success.value > 0.9998' -- run "$@"
    expect_outcome 0 "$(hours 0.25 0.35)" "$(failed 0.5 0.8)" -- run "$@" --set system.nodes=5
done
snapshot partial answer
# Only several episodes together show that 1.6% of the requests fail, yet the replay of the blamed one fails too.
for seed in 1 2; do
    expect_outcome 1 -- run "$@" --seed $seed --out rare$seed
    expect_replay 1 .identical -- squall replay rare$seed
done
# All episodes without the stated quorum have one pooled share, yet its interval reaches below it.
expect_outcome 0 '.downtime[0].failed_seconds_per_year | .low < 0.95 * .value' -- \
    run retries.yaml --set system.nodes=2 --set 'availability.services=[{name: majority, needed: all}]'
expect_outcome 99 -- run "$@" --set system.nodes=5 "$(limit failed-requests 0.005%)"
expect_outcome 0 -- run "$@" --set system.nodes=5 "$(limit failed-requests 0.01%)"
expect_outcome 1 '.error_budgets[0].miss_chance < 0.002' -- run retries.yaml
expect_outcome 1 '.error_budgets[0].miss_chance | between(0.6; 0.7)' -- run retries.yaml --set availability.objective.by=time
{ cat retries.yaml; echo 'sweep: {system.nodes: [2, 3]}'; } >curve.yaml
expect 1 -- run curve.yaml --out curve
expect 0 -- squall report curve
holds 'the chart lacks the failed requests' grep -rq --include=fleet-downtime.gp fleet-1-failed.csv curve/report

# A key is unavailable only while two of its three replicas are down.
expect_outcome 0 "$(cause outage-until-repair)" -- run retries.yaml --set client=null --set load.users.rate=10/s \
    --set 'system={model: quorum, nodes: 6, options: {replicas: 3, readQuorum: 2, writeQuorum: 2}}'

# Each node serves 8 of the 10 requests per second.
set -- retries.yaml --set 'load.users={rate: 10/s, arrivals: uniform}' --set client.route=round-robin \
    --set 'system.options={serviceTime: 125ms, serviceLaw: deterministic, queueLimit: 3, uses: time}'
expect_outcome 3 "$(hours 8765 8767)" "$(failed 1700 1850)" -- run "$@" --set system.nodes=1
expect_outcome 0 "$(hours 32 33)" "$(failed 5.5 7.5)" "$(cause capacity)" '.savings[0].setting == "system.nodes=3"' -- \
    run "$@" --set system.nodes=2
expect_replay 0 -- squall replay "$@" --set system.nodes=2 --episode machine-lost:2-1

# With this client, the share that fails depends on the instant of the loss. Each episode lacks only capacity.
expect_outcome 0 "$(cause capacity)" -- run retries.yaml --set 'load.users={rate: 100/s, arrivals: uniform}' \
    --set 'system.options={serviceTime: 34ms, serviceLaw: deterministic, queueLimit: 1, uses: time}' \
    --set 'client={route: round-robin, timeout: 102ms, deadline: 306ms, retry: {maxAttempts: 4, backoff: none}}' \
    --set 'availability.episodes={count: 24, pilot: 0, settle: 2s, window: 4s}'

# ------------------------------------------------------------------------------------------------- slow starts
expect_outcome 0 "$(hours 0.01 0.1)" -- run retries.yaml --out slow --set client=null --set availability.mttr=10m \
    --set 'system={model: raft, nodes: 3, options: {electionTimeout: 10s}}' --set 'time={warmup: 2s, limit: 9s}'
expect_outcome 3 '.downtime == []' -- run "$root/tests/cli/interference/no-steady-state.yaml"

# After a minute without a quorum, TCP has backed off further than in an episode.
# The timeout exceeds the heartbeat interval of 100 ms, because libraft 0.22 can delay an entry until the next heartbeat.
set -- retries.yaml --set 'system={model: raft, nodes: 3, options: {electionTimeout: 6s}}' --set network.default.transport=tcp \
    --set 'client={route: leader, timeout: 200ms, deadline: 600ms}' --set availability.mttf=20m --set availability.mttr=3m
expect 3 'episodes\.phase=' -- run "$@"
expect 0 -- run "$@" --set availability.episodes.phase=3m

# ------------------------------------------------------------------------------------------------- the whole stack
scenario stack.yaml <<'END'
system: {groups: [{name: web, model: server, nodes: 3}, {name: db, model: server, nodes: 3}]}
availability:
  mttf: 90d
  mttr: 4h
  zones: {count: 2, mttf: 1y, mttr: 2h}
  nodeGroups: [{name: db, mttf: 90d, mttr: 4h}]
  services: [{name: majority, needed: any}]
seeds: 1
END
expect_outcome 0 "$(hours 0.09 0.1)" -- run stack.yaml
snapshot outside answer
set -- stack.yaml --set availability.nodeGroups.db.inZones=true
expect_outcome 0 "$(hours 2.09 2.11)" "$(cause group-outages)" -- run "$@"
# One outage of a zone takes both tiers down, and counts once.
expect_outcome 0 "$(hours 2.18 2.2)" -- run "$@" --set availability.services=null
expect_outcome 99 -- run "$@" "$(limit missed-objective 5%)"
expect_outcome 0 -- run "$@" "$(limit missed-objective 5%)" --set availability.objective=99.5%
expect_outcome 0 -- run "$@" "$(limit missed-objective 5%)" --set availability.objective.period=7d
expect_outcome 0 "$(hours 4.46 4.49)" -- run stack.yaml --set 'availability.dependencies=[{name: mail, availability: 99.95%}]'
expect 2 @conflicting-keys -- run stack.yaml --set 'availability.dependencies=[{name: db, availability: 99%}]'
expect 2 @out-of-range -- run stack.yaml --set availability.objective=100%

set -- stack.yaml --set availability.estimator=decompose --set availability.zones=null --set system.groups.web.nodes=1 \
    --set 'system.groups.db.client={target: web}' --set system.groups.db.options.target=web --set 'load={users: {rate: 2/s, target: web}}'
expect_outcome 3 '.downtime == []' '.claims[.answer.claim].topic == "untested-group"' -- run "$@"
expect_outcome 0 "$(hours 16.1 16.3)" -- run "$@" --set availability.nodeGroups.db.needed=0

set -- retries.yaml --set system.nodes=1 --set load=null --set client=null --set 'availability={mttf: 90185d, mttr: 10d}'
expect_outcome 0 "$(hours 0.97 0.974)" -- run "$@"
expect 2 -- run "$@" --set availability.estimator=crude

finish
