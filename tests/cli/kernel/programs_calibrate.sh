#!/bin/bash
# `squall calibrate`. CI passes squall-recorded, whose CPU times are constants, and `make soak` measures real CPU time.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -O1 -D_GNU_SOURCE -pthread -o costs "$root/tests/process/costs.c" || exit 2
cat >server.yaml <<'END'
squall: 2
name: server
time: {warmup: 500ms, limit: 2s}
system:
  model: process
  nodes: 1
  options: {command: [./costs, serve, 0], ready: {port: 6379}, connections: 4, cpuPerRequest: 1ms}
load:
  app: {rate: 600/s, workload: {updateProportion: 100%}}
client: {timeout: 10s, deadline: none, retry: {maxAttempts: 1}}
checks: [{always: process.runs}]
seeds: 1
END
set=--set=system.options

# On a busy machine, squall rightly refuses to print costs and advises more rounds. This function follows that advice.
# It retries no other failure.
calibrate()
{
    local rounds status
    for rounds in 4 8 16 32 32; do
        SQUALL_DIAGNOSTICS=$diagnostics squall calibrate server.yaml --allow-processes --rounds $rounds "$@" >attempt 2>&1
        status=$?
        has_diagnostic @noisy-measurement || has_diagnostic @poor-fit || break
    done
    cat attempt
    return $status
}

# All bounds on times are lower bounds, which a busy machine cannot break. No CPU runs 20,000 rounds of the server's loop in
# less than 2 us, or 100 times as many in 200 us. The wakeups per request are counts.
expect 0 '^    cpuPerRequest: (([2-9]|[1-9][0-9]+)(\.[0-9]+)?us|[0-9.]+ms)$' '^    cpuPerSend: [1-9]' '^    # cpuPerProcess ' \
    '^ +1 +1\.00 ' '^ +32 +0\.0[0-9] ' -- calibrate $set.connections=50 "$set.command=[./costs, serve, 20000]"
[[ $squall_path != *-recorded ]] || shows '^    cpuPerRequest: 6(3|2\.9)us$' '^    cpuPerWakeup: 27\.6us$'
{ sed '/^  options:/,$d' server.yaml && echo '  options:' && grep '^    cpuPer' "$log" &&
    echo '    command: [./costs, serve, 0]' && sed -n '/^load:/,$p' server.yaml; } >pasted.yaml
expect_outcome 0 'any(.utilization[]; .resource == "CPU" and .mean > 0.001)' -- squall run pasted.yaml --allow-processes -j1
expect 0 '^    cpuPerProcess: ([2-9][0-9][0-9]us|[0-9.]+ms)$' -- calibrate "$set.command=[./costs, fork, 20000]"
# A server that closes each connection cannot be paced by holding its requests back.
expect 0 '^    cpuPerRequest: [1-9]' -- calibrate --set 'load.app={rate: 1/s}' \
    "$set={protocol: http, port: 6379, ready: {port: 6379}, command: [./costs, http, 100000]}"

# One command measures the program behind the target too, and skips a one-shot program. The cases check only which costs exist.
cat >server.yaml <<'END'
squall: 2
name: stack
time: {warmup: 100ms, limit: 300ms}
system:
  cpuCosts: ./costs.yaml
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [./costs, serve, 50000], ready: {port: 6379}}}
    - {name: migrate, model: process, nodes: 1, options: {protocol: none, command: ['true'], oneShot: true}}
    - name: front
      model: process
      nodes: 1
      options: {command: [./costs, relay, 50000], ready: {port: 6379}, connections: 4, after: {migrate: completed}}
load:
  app: {utilization: 50%, target: front, workload: {updateProportion: 100%}}
checks: [{always: process.runs}]
seeds: 1
END
expect 0 -- calibrate
expect 0 '^2$' -- grep -c '^  cpuPerRequest: [1-9]' costs.yaml
expect 0 '!@stale-cpu-costs' -- squall check server.yaml
expect_outcome 0 '[.utilization[] | select(.resource == "CPU") | .group] == ["db", "front"]' -- \
    squall run server.yaml --allow-processes -j1 --set load.app.rate=100/s
echo >>costs
expect 0 @stale-cpu-costs "'db'" "'front'" -- squall check server.yaml

finish
