#!/bin/bash
# Broken stores that keep the simple invariants: an empty bank, an endless lease, a read-only store, lost increments.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- bank
scenario bank.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load: {shop: {rate: 50/s, workload: {type: bank}}}
faults: [{name: crash, kind: NodeChaos, action: power-loss, at: 1s, duration: 200ms}]
checks: [{always: bank}]
seeds: 1..3
END
expect 0 -- squall run bank.yaml -j1
expect_outcome 1 'signatures == ["bank wrong-balance"]' -- squall run bank.yaml -j1 --set 'faults[0].action=wipe'

# transfer_and_read SECONDS: a history whose only read misses its only transfer.
transfer_and_read()
{
    cat <<END
{:process 0 :type :invoke :f :transfer :value {:from 0 :to 1 :amount 6} :time 0}
{:process 0 :type :ok :f :transfer :value {:from 0 :to 1 :amount 6} :time 1000}
{:process 1 :type :invoke :f :read :value nil :time ${1}000000000}
{:process 1 :type :ok :f :read :value {0 40 1 0} :time ${1}000001000}
END
}
transfer_and_read 1 >stale.edn
transfer_and_read 11 >lost.edn
expect 3 -- squall check-history stale.edn -m bank -c elements --initial '{0 40}'
expect 1 wrong-balance -- squall check-history lost.edn -m bank -c elements --initial '{0 40}'

# ---------------------------------------------------------------------------------------------- increments
# A check of another workload does not cover the increments.
scenario mixed.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {groups: [{name: a, model: sqlite-single, nodes: 1}, {name: b, model: sqlite-single, nodes: 1}, {name: c, model: sqlite-single, nodes: 1}]}
load:
  plain: {rate: 30/s, target: a, workload: {recordCount: 3}}
  sums: {rate: 30/s, target: b, workload: {type: counter}}
  sets: {rate: 30/s, target: c, workload: {type: set}}
checks: [{always: no-lost-acked-write}, {always: set}]
seeds: 1
END
expect_outcome 3 'claim("no-lost-acked-write").gap == "missing-evidence"' -- squall run mixed.yaml
expect 0 -- squall run mixed.yaml --set 'checks=[{always: no-lost-acked-write}, {always: set}, {always: counter}]'

# ---------------------------------------------------------------------------------------------- leases and locks
scenario locks.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: mvcc, nodes: 1}
load: {locks: {rate: 50/s, arrivals: poisson, workload: {type: lock, lock: {ttl: 300ms, holdTime: 200ms, pauseProportion: 0%}}}}
checks: [{always: lease}, {always: lock}]
seeds: 1
END
expect 0 -- squall run locks.yaml
expect_outcome 3 'claim("lease").gap == "no-expiry"' 'claim("lock").status == 0' -- \
    squall run locks.yaml --set load.locks.workload.lock.ttl=1m
expect_outcome 3 '[claims("check").gap] == ["no-handover", "no-handover"]' -- \
    squall run locks.yaml --set load.locks.workload.lock.holdTime=1m --set load.locks.workload.lock.ttl=1m
expect 0 -- sh -c 'squall history locks --seed 1 >locks.edn'
for model in register mutex list-append; do
    expect 2 -- squall check-history locks.edn -m $model
done

# ---------------------------------------------------------------------------------------------- recovery of each kind
plugin -o read-only.so "$root/tests/plugins/read_only.c"
scenario stall.yaml <<'END'
time: {warmup: 0s, limit: 20s}
system: {model: ./read-only.so, nodes: 1, options: {outage: 1h}}
load: {shop: {rate: 40/s, workload: {updateProportion: 2%}}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 6s, duration: 1s}]
metastability: {trigger: crash, within: 5s, for: 2s, probe: none}
seeds: 1..3
END
expect_outcome 1 '.cells[0].arms.degraded == 3' -- squall run stall.yaml -j1
snapshot read-only about 'writes'
stored out/stall "SELECT count(*) = 3 FROM metric WHERE name = 'metastability.not_recovered.writes'"
expect_outcome 0 '.cells[0].arms | .stable == 3 and .recovery_s == 0' -- squall run stall.yaml -j1 --set system.options.outage=0s
expect_outcome 1 '.cells[0].arms | .stable == 3 and .recovery_s > 7' -- squall run stall.yaml -j1 --set system.options.outage=12s
expect_outcome 1 '.cells[0].arms.degraded == 1' -- squall run stall.yaml --seed 1 --set load.shop.workload.updateProportion=0.2%
sed 's/^metastability: .*/checks: [{eventually: {predicate: goodput >= 0.9 * baseline, within: 4s}}]/' stall.yaml >deadline.yaml
for each in 0s:0 9s:1 1h:1; do
    expect "${each#*:}" -- squall run deadline.yaml -j1 --set load.shop.rate=100/s --set "system.options.outage=${each%:*}"
done
finish
