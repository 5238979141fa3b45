#!/bin/bash
# A comparison that cannot decide does not pass: with a baseline, with an objective, or across a sweep.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

scenario few.yaml <<'END'
time: {limit: 15s}
system: {model: server, nodes: 1, options: {serviceTime: 4ms}}
load: {users: {rate: 20/s}}
seeds: 1..3
END
expect 0 -- squall run few.yaml --out before
with() { squall run few.yaml --baseline before --set "system.options.serviceTime=$1" "${@:2}"; }
expect_outcome 99 'any(claims("baseline"); .topic == "worse")' -- with 20ms
expect_outcome 3 '.claims[.answer.claim] | .topic == "unclear" and .needed == 7' -- with 6500us
expect 3 -- with 20ms --seed 1
expect 0 -- with 4200us
expect 0 -- with 1ms
expect 0 -- with 20ms --set 'baseline={latency: any}'
expect 0 -- with 6500us --seed 1 --set 'baseline={latency: 100%}'
# A new default of squall is no regression.
sqlite3 before/results.sqlite 'UPDATE cell_identity SET engine = 35'
expect_outcome 3 'any(claims("baseline"); .topic == "worse")' -- with 20ms
expect 0 -- with 4ms

scenario objective.yaml <<'END'
system: {model: raft, nodes: 1}
availability: {mttf: 90d, mttr: 4h, objective: 99.99%}
sweep: {system.nodes: [1, 3]}
seeds: 1
END
expect 0 -- squall run objective.yaml
missed='claims("threshold") | is({topic: "objective", status: 99})'
expect_outcome 99 "$missed" -- squall run objective.yaml --set system.nodes=1
expect_outcome 99 "$missed" -- squall run objective.yaml --set availability.objective=99.99999%
expect 0 -- squall report objective
expect 0 -- squall run objective.yaml --set system.nodes=1 --set availability.objective=null

scenario tiers.yaml <<'END'
system: {groups: [{name: web, model: server, nodes: 3}, {name: db, model: server, nodes: 1}]}
availability: {mttf: 90d, mttr: 4h, objective: 99.99%}
seeds: 1
END
expect_outcome 3 '.claims[.answer.claim].topic == "never-fails"' -- squall run tiers.yaml
expect 0 -- squall run tiers.yaml --set 'accept=[never-fails]'

# Without syncs, the event of the power loss never comes.
scenario syncs.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system: {model: sqlite-single, nodes: 1}
load: {users: {rate: 20/s}}
faults: [{name: cut, kind: NodeChaos, action: power-loss, when: {fsync: "*", count: 20}, duration: 100ms, unsynced: lost}]
checks: [always: no-lost-acked-write]
sweep: {system.options.synchronous: [full, "off"]}
seeds: 1
END
expect_outcome 3 '.claims[.answer.claim] | .name == "cut" and .gap == "not-injected"' -- squall run syncs.yaml
expect 0 -- squall run syncs.yaml --set 'accept=[untested-fault: cut]'

finish
