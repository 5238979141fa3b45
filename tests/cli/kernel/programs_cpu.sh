#!/bin/bash
# CPU costs of programs, and the errors of `squall calibrate`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -D_GNU_SOURCE -pthread -o costs "$root/tests/process/costs.c"

# The probe exits after its work, so the report quotes its last line. The numbers are milliseconds.
cat >probe.yaml <<'END'
squall: 2
name: probe
time: {warmup: 0s, limit: 10s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./costs, probe]}}
checks: [{always: process.runs}]
seeds: 1
END
# probe PATTERN SETTING...
probe()
{
    line=$1
    shift
    expect 1 "$line" -- squall run probe.yaml --allow-processes -j1 --restart --recheck 0% "$@"
}
set=--set=system.options
probe 'calls=100 cputime=100 threads=40[0-9] ' $set.cpuPerSystemCall=100us --recheck 100%
probe 'calls=100 cputime=100 threads=20[0-9] ' $set.cpuPerSystemCall=100us $set.cpus=2
probe 'calls=100 cputime=100 threads=10[0-9] ' $set.cpuPerSystemCall=100us $set.cpus=8
probe 'calls=100 cputime=100 threads=40[0-9] ' $set.cpuPerSystemCall=100us --set system.host.cores=4
probe 'calls=3 cputime=3 threads=12 ' $set.cpuPerSystemCall=3us
probe 'calls=100 cputime=100 ' $set.cpuPerSystemCall=4us --set system.cpuSpeed=4%
probe 'calls=0 cputime=0 threads=0 bytes=100 sockets=0 sleeps=100 forks=1 ' $set.cpuPerKiB=1ms
probe 'bytes=0 sockets=200 sleeps=100 forks=1 ' $set.cpuPerSend=1ms
probe 'bytes=0 sockets=100 sleeps=100 forks=1 ' $set.cpuPerConnection=1ms
probe 'calls=0 .* bytes=0 sockets=0 sleeps=200 ' $set.cpuPerWakeup=1ms
probe 'bytes=0 sockets=0 sleeps=100 forks=51 ' $set.cpuPerProcess=5ms
# A node's messages to itself are no requests.
probe 'bytes=0 sockets=0 sleeps=100 forks=1 ' $set.cpuPerRequest=1ms
probe 'calls=300 ' $set.cpuPerSystemCall=100us \
    --set 'faults=[{name: slow, kind: StressChaos, action: cpu, slowdown: 3x, at: 0s, duration: 9s}]'

# A write is one request, however many parts it has. Ten of them cost 1,000 ms.
probe 'requests=10[0-9][0-9] ' --set 'system={groups: [
    {name: db, model: process, nodes: 1,
     options: {protocol: none, command: [./costs, serve, 0], cpuPerRequest: 100ms}},
    {name: app, model: process, nodes: 1, options: {protocol: none, command: [./costs, ask]}}]}'

# 1 ms per request is a capacity of 1,000 requests per second.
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
run='squall run server.yaml --allow-processes -j1 --restart --recheck 0%'
# shellcheck disable=SC2086
{
    expect 0 '^    CPU +60\.[0-2]% ' -- $run
    # The server has one thread, so more CPUs lower only the mean of the cores.
    expect_outcome 0 '[.utilization[] | [.resource, (.mean * 100 | round)]] == [["CPU", 30], ["busiest-thread", 60]]' -- \
        $run $set.cpus=2
    expect 0 @no-effect "'perMessage'" '^    CPU +60\.[0-2]% ' -- \
        $run --set system.host.cpu.perMessage=1ms
    # The node is killed and paused while it computes.
    expect_outcome 0 '[.faults[].strikes] == [1, 1]' -- $run --recheck 100% --set 'accept=[untested-load]' --set load.app.rate=2000/s --set 'faults=[
        {name: kill, kind: NodeChaos, action: kill, at: 700ms, duration: 100ms},
        {name: pause, kind: NodeChaos, action: pause, at: 1200ms, duration: 100ms}]'
}
sed 's|rate: 600/s|utilization: 50%|' server.yaml >share.yaml
expect 0 '^    app +(99[0-9]|1000)/s +50\.0% ' -- squall run share.yaml --allow-processes -j1 $set.connections=1
expect 2 @unknown-capacity "'squall calibrate'" -- squall run share.yaml --allow-processes $set.cpuPerRequest=0s

# Under overload, requests wait in the sockets. The node's inbox has room for only one.
expect 0 ' [1-9][0-9][0-9] requests in one read' -- \
    squall replay server.yaml --allow-processes --seed 1 --program-log --set load.app.rate=3000/s \
    --set system.host.queue.limit=1 # not squall's wording

sed 's/ready: {port: 6379}, //' server.yaml >unready.yaml
expect 3 @no-requests '!cpuPer' -- \
    squall calibrate unready.yaml --allow-processes "$set.command=[sleep, 1000]"
expect 3 @not-calibrated "'process.runs'" '!cpuPer' -- \
    squall calibrate unready.yaml --allow-processes "$set.command=[sleep, 2]"
expect 2 @too-small '--rounds.* 3$' -- squall calibrate server.yaml --allow-processes --rounds 2
expect 2 @missing-load -- squall calibrate probe.yaml --allow-processes
expect 2 @processes-not-allowed -- squall calibrate server.yaml
expect 2 @unsupported-scenario -- squall calibrate tiny.yaml

finish
