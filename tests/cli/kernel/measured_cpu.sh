#!/bin/bash
# `system.cpuTime: measured`: what is charged, and its kernel costs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -O1 -D_GNU_SOURCE -pthread -o measured "$root/tests/process/measured.c" || exit 2
cat >probe.yaml <<'END'
squall: 2
name: probe
time: {warmup: 0s, limit: 10min}
system: {model: process, nodes: 1, cpuTime: measured, options: {protocol: none, command: [./measured]}}
seeds: 1
END

# probe NAME OPTION...: stores the printed times in the file NAME.
probe()
{
    expect 0 -- squall replay probe.yaml --allow-processes --seed 1 --program-log "${@:2}"
    awk '$2 == "n1" { print $3, $4 }' "$log" >"$1"
}
# time_of NAME PATTERN
time_of()
{
    awk -v pattern="$2" '$1 == pattern { time = $2 } END { print time == "" ? -1e9 : time }' "$1"
}
# near NAME PATTERN REFERENCE LOW HIGH: the time is between LOW and HIGH percent of the reference. The host's speed varies, so
# these ranges are wide. A missing charge is off by a factor of 100.
near()
{
    local percent=$((100 * $(time_of "$1" "$2") / $3))
    holds "$1: $2 takes $percent% of the reference" [ $((percent >= $4 && percent <= $5)) = 1 ]
}

# ---------------------------------------------------------------------------------------------- charges
probe one
once=$(time_of one once)
holds 'the work takes no time' [ "$once" -gt 5000 ]
for pattern in cputime pieces threads pipe exec; do
    near one $pattern "$once" 25 600
done
near one killed "$once" 0 100
near one workspin "$once" 50 2000
near one spin 1000 100 600
near one clock 20000 100 250

probe slow --set system.cpuSpeed=5% --set system.options.cpus=4
near slow once "$once" 500 8000
near slow threads "$(time_of slow cputime)" 8 70

probe declared --set system.cpuTime=declared
near declared once "$once" 0 1
declared=$(grep -o 'digest [0-9a-f]*' "$log")
expect 0 "$declared" -- squall replay probe.yaml --allow-processes --seed 1 --set system.cpuTime=null

# A recheck repeats threads, processes and spin loops exactly.
expect_outcome 0 '.status == 0' -- squall run probe.yaml --allow-processes -j1 --recheck 100% --set system.options.cpus=2

# ---------------------------------------------------------------------------------------------- interrupts
cp "$root/tests/process/interrupted.py" .
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 0s, limit: 20s}
system:
  model: process
  nodes: 1
  cpuTime: measured
  cpuSpeed: 5%
  options: {protocol: http, port: 8080, command: [python3], ready: {port: 8080}}
load: {ops: {rate: 10/s, arrivals: uniform, duration: 1s}}
client: {timeout: 60s, deadline: none, retry: {maxAttempts: 1}}
thresholds: {latency: ["max < 250ms"]}
accept: [speed-dependent]
seeds: 1
END
# web MODE OPTION...
web()
{
    squall run web.yaml --allow-processes -j1 --recheck 0% --set "system.options.command=[python3, -S, ./interrupted.py, $1, 5000000]" "${@:2}"
}
late='claims("interference") | select(.topic == "late-interrupt")'
once=--set=load.ops.rate=1/s
expect_outcome 3 "$late | .status == 3" -- web thread
advice_works late-interrupt web thread --set system.cpuTime=null --set system.options.cpuPerRequest=1ms
expect_outcome 99 "$late | .expected" -- web thread --set 'accept=[speed-dependent, late-interrupt, early-result]'
expect_outcome 0 "none($late)" -- web clock
expect_outcome 3 "$late | .status == 3" -- web signal $once
expect_outcome 99 "none($late)" -- web plain $once

# ---------------------------------------------------------------------------------------------- costs
probe costly --set system.options.cpuPerSystemCall=10ms
near costly pieces 100000000 100 110

expect 2 @missing-prerequisite -- squall check probe.yaml --set system.cpuTime=null --set system.cpuSpeed=50%
expect 2 -- squall run probe.yaml --allow-processes --set system.options.protocol=redis --set 'load={ops: {utilization: 50%}}'

# The kernel's costs need no load, and hold only for measured time.
costs=--set=system.cpuCosts=./costs.yaml
expect 0 -- squall calibrate probe.yaml --allow-processes $costs
expect 0 cpuPerSystemCall '!cpuPerRequest' -- cat costs.yaml
expect 0 '!@stale-cpu-costs' -- squall check probe.yaml $costs
expect 0 @stale-cpu-costs -- squall check probe.yaml $costs --set system.cpuTime=null

# The measurement replaces a calibrated cost of the program's own code, but not a declared one.
echo 'main: {program: flat, cpuPerProcess: 1s}' >costs.yaml
probe calibrated $costs
near calibrated exec 1000000 0 90
echo 'main: {cpuPerProcess: 1s}' >costs.yaml
probe added $costs
near added exec 1000000 100 400

finish
