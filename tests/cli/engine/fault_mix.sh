#!/bin/bash
# The fault mix: `faultMix`, `faultModel` and `squall new find-bugs`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/fault_mix.sh
. "$root/tests/cli/shared/fault_mix.sh"

mixed quorum.yaml '{model: quorum, nodes: 3}'
drawn quorum.yaml >all
holds 'seeds draw different faults' [ "$(grep '.faultMix. ' all | sort -u | wc -l)" -ge 10 ]
holds 'the default faults are drawn' grep -q 'action: power-loss' all
holds 'faults outside the fault model are not' [ "$(grep -c 'EIO\|suspend\|malloc\|TimeChaos' all)" = 0 ]
drawn quorum.yaml --set 'faultMix={skip: [partition, kill-many], add: [suspend]}' >adjusted
holds 'add adds a kind' grep -q 'action: suspend' adjusted
holds 'skip removes a kind and a fault' [ "$(grep -c 'action: partition\|kill-many' adjusted)" = 0 ]
holds 'other faults stay as they were' [ "$(grep mix-pause all)" = "$(grep mix-pause adjusted)" ]
drawn quorum.yaml --set 'system.faultModel={tolerates: [pause], timeout: 10ms}' >declared
holds 'only tolerated faults are drawn' [ "$(grep '^  - ' declared | grep -vc 'action: pause')" = 0 ]
holds 'faults scale with the timeout' grep -Eq 'mix-pause,.*every: \{mean: (40|80|160)ms\}' declared

expect 0 -- squall run quorum.yaml --set faultMix.quiet=1500ms --seed 1..20 -j1 --out quiet
# Faults fill the time between the warm-up and the quiet period.
stored quiet 'SELECT min(start_ns) BETWEEN 2e8 AND 3e8 AND max(end_ns) BETWEEN 22e8 AND 25e8 AND count(*) = count(end_ns) FROM fault'
mixed server.yaml '{model: server, nodes: 3}'
no_effect='claim("mix") | is({status: 3, gap: "nothing-changed"})'
expect_outcome 3 "$no_effect" -- squall run server.yaml --set 'system.faultModel={tolerates: [slow-disk]}' --out idle
# Neither a change of load nor a repair counts as an effect, or as a run with a fault.
expect_outcome 3 "$no_effect" -- squall run server.yaml --set 'system.faultModel={tolerates: [load, full-disk]}' --seed 1..12 --out idle
expect 0 -- squall run server.yaml --set 'system.faultModel={tolerates: [load]}' --seed 1..12 --out idle
expect 0 @run-too-short ' [0-9]+ms' -- squall check quorum.yaml --set faultMix.timeout=1s
expect 0 '!@run-too-short' -- squall check quorum.yaml --set faultMix.timeout=100ms

# An operator action may fail at times, but one that always fails is not tested.
mixed command.yaml '{model: process, nodes: 1, faultModel: {tolerates: [], actions: [{signal: act, every: 1}]},
  options: {command: [sleep, "99"], protocol: none, commands: {act: "exit 4"}}}'
sed -i '/^load:/d; s/^seeds:.*/seeds: 1..20/' command.yaml
expect_outcome 3 'claim("failed-command: mix-act").status == 3' -- squall run command.yaml --allow-processes -j1
expect_outcome 0 'claim("failed-command: mix-act") | is({status: 0, open: true})' -- squall run command.yaml --allow-processes -j1 \
    --set 'system.options.commands={act: "test -e done || { echo >done; exit 4; }"}'

expect 2 @unknown-value=partition -- squall check quorum.yaml --set 'faultMix={skip: [partiton]}'
expect 2 @run-too-short -- squall check quorum.yaml --set faultMix.quiet=4s
expect 2 @unknown-option "'nothing'" -- squall check quorum.yaml --set 'system.faultModel={options: {nothing: 1}}'
expect 2 @invalid-value soon -- squall check quorum.yaml --set 'system.faultModel={timeout: soon}'
expect 2 'signal' -- squall check quorum.yaml --set 'system.faultModel={actions: [{signal: nothing}]}'
expect 2 @empty-fault-mix -- squall check quorum.yaml --set 'system.faultModel={tolerates: []}'

# A drawn option takes effect: only the seeds that draw `synchronous=off` lose writes.
mixed lossy.yaml '{model: sqlite-single, nodes: 1, faultModel: {tolerates: [power-loss], options: {synchronous: [full, "off"]}}}' \
    no-lost-acked-write
expect_outcome 1 '.failures[].struck | test("power-loss.*synchronous=off")' -- squall run lossy.yaml --seed 1..30 -j1 --out lossy
seed=$(rows lossy/results.sqlite "SELECT min(seed) FROM run WHERE reason = 'no-lost-acked-write'")
expect 1 'faultMix.*: power-loss' synchronous= 'FAIL +no-lost-acked-write' -- squall replay lossy.yaml --seed "$seed"
expect 0 '!synchronous=' -- squall replay lossy.yaml --seed "$seed" --until 1ms --set system.options.synchronous=normal
squall shrink lossy.yaml --seed "$seed" -j1 --max-runs 100 -o small.yaml >"$log" 2>&1
holds 'a shrunk scenario has the drawn option' grep -q 'synchronous: .\?off' small.yaml
holds 'a shrunk scenario has no mix' [ "$(grep -c 'faultMix\|faultModel' small.yaml)" = 0 ]
expect 1 'no-lost-acked-write' -- squall run small.yaml --out small
expect 0 -- squall corpus add lossy.yaml --seed "$seed" -j1
expect_outcome 1 '.failing == 1' -- squall run lossy.yaml --seed "$seed" -j1 --out again
holds 'the corpus has the seed' grep -q "$seed" regressions.txt
rm regressions.txt
for part in 1 2; do
    squall run lossy.yaml --seed 1..30 -j1 --shard "$part/2" --out "part-$part" >"$log" 2>&1
done
squall merge merged part-1 part-2 >"$log" 2>&1
digests='SELECT group_concat(trace_hash) FROM (SELECT trace_hash FROM run ORDER BY seed)'
holds 'shards draw what the whole campaign draws' [ "$(rows merged/results.sqlite "$digests")" = "$(rows lossy/results.sqlite "$digests")" ]

finish
