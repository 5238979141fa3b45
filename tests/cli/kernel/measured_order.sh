#!/bin/bash
# Measured code runs before its time is paid. Verdicts that this order could change are in doubt.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -pthread -o flags "$root/tests/process/flags.c"
cp "$root/tests/cli/shared/flags.yaml" web.yaml
# web ARGUMENTS OPTION...
web()
{
    squall run web.yaml --allow-processes -j1 --recheck 0% --set "system.groups.web.options.command=[./flags, $1]" "${@:2}"
}
early='claims("interference") | select(.topic == "early-result")'
late='claims("interference") | select(.topic == "late-interrupt")'
once=--set=load.ops.duration=50ms
fast=--set='thresholds={latency: ["max < 35ms"]}'

# ---------------------------------------------------------------------------------------------- early results
expect_outcome 3 "$early | .status == 3" -- web 'reload, 30000000'
expect_outcome 0 "$early | .expected" -- web 'reload, 30000000' --set 'accept=[speed-dependent, early-result]'
expect_outcome 99 "none($early)" -- web 'reload, 30000000, clock'
expect_outcome 3 "$early | .status == 3" -- web 'reload, 30000000, process'
expect_outcome 3 "$early | .status == 3" -- web 'logged, 30000000'
# A short computation is in doubt for as many requests as it has met.
often=--set=load.ops.rate=200/s
expect_outcome 3 "$early | .status == 3" -- web 'reload, 1500000' $often
expect_outcome 0 "none($early)" -- web 'reload, 1500000' $often --set 'thresholds={success: ["rate > 50%"]}'
expect_outcome 3 "$early | .status == 3" -- web 'limit, 1500000' --set load.ops.rate=50/s
expect_outcome 99 "none($early)" -- web 'limit, 1500000, clock' --set load.ops.rate=50/s
expect_outcome 0 "none($early)" -- web 'limit, 300000'
# The run ends before the computation does.
expect_outcome 3 "$early | .status == 3" -- web 'reload, 200000000' --set time.limit=1500ms
expect_outcome 3 "$early | .status == 3" -- web 'poll, 5000000' $once "$fast" --set system.groups.web.options.cpus=2
expect_outcome 99 "none($early)" -- web 'wait, 5000000' $once "$fast"

# ---------------------------------------------------------------------------------------------- preemption
# Each request computes for a few milliseconds, so the last of 100 waits for hundreds unless some are shed.
burst=(--set system.cpuSpeed=100% --set system.cpuReference=null --set load.ops.rate=10000/s --set load.ops.duration=10ms)
prompt=--set='thresholds={latency: ["max < 80ms"]}'
expect_outcome 3 "$early | .status == 3" -- web 'limit, 3000000' "${burst[@]}"
# The stored run is not reused, because its repetition has no value for this threshold.
expect_outcome 3 "$early | .message | contains(\"--restart\") | not" -- web 'limit, 3000000' "${burst[@]}" "$prompt"
expect_outcome 99 "none($early)" -- web 'pool, 3000000' "${burst[@]}" "$prompt"
# A crossed threshold needs its repetition.
sqlite3 out/web/results.sqlite "DELETE FROM metric WHERE name GLOB 'speed.0 latency*'"
expect_outcome 3 "$early | .message | contains(\"--restart\")" -- web 'pool, 3000000' "${burst[@]}" "$prompt"
# The repetition leaves the recording as it was.
expect_outcome 0 "none($early)" -- web 'pool, 300000' "${burst[@]}" --set 'thresholds={success: ["rate > 50%"]}' --recheck 100%

# ---------------------------------------------------------------------------------------------- late deadlines
slow=--set='thresholds={goodput: ["rate > 100/s"]}'
for mode in watchdog periodic alarm; do
    expect_outcome 99 "none($late)" -- web "$mode, 5000000, clock" $once
    expect_outcome 3 "$late | .status == 3" -- web "$mode, 5000000" $once
    expect_outcome 3 "$late | .status == 3" -- web "$mode, 5000000" $once "$fast"
done
for mode in watchdog periodic; do
    expect_outcome 3 "$late | .status == 3" -- web "$mode, 5000000, process" $once
done
expect_outcome 3 "$late | .status == 3" -- web 'timer, 5000000' $once
expect_outcome 3 "$late | .status == 3" -- web 'yielding, 2000000' $once --set time.limit=300ms
expect_outcome 0 "none($late)" -- web 'slow, 1200000' --set load.ops.duration=2s
expect_outcome 0 "none($late)" -- web 'alarm, 5000000' $once --set 'thresholds={latency: ["max < 10s"]}'
expect_outcome 99 "none($late)" -- web 'alarm, 5000000' $once "$slow"

# A long delay may exceed the timeouts of the programs themselves, unless no request reaches the group.
expect_outcome 3 "$late | .status == 3" -- web 'alarm, 70000000' $once "$slow"
sed '/name: web, /{p; s/web/batch/; s/protocol: .*/protocol: none, command: [.\/flags, idle, 70000000]}}/}' web.yaml >both.yaml
expect_outcome 99 "none($late)" -- squall run both.yaml --allow-processes -j1 --recheck 0% "$slow" --set time.limit=1s \
    --set 'system.groups.web.options.command=[./flags, wait, 0]'

# An experiment does not count such a failure either.
cat >>web.yaml <<'END'
faults: [{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 100ms}]
metastability: {trigger: stall, within: 500ms, for: 500ms}
END
expect 3 late-interrupt -- squall tip web.yaml --allow-processes -j1 --arms stuck --trigger 100ms..200ms --tolerance 50% \
    --set time.limit=2500ms --set time.window=250ms --set load.ops.duration=null --set client.timeout=200ms \
    --set 'system.groups.web.options.command=[./flags, fifth, 200000000]'

# ---------------------------------------------------------------------------------------------- experiments with preemption
# experiment COMMAND MODE OPTION...: a request computes for about 7 ms.
experiment()
{
    squall "$1" web.yaml --allow-processes -j1 --restart --set system.cpuSpeed=25% --set client.timeout=100ms --set time.window=250ms \
        --set load.ops.duration=null --set "system.groups.web.options.command=[./flags, $2, 1000000]" "${@:3}"
}
# The limit rejects a request that arrives during another one.
ramp=(--load 40/s..60/s/2 --dwell 2s --set load.ops.arrivals=poisson)
expect 3 early-result -- experiment hysteresis limit "${ramp[@]}"
expect 0 -- experiment hysteresis pool "${ramp[@]}"
# It also sheds a backlog, and so ends a retry storm.
storm=(--load 50/s --trigger 500ms --arms stuck --set time.limit=2500ms --set client.retry.maxAttempts=10)
expect 3 early-result -- experiment map limit "${storm[@]}"
expect 0 -- experiment map pool "${storm[@]}"
expect 3 early-result -- experiment recovery limit --load 50/s --trigger 2s --set time.limit=5s

# ---------------------------------------------------------------------------------------------- availability estimates
# estimate DOWNTIME OPTION...: one server is down for 12 hours per year.
cp "$root/tests/cli/shared/flags.yaml" web.yaml
echo 'availability: {mttf: 30d, mttr: 1h, estimator: decompose, episodes: {count: 4, pilot: 0, settle: 1s, window: 2s}}' >>web.yaml
estimate()
{
    web 'pool, 50000' --set time.limit=2s --set time.warmup=1s --set load.ops.duration=null --set load.ops.arrivals=poisson \
        --set load.ops.rate=100/s --set client.timeout=200ms --set "thresholds={\"downtime{service:majority}\": [\"value < $1\"]}" "${@:2}"
}
close='claims("interference") | select(.topic == "speed-dependent")'
expect_outcome 3 "$early | .status == 3" -- estimate 100h
expect_outcome 3 "$early | .status == 3" -- estimate 1h
expect_outcome 0 "none($close)" -- estimate 100h --set 'accept=[early-result]'
expect_outcome 99 "none($close)" -- estimate 1h --set 'accept=[early-result]'
expect_outcome 3 "$close | .status == 3" -- estimate 15h --set 'accept=[early-result]'
expect_outcome 3 "$close | .status == 3" -- estimate 10h --set 'accept=[early-result]'
expect_outcome 0 "none($close)" -- estimate 15h --set 'accept=[early-result, speed-dependent]'

finish
