#!/bin/bash
# What a scenario can tolerate under the rule for recovery. tests/verdicts/ covers the defects and quirks themselves.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

plugin -o flaky.so "$root/tests/verdicts/plugin.c"
cat >flaky.yaml <<'END'
squall: 2
name: flaky
time: {limit: 40s}
system: {model: ./flaky.so, nodes: 1, options: {later: 200}}
load: {users: {rate: 30/s}}
client: {retry: {maxAttempts: 1}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 10s, duration: 1s}]
seeds: 1
END
flaky() { squall run flaky.yaml -j1 --recheck 0% "$@"; }
unseen='[.tested[].topic] | index("recovery") != null'

# After the restart, a fifth of the requests fail. A stored run with another allowance is not reused.
expect_outcome 0 "$unseen | not" -- flaky --set 'thresholds={success: ["rate > 50%"]}'
expect_outcome 1 'signatures == ["degraded"]' -- flaky
expect 0 -- flaky --set 'thresholds={success: ["rate > 50%"]}'
# This one holds only because of the time before the fault.
expect 1 -- flaky --set 'thresholds={success: ["rate > 85%"]}' --set time.limit=30s --set faults.crash.at=20s
expect 1 -- flaky --set 'thresholds={latency: ["p(50) < 100ms"]}'
expect_outcome 0 "$unseen" -- flaky --set system.options.later=0
# Neither a last fault that leaves no time nor a mild one that lasts hides the failures.
crash='{name: crash, kind: NodeChaos, action: kill, at: 10s, duration: 1s}'
again="faults=[$crash, {name: again, kind: NodeChaos, action: kill, at: 38s, duration: 1s}]"
expect 1 -- flaky --set "$again"
expect 0 -- flaky --set "$again" --set system.options.later=0
lag="faults=[$crash, {name: lag, kind: NetworkChaos, action: delay, delay: {latency: 1ms}, clients: true, at: 12s, duration: forever}]"
expect 1 -- flaky --set "$lag"

# Short outages that recur since the crash are no recovery, even if the run sees only two. Those that the system always has are one.
stalls=(--set system.options.later=0 --set time.limit=65s)
expect_outcome 1 'signatures == ["degraded"]' -- flaky "${stalls[@]}" --set system.options.stallsFrom=2
expect_outcome 0 '.cells[0].recovery_s != null' -- flaky "${stalls[@]}" --set system.options.stallsFrom=1

# loses ACTION NODES: they never return, and the clients stay with the first node.
loses()
{
    flaky --set system.nodes=3 --set system.options.later=0 --set 'client={route: first, retry: {maxAttempts: 1}}' "${@:3}" \
        --set "faults=[{name: loss, kind: NodeChaos, action: $1, mode: all, selector: {node: [$2]}, at: 10s, duration: forever}]"
}
for action in kill pause; do
    expect_outcome 3 'claim("untested-load: users").status == 3' -- loses $action n1
    expect 0 -- loses $action 'n1, n2'
done
expect 0 -- loses kill n1 --set 'client.retry={maxAttempts: 3, retryOn: [connection-refused, timeout]}'
expect 0 -- loses pause n1 --set 'accept=[untested-load]'

# Retries hide a dead replica from every threshold. Only `accept` tolerates it, and it needs a new run under a check.
hidden=(--set system.nodes=2 --set system.options.later=1000
    --set 'client={route: round-robin, retry: {maxAttempts: 3, elsewhere: true, retryOn: [overloaded, connection-refused, timeout]}}')
check=(--set 'checks=[eventually: {predicate: goodput >= 0.9 * baseline}]')
expect 1 -- flaky "${hidden[@]}" --set 'thresholds={success: ["rate > 50%"]}'
expect 1 -- flaky "${hidden[@]}" --set "$lag"
expect 0 -- flaky "${hidden[@]}" --set "$lag" --set system.options.later=0
expect 0 -- flaky "${hidden[@]}" "${check[@]}" --set 'accept=["untested-load: users"]'
expect 1 -- flaky "${hidden[@]}" "${check[@]}"
# A node gets 8 s.
expect 0 -- flaky "${hidden[@]}" --set time.limit=18500ms
expect 1 -- flaky "${hidden[@]}" --set time.limit=20s

# Without any fault, 20 requests after the first 3 s show that a load hardly works. Too few fail in a row to be a stop.
poor=(--set 'faults=[]' --set system.options.first=850 --set time.warmup=0s --set load.users.rate=20/s)
expect 0 -- flaky "${poor[@]}" --set time.limit=3925ms
expect 3 -- flaky "${poor[@]}" --set time.limit=4025ms

# Steady errors of 5% raise no alarm in many seeds, although some of those have a poor baseline or a poor second.
noisy=(--set 'system.options={first: 50, later: 50}' --set load.users.rate=2/s)
outage() { # OPTIONS SEEDS [FLAG]
    flaky --set "system={groups: [{name: web, model: ./flaky.so, nodes: 1, options: $1}]}" --set 'faults=[]' \
        --set 'outages={case: kill-web}' --set time.limit=160s --set load.users.rate=2/s -s "${@:2}"
}
expect 0 -- flaky "${noisy[@]}" "${check[@]}" -s 1..300
expect 0 -- flaky "${noisy[@]}" "${check[@]}" -s 1..150 --set load.users.rate=20/s
expect 0 -- outage '{first: 50, later: 50}' 1..300
expect 0 -- flaky --set 'system.options={first: 10, later: 10}' --set load.users.rate=2/s --set 'metastability={trigger: crash}' \
    --set time.limit=50s -s 1..100
# The strictest seeds still see a system that is unhealthy from the start, or stays worse.
expect 3 -- flaky "${noisy[@]}" "${check[@]}" -s 20@1000000 --set 'system.options={first: 200, later: 0}'
expect_outcome 1 '.cells[0].pass == 0' -- flaky "${noisy[@]}" "${check[@]}" -s 20@1000000 --set system.options.later=400
expect_outcome 1 '.cells[0].pass == 0' -- outage '{later: 100}' 20@1000000

# A load that grows beyond the capacity is not the fault's doing. A retry storm is, although its few successes are fast.
server=(--set system.model=server --set 'system.options={serviceTime: 10ms}' --set faults.crash.action=pause)
expect 0 -- flaky "${server[@]}" --set system.options.queueLimit=10 --set system.options.uses=time \
    --set 'load={users: {rate: 30/s}, more: {rate: 100/s, startTime: 11s}}'
expect 1 -- flaky "${server[@]}" --set load.users.rate=80/s --set faults.crash.duration=5s \
    --set 'client={timeout: 1s, deadline: none, retry: {maxAttempts: 4}}'
# A backlog keeps responses slow for 45 s, or for 160 s. Both outlast the run.
backlog=("${server[@]}" "${check[@]}" --set system.options.serviceLaw=deterministic --set load.users.rate=90/s
    --set faults.crash.duration=5s --set 'client={timeout: 10s, deadline: none}')
expect 0 -- flaky "${backlog[@]}"
expect 0 -- flaky "${backlog[@]}" --set load.users.rate=97/s
expect 1 -- flaky "${backlog[@]}" --set load.users.rate=100/s

# A lasting delay is a part of the system. It leaves a baseline, and the control run of a recovery test has it too.
cat >far.yaml <<'END'
squall: 2
name: far
time: {limit: 60s}
system: {model: server, nodes: 1, options: {serviceTime: 1ms}}
load: {web: {rate: 50/s}}
faults:
  - {name: pause, kind: NodeChaos, action: pause, at: 20s, duration: 2s}
  - {name: far, kind: NetworkChaos, action: delay, delay: 1ms, clients: true, at: 0s, duration: forever}
checks: [eventually: {predicate: "goodput >= 0.9 * baseline", within: 10s}]
seeds: 1
END
expect 0 -- squall run far.yaml
expect 1 -- squall run far.yaml --set faults.pause.duration=forever
expect 3 -- squall run far.yaml --set faults.pause=null
recovery_test=(--set checks=null --set 'metastability={within: 10s}')
expect 0 -- squall run far.yaml "${recovery_test[@]}" --set faults.far.delay=20ms --set 'load={web: {executor: constant-vus, vus: 1}}'
# A ramp that ends with its stages is a trigger.
expect 0 -- squall run far.yaml "${recovery_test[@]}" --set faults.pause=null --set metastability.trigger=spike \
    --set 'load={web: {rate: 50/s}, spike: {executor: ramping-arrival-rate, startTime: 20s, stages: [{duration: 2s, target: 1500/s}]}}'

# The late responses to a trigger do not hide from a recovery test that another load has stopped.
cat >queue.yaml <<'END'
squall: 2
name: queue
time: {warmup: 2s, limit: 30s}
system: {model: server, nodes: 1, options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 0}, host: {queue: {limit: 100000}}}
load:
  steady: {rate: 10/s, client: {timeout: 1s}}
  burst: {startTime: 10s, duration: 2s, rate: 1300/s, client: {timeout: 100s}}
client: {deadline: none, retry: {maxAttempts: 1}}
metastability: {trigger: burst}
seeds: 1
END
expect 0 -- squall run queue.yaml
expect 1 -- squall run queue.yaml --set load.steady.rate=100/s

# The queue drains in 27 s, which is within the default of 30 s. No time.limit makes that a failure, even if no mitigation is tried.
for limit in 13 16 19 22 25; do
    expect 0 -- squall run queue.yaml --set time.limit=${limit}s --set metastability.probe=none
done
expect 0 -- squall run queue.yaml --set time.limit=14s --set metastability.probe=none --set metastability.within=30s
expect 1 -- squall run queue.yaml --set time.limit=14s --set metastability.probe=none --set load.steady.rate=100/s
finish
