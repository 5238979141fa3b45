#!/bin/bash
# A run that does not recover is diagnosed without the key `metastability`. tests/verdicts/collapses.py draws many such runs.
# This file has the allowances, the limits, and what other commands do with a diagnosis.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The server handles 50 requests per second and is offered 30. After the pause, retries raise that to 120.
scenario storm.yaml <<'END'
time: {warmup: 1s, limit: 40s}
system: {model: server, nodes: 1, options: {serviceTime: 20ms, queueLimit: 300, uses: time}}
load: {users: {rate: 30/s, arrivals: poisson}}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 4}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 10s, duration: 4s}]
seeds: 1
END
storm()
{
    squall run storm.yaml -j1 "$@"
}
metastable='signatures == ["metastable"]'

# ---------------------------------------------------------------------------------------------- other commands
expect_outcome 1 "$metastable" -- storm --out found --recheck 100%
snapshot found answer
expect_outcome 1 "$metastable" -- squall gate found
for arm in control doubled probe; do
    expect_replay 0 '.identical' -- squall replay found --arm $arm
done
expect 0 -- squall shrink storm.yaml --seed 1 --out found --output small.yaml
expect 1 'metastable' -- typed "$(grep -o 'squall replay small.yaml.*' "$log")"

# ---------------------------------------------------------------------------------------------- allowances
# The same results directory serves all of them, so a changed allowance must not reuse a run.
expect 0 -- storm --set 'accept=[untested-load]'
expect 0 -- storm --set 'expect={violated: [metastable]}'
expect 0 -- storm --set 'thresholds={success: ["rate < 50%"]}'
expect_outcome 1 "$metastable" -- storm --set 'thresholds={success: ["rate > 10%"]}'
expect_outcome 1 "$metastable" -- storm --set 'checks=[{always: no-lost-acked-write}]'

# ---------------------------------------------------------------------------------------------- the reference
delay='{name: far, kind: NetworkChaos, action: delay, delay: 5ms, mode: all, clients: true, at: 0s, duration: forever}'
stall='{name: stall, kind: NodeChaos, action: pause, at: 10s, duration: 4s}'
expect_outcome 1 "$metastable" -- storm --set "faults=[$stall, $delay]"
# An overload that needs no trigger is not its doing, even if the queue takes a minute to fill.
expect_outcome 0 'signatures == []' -- storm --set load.users.rate=65/s --set system.options.queueLimit=0 \
    --set 'client={timeout: 10s, deadline: none, retry: {maxAttempts: 1}}' --set time.limit=3s \
    --set faults.stall.at=1500ms --set faults.stall.duration=500ms

# The backlog of 1,500 requests drains at 20 per second, which outlasts the run.
expect_outcome 0 'signatures == []' '.cells[0].recovery_s | between(30; 100)' -- storm --set client.retry.maxAttempts=1 \
    --set system.options.queueLimit=0 --set system.host.queue.limit=100000 \
    --set 'faults=[{name: spike, kind: LoadChaos, factor: 1000%, at: 10s, duration: 5s}]'
snapshot slow answer
# Near the capacity, a backlog of 480 requests shrinks by only 1 or 2 per second. That is no metastable state.
for rate in 48 49; do
    expect_outcome 0 '.cells[0].recovery_s | between(100; 900)' -- storm --set client.retry.maxAttempts=1 --seeds 1..3 \
        --set system.options.queueLimit=0 --set load.users.rate=$rate/s --set faults.stall.duration=10s
done

# A busy queue without retries has long bursts of timeouts with and without the pause. Each run still has a recovery time.
busy()
{
    storm --set 'system.options={serviceTime: 50ms, uses: time}' --set client.retry.maxAttempts=1 --set "load.users.rate=$1/s" \
        --set "time={warmup: 5s, limit: $2}" --set faults.stall.at=15s --set faults.stall.duration=10s --recheck 0% "${@:3}"
}
timed='[.answer.rows[] | select(.topic == "recovery").text | startswith("none")] == [false]'
expect_outcome 0 "$timed" -- busy 14 120s --set client.timeout=500ms --seeds 1..20
expect_outcome 0 "$timed" -- busy 18 200s --seeds 78..83
expect_outcome 0 "$timed" -- busy 19 60s --seeds 1..60
# A threshold on that time gets it too, even if the run ends before the recovery.
expect_outcome 0 "$timed" '.answer.text | contains("100%")' -- busy 18 60s --seeds 1..5 --set 'thresholds={recovery: ["rate > 95%"]}'
expect_outcome 99 '.cells[0].recovery_s == null' -- storm --set 'thresholds={recovery: ["max < 1h"]}'

# A recovery test without a deadline or tolerance keeps the run's recovery time, and each run has only one.
delayed()
{
    storm --set 'faults=[{name: slow, kind: NetworkChaos, action: delay, mode: all, clients: true, delay: 2s, at: 10s, duration: 5s}]' \
        --set 'system.options={serviceTime: 10ms, serviceLaw: deterministic}' --set 'load={users: {rate: 20/s}}' \
        --set client.retry.maxAttempts=1 --set time.limit=60s "$@"
}
expect_outcome 0 '.cells[0].recovery_s == 0' -- delayed
expect_outcome 0 '.cells[0] | [.recovery_s, .arms.recovery_s] == [0, 0]' -- delayed --set metastability.trigger=slow
expect_outcome 0 '.cells[0] | [.recovery_s, .arms.recovery_s] == [1, 1]' -- delayed --set 'metastability={timeouts: 0%}'

# At this load, the run without the pause collapses too. That does not acquit the system.
expect_outcome 3 '.findings == []' -- storm --set 'load.users={rate: 49/s, arrivals: poisson}' --set client.retry.backoff=none \
    --set faults.stall.at=5s --set time.limit=10s --set system.options.queueLimit=0 --set client.timeout=500ms

# Random pauses leave few calm seconds before the end, but the storm outlasts them.
expect_outcome 1 "$metastable" -- storm --set time.limit=24s \
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, every: 7s, duration: 3s, between: [10s, 22s]}]'

# ---------------------------------------------------------------------------------------------- stages
spike='{duration: 1s, target: 30/s}, {duration: 9s, target: 30/s}, {duration: 1s, target: 200/s}, {duration: 1s, target: 200/s}, {duration: 1s, target: 30/s}'
staged()
{
    storm --set 'faults=[]' --set time.limit=60s --set "load={users: {stages: [$spike, $1]}}" "${@:2}"
}
fading='{duration: 20s, target: 30/s}, {duration: 10s, target: 0/s}'
expect_outcome 1 "$metastable" -- staged "$fading"
expect_outcome 1 "$metastable" -- staged "$fading" --set metastability.trigger=users
expect 0 -- staged "$fading" --set client.retry.maxAttempts=1
expect_outcome 3 '.findings == []' -- staged '{duration: 10s, target: 0/s}'
expect 0 -- staged '{duration: 10s, target: 0/s}' --set system.options.queueLimit=10
snapshot no-steady-stage answer
# A cool-down is no mitigation, and a mild decline is steady enough.
for rest in '{duration: 25s, target: 30/s}, {duration: 1s, target: 2/s}, {duration: 20s, target: 2/s}' '{duration: 45s, target: 20/s}'; do
    expect_outcome 1 "$metastable" -- staged "$rest"
    expect 0 -- staged "$rest" --set client.retry.maxAttempts=1
done
# The recovery from a rise has a time, as that from a fault has.
expect_outcome 99 '.cells[0].recovery_s | between(10; 20)' -- staged "$fading" --set client.retry.maxAttempts=1 \
    --set 'thresholds={recovery: ["max < 1s"]}'
# The goodput before the collapse meets this threshold, but the lasting state does not.
goodput='thresholds={goodput: ["rate > 3/s"]}'
expect_outcome 1 "$metastable" -- staged "$fading" --set "$goodput"
expect_outcome 1 "$metastable" -- storm --set 'load={web: {rate: 20/s}, mobile: {rate: 10/s}}' --set "$goodput"
# No trigger explains this collapse.
expect_outcome 3 '.findings == []' -- staged '{duration: 1s, target: 30/s}, {duration: 1s, target: 210/s}, {duration: 45s, target: 210/s}'
# A bump in a log's last seconds does not hide the earlier spike.
awk 'BEGIN { print "time,key"; for (t = 0; t < 60; t += 1 / (t >= 10 && t < 14 ? 200 : t >= 58 ? 70 : 30)) printf "%.3fs,a\n", t }' >bump.log
expect_outcome 1 "$metastable" -- storm --set 'faults=[]' --set time.limit=60s --set 'load={users: {replay: {file: bump.log}}}'
# A log of one request has no rate to hold, and overloads nothing.
printf 'time,key\n120ms,a\n' >one.log
expect_outcome 3 '.findings == []' -- storm --set 'load={users: {replay: {file: one.log}}}' --set metastability.trigger=stall

# ---------------------------------------------------------------------------------------------- a slow start
# No request succeeds for the first 12 s, which is far longer than the warm-up.
late_start()
{
    storm --set client.retry.maxAttempts=1 --set metastability.trigger=stall --set time.limit=70s \
        --set "faults=[{name: boot, kind: NodeChaos, action: kill, at: 0s, duration: 12s}, ${stall/10s/25s}]" "$@"
}
expect_outcome 0 '.cells[0].arms.stable == 1' -- late_start

finish
