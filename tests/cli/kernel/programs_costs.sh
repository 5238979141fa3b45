#!/bin/bash
# The file of CPU costs, and loads that are a utilization of several programs. Nothing here depends on real time.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -D_GNU_SOURCE -pthread -o costs "$root/tests/process/costs.c"
cat >stack.yaml <<'END'
squall: 2
name: stack
time: {warmup: 200ms, limit: 1200ms}
system:
  cpuCosts: ./costs.yaml
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [./costs, serve, 0], ready: {port: 6379}, cpus: 4}}
    - {name: front, model: process, nodes: 1, options: {command: [./costs, relay, 0], ready: {port: 6379}, connections: 4}}
load:
  app: {rate: 100/s, target: front, workload: {updateProportion: 100%}}
client: {timeout: 10s, deadline: none, retry: {maxAttempts: 1}}
checks: [{always: process.runs}]
seeds: 1
END
run=(squall run stack.yaml --allow-processes -j1 --recheck 0%)
# busy GROUP RESOURCE PERCENT
busy()
{
    echo "any(.utilization[]; .group == \"$1\" and .resource == \"$2\" and (.mean * 100 | round) == $3)"
}

expect 2 @unreadable-file 'squall calibrate' -- "${run[@]}"
expect 0 -- squall check stack.yaml --set system.cpuCosts=null

printf 'db: {cpuPerRequest: 4ms}\nfront: {cpuPerRequest: 1ms}\n' >costs.yaml
expect_outcome 0 "$(busy db CPU 10) and $(busy db busiest-thread 40) and $(busy front CPU 10)" -- "${run[@]}"
expect_outcome 0 "$(busy db busiest-thread 20) and $(busy front CPU 10)" -- \
    "${run[@]}" --restart --set system.groups.db.options.cpuPerRequest=2ms

# The bottleneck is one thread of the program behind the target, so the capacity is 250 requests per second.
expect_outcome 0 "(.capacity[0].capacity_per_s | . >= 245 and . <= 250) and $(busy db busiest-thread 80)" -- \
    "${run[@]}" --restart --set load.app.utilization=80%

# Results contain the costs, and a sweep can compare files.
printf 'db: {cpuPerRequest: 1ms}\nfront: {cpuPerRequest: 1ms}\n' >fast.yaml
{ cat stack.yaml && echo 'sweep: {system.cpuCosts: [./costs.yaml, ./fast.yaml]}'; } >both.yaml
expect_outcome 0 "$(busy db busiest-thread 40) and $(busy db busiest-thread 10)" -- squall run both.yaml --allow-processes -j1
expect 0 -- "${run[@]}" --restart --out kept
rm costs.yaml
expect 0 -- squall replay kept/results.sqlite --allow-processes --seed 1

# check STATUS PATTERN CONTENT
check()
{
    printf '%s\n' "$3" >costs.yaml
    expect "$1" "$2" -- squall check stack.yaml
}
check 0 '!@stale-cpu-costs' '{db: {}, front: {}}'
check 0 @stale-cpu-costs '{db: {}}'
check 0 @stale-cpu-costs '{db: {}, front: {}, gone: {cpuPerRequest: 1ms}}'
check 0 @stale-cpu-costs '{db: {program: other}, front: {}}'
check 2 @unknown-key '{db: {command: [sh]}, front: {}}'
check 2 @wrong-type '{db: 1ms}'
check 2 'costs\.yaml:1:' '{db: {cpuPerRequest: fast}, front: {}}'
expect 2 @missing-prerequisite -- squall check tiny.yaml --set system.cpuCosts=./fast.yaml

# The command replaces only a file of costs.
echo 'notes: [mine]' >costs.yaml
expect 2 @wrong-type -- squall calibrate stack.yaml --allow-processes
expect 2 -- squall calibrate stack.yaml --allow-processes --set system.cpuCosts=./stack.yaml
expect 0 mine -- cat costs.yaml

finish
