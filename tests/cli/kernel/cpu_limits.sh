#!/bin/bash
# The option `cpuQuota`: throttling, the files of the control group, and the limits of Compose.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -pthread -o locks "$root/tests/process/locks.c"
cat >server.yaml <<'END'
squall: 2
name: server
time: {warmup: 200ms, limit: 2200ms}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 8080, command: [./locks, before, 0], ready: {port: 8080}}
load: {ops: {vus: 4}}
client: {timeout: 2s, deadline: none, retry: {maxAttempts: 1}}
checks: [{always: process.runs}]
accept: [ignored-locks, unfinished-requests]
seeds: 1
END
set=--set=system.options
run()
{
    squall run server.yaml --allow-processes -j1 --restart --recheck 0% "$@"
}
# busy RESOURCE LOW HIGH
busy()
{
    echo "any(.utilization[]; .resource == \"$1\" and .mean >= $2 and .mean <= $3)"
}

# ---------------------------------------------------------------------------------------------- throttling
flat=(run "$set.cpuPerRequest=2ms")
expect_outcome 0 "$(busy CPU 0.29 0.31) and $(busy CPU-quota 0.97 1)" -- "${flat[@]}" "$set.cpuQuota=30ms" --recheck 100% \
    --set 'thresholds={goodput: ["rate > 145/s", "rate < 155/s"], latency: ["med < 10ms", "max > 70ms"]}'
# Four threads use the same quota in a quarter of the time, and then stall for longer.
expect_outcome 0 "$(busy CPU-quota 0.97 1)" -- "${flat[@]}" "$set.cpuQuota=40ms" "$set.cpus=4" \
    --set 'thresholds={goodput: ["rate > 190/s", "rate < 210/s"], latency: ["max > 85ms", "max < 100ms"]}'
expect_outcome 0 "$(busy CPU 0.37 0.38)" -- "${flat[@]}" "$set.cpuQuota=150ms" "$set.cpus=4"
# A load below the quota runs at full speed.
light=(--set 'load.ops={rate: 50/s, arrivals: uniform}')
expect_outcome 0 "$(busy CPU-quota 0.48 0.52)" -- "${flat[@]}" "${light[@]}" "$set.cpuQuota=20ms" --set 'thresholds={latency: ["max < 5ms"]}'
expect_outcome 0 'all(.utilization[]; .resource != "CPU-quota")' -- "${flat[@]}" "${light[@]}"
# The node is killed and paused while it is throttled.
expect_outcome 0 '[.faults[].strikes] == [1, 1]' -- "${flat[@]}" "$set.cpuQuota=1ms" "$set.cpus=2" --recheck 100% --set 'faults=[
    {name: kill, kind: NodeChaos, action: kill, at: 500ms, duration: 100ms},
    {name: pause, kind: NodeChaos, action: pause, at: 1200ms, duration: 150ms}]'
expect_outcome 0 "$(busy CPU 0.19 0.21) and $(busy CPU-quota 0.97 1)" -- run --set system.cpuTime=measured "$set.cpuQuota=20ms" \
    --set system.cpuSpeed=25% "$set.command=[./locks, before, 500000]" --recheck 100%

# With too low a cost, the quota shrinks the capacity against which the real CPU time is evaluated.
free=(run "$set.command=[./locks, before, 1500000]" --set 'load.ops={rate: 30/s, arrivals: uniform}'
    --set 'thresholds={latency: ["max < 150ms"]}' --set time.limit=1200ms "$set.cpuPerRequest=1us")
expect_outcome 3 'claims("interference") | select(.topic == "ignored-cpu") | .status == 3' -- "${free[@]}" "$set.cpuQuota=1ms"
expect_outcome 0 -- "${free[@]}"

for quota in 999us 6401ms; do
    expect 2 @invalid-option -- squall check server.yaml "$set.cpuQuota=$quota"
done
expect 0 @no-effect -- squall check server.yaml "$set.cpuQuota=101ms"
expect 0 '!@no-effect' -- squall check server.yaml "$set.cpuQuota=101ms" "$set.cpus=2"

# ---------------------------------------------------------------------------------------------- the control group
cat >files.sh <<'END'
cd /sys/fs/cgroup || { echo "absent $(grep -c cgroup /proc/self/mountinfo)"; exit; }
echo "max=$(cat cpu.max) cpus=$(cat cpuset.cpus.effective) type=$(stat -fc %T .) $(grep -c '^cpu' /proc/cgroups)"
grep cgroup2 /proc/self/mountinfo
cat cpu.stat
END
files()
{
    squall replay server.yaml --allow-processes --seed 1 --program-log --set load=null --set checks=null --set client=null \
        --set 'system.options={protocol: none, command: [sh, ./files.sh], oneShot: true, cpus: 3, cpuPerProcess: 10ms}' "$@"
}
expect 0 'max=25000 100000 cpus=0-2 type=cgroup2fs 3' ' / /sys/fs/cgroup .* - cgroup2 ' 'nr_throttled [1-9]' 'throttled_usec [1-9]' -- \
    files "$set.cpuQuota=25ms" # not squall's wording
expect 0 'nr_throttled 0' -- files "$set.cpuQuota=250ms" # not squall's wording
expect 0 'absent 0' -- files                             # not squall's wording

# ---------------------------------------------------------------------------------------------- Compose
printf 'squall: 2\nname: limits\nsystem: {compose: {files: ./compose.yaml}}\n' >limits.yaml
# limits STATUS KEYS PATTERN...
limits()
{
    printf 'services: {app: {image: app, %s}}\n' "$2" >compose.yaml
    expect "$1" "${@:3}" -- squall check --normalise limits.yaml
}
limits 0 'cpus: .5' 'cpuQuota: "?50(000us|ms)' 'cpus: "?1\b'
limits 0 'cpus: "2.25", cpuset: "0-3,2,8"' 'cpuQuota: "?225(000us|ms)' 'cpus: "?5\b'
limits 0 'cpus: 8, cpuset: "0,1"' 'cpuQuota: "?200(000us|ms)' '!@no-effect'
limits 0 'cpu_quota: -1, cpus: 0' '!cpuQuota: "?[1-9]'
limits 0 'cpu_quota: 75000, cpu_period: 50000' 'cpuQuota: "?150(000us|ms)' 'cpus: "?2\b' @unenforced-compose-key
limits 0 'cpuset: all' @unenforced-compose-key
limits 2 'cpu_quota: 75000, cpu_period: 500000' @unsupported-compose-key
limits 2 'cpu_quota: 75000, cpus: 1' @unsupported-compose-key
limits 2 'cpu_quota: much' @unsupported-compose-key
limits 2 'cpus: half'
limits 0 'mem_limit: 1.5g' 'memoryLimit: "?(1610612736B|1536MiB|1.5GiB)' @unenforced-compose-key
limits 0 'deploy: {resources: {limits: {memory: 64M}}}' 'memoryLimit: "?(67108864B|64MiB)'

# A service without a limit could use more CPUs than the one that it gets. Each request needs about 25 ms.
expect 0 -- "$root/scenarios/compose/make-image.sh" images app "$PWD/locks"
echo 'services: {app: {image: app, command: [locks, before, "1000000"], expose: [8080]}}' >compose.yaml
cat >unlimited.yaml <<'END'
squall: 2
name: unlimited
time: {warmup: 0s, limit: 1s}
system:
  compose: {files: ./compose.yaml, imagePath: ./images}
  cpuTime: measured
  cpuSpeed: 5%
  cpuReference: 20ms
  groups: {app: {options: {protocol: http, ready: {port: 8080}}}}
load: {ops: {target: app, vus: 2}}
client: {timeout: 60s, deadline: none, retry: {maxAttempts: 1}}
thresholds: {goodput: ["rate > 5000/s"]}
accept: [speed-dependent, late-interrupt, early-result, unfinished-requests]
seeds: 1
END
unknown='claims("interference") | select(.topic == "unknown-cpus")'
unlimited=(squall run unlimited.yaml --allow-processes -j1 --recheck 0%)
expect_outcome 3 "$unknown | .status == 3" -- "${unlimited[@]}"
replays_doubt unknown-cpus
expect 3 unknown-cpus -- squall gate out/unlimited
expect_outcome 99 "$unknown | .expected" -- "${unlimited[@]}" --set 'accept=[speed-dependent, late-interrupt, unknown-cpus]'
expect_outcome 99 "none($unknown)" -- "${unlimited[@]}" --set system.groups.app.options.cpus=1
advice_works unknown-cpus "${unlimited[@]}" --set system.groups.app.options.cpus=1
expect_outcome 0 "none($unknown)" -- "${unlimited[@]}" --set 'thresholds={goodput: ["rate > 1/s"]}'

# At a low load, and under a limit, more CPUs can remove only the time for which a request computes.
light=("${unlimited[@]}" --set 'load.ops={target: app, rate: 2/s, arrivals: uniform}' --set time.limit=3s
    --set 'network.default={latency: 100ms, jitter: 0s}' --set 'thresholds={latency: ["p50 < 205ms"]}')
expect_outcome 3 "$unknown | .status == 3" -- "${light[@]}"
expect_outcome 3 "$unknown | .status == 3" -- "${light[@]}" --set system.groups.app.options.cpus=1 --set system.groups.app.options.cpuQuota=100ms
expect_outcome 99 "none($unknown)" -- "${light[@]}" --set system.groups.app.options.cpus=4 --set system.groups.app.options.cpuQuota=100ms
expect_outcome 99 "none($unknown)" -- "${light[@]}" --set 'thresholds={latency: ["p50 < 100ms"]}'

# The same holds for fixed costs, unless the CPU has been idle or a quota is the limit.
sed -i '/cpuTime:/d; /cpuSpeed:/d; /cpuReference:/d; s/speed-dependent, late-interrupt, early-result, //' unlimited.yaml
app=--set=system.groups.app.options
fixed=("${unlimited[@]}" --set 'system.groups.app.options.command=[locks, before, "1"]' "$app.cpuPerRequest=20ms")
expect_outcome 3 "$unknown | .status == 3" -- "${fixed[@]}"
expect_outcome 3 "$unknown | .status == 3" -- "${fixed[@]}" --set system.groups.app.host.cores=4
expect_outcome 99 "none($unknown)" -- "${fixed[@]}" $app.cpus=1
expect_outcome 99 "none($unknown)" -- "${fixed[@]}" $app.cpuQuota=80ms
expect_outcome 99 "none($unknown)" -- "${fixed[@]}" --set 'load.ops={target: app, rate: 10/s, arrivals: uniform}'

finish
