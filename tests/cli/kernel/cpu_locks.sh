#!/bin/bash
# Locks limit the throughput of programs with several CPUs, or put their timing verdicts in doubt.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -O1 -pthread -o locks "$root/tests/process/locks.c"
expect 0 -- "${CC:-cc}" -O1 -pthread -static -o static "$root/tests/process/locks.c"
expect 0 -- "${CC:-cc}" -O1 -pthread -DATOMIC -o atomic "$root/tests/process/locks.c"
expect 0 -- "${CC:-cc}" -O1 -pthread -DATOMIC -shared -fPIC -o libown.so "$root/tests/process/locks.c"
expect 0 -- "${CC:-cc}" -O1 -pthread -o linked "$root/tests/process/locks.c" -Wl,--no-as-needed "$PWD/libown.so"
cp "$root/tests/process/locks.py" .
cat >server.yaml <<'END'
squall: 2
name: server
time: {warmup: 100ms, limit: 700ms}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 8080, command: [./locks, inside, 0], ready: {port: 8080}, cpus: 4}
load: {ops: {vus: 16}}
client: {timeout: 2s, deadline: none, retry: {maxAttempts: 1}}
checks: [{always: process.runs}]
accept: [unfinished-requests]
seeds: 1
END
set=--set=system.options
run()
{
    squall run server.yaml --allow-processes -j1 --restart --recheck 0% "$@"
}
# cores LOW HIGH: the node keeps this many of its 4 cores busy.
cores()
{
    echo "any(.utilization[]; .resource == \"CPU\" and .mean * 4 >= $1 and .mean * 4 <= $2)"
}
doubt='claims("interference") | select(.topic == "ignored-locks")'
timed=(--set 'thresholds={goodput: ["rate > 1/s"]}')

# ---------------------------------------------------------------------------------------------- flat costs
flat=(run "$set.cpuPerRequest=5ms")
python=("${flat[@]}" "${timed[@]}" --set 'accept=[unfinished-requests, ignored-cpu]')
expect_outcome 0 "$(cores 0.98 1.02)" "none($doubt)" -- "${python[@]}" "$set.command=[python3, -S, ./locks.py, 1, 0]" --recheck 100%
expect_outcome 0 "$(cores 1.9 2.02)" "none($doubt)" -- "${python[@]}" "$set.command=[python3, -S, ./locks.py, 2, 0]"

# Only a passing timing verdict is in doubt.
expect_outcome 0 "$(cores 3.9 4)" "none($doubt)" -- "${flat[@]}"
expect_outcome 3 "$doubt | .status == 3" -- "${flat[@]}" "${timed[@]}"
for mode in processes reserved file; do
    expect_outcome 3 "$doubt | .status == 3" -- "${flat[@]}" "${timed[@]}" "$set.command=[./locks, $mode, 0]"
done
expect_outcome 0 "none($doubt)" -- "${flat[@]}" "${timed[@]}" "$set.command=[./locks, forked, 0]"
expect_outcome 99 "none($doubt)" -- "${flat[@]}" --set 'thresholds={goodput: ["rate > 900/s"]}'
expect_outcome 0 "none($doubt)" -- "${flat[@]}" "${timed[@]}" "$set.cpus=1"

# Threads that overlap briefly put only a close threshold on latency in doubt.
light=("${flat[@]}" --set 'load.ops={rate: 80/s, arrivals: poisson}')
expect_outcome 0 "none($doubt)" -- "${light[@]}" --set 'thresholds={latency: ["max < 100ms"], success: ["rate > 99%"]}'
expect_outcome 3 "$doubt | .status == 3" -- "${light[@]}" --set 'thresholds={latency: ["max < 8ms"]}'
expect_outcome 99 -- "${light[@]}" --set 'thresholds={latency: ["max < 8ms"]}' "$set.cpus=1"

# ---------------------------------------------------------------------------------------------- measured time
# A slow CPU saves real time.
measured=(run --set system.cpuTime=measured --set system.cpuSpeed=10%)
for mode in inside writer waiting semaphore standard batch; do
    expect_outcome 0 "$(cores 0.9 1.3)" -- "${measured[@]}" "$set.command=[./locks, $mode, 500000]" --recheck 100%
done
expect_outcome 0 "$(cores 0.9 1.4)" -- "${measured[@]}" "$set.command=[python3, -S, ./locks.py, 1, 20000]"
expect_outcome 0 "$(cores 3 4)" -- "${measured[@]}" "$set.command=[./locks, trying, 500000]"
expect_outcome 0 "$(cores 3 4)" "none($doubt)" -- "${measured[@]}" "${timed[@]}" "$set.command=[./locks, before, 500000]"
expect_outcome 3 "$doubt | .status == 3" -- "${measured[@]}" "${timed[@]}" "$set.command=[./static, inside, 500000]"
# Atomic instructions count in the program and in its libraries, even if it also uses the locks of libc.
expect_outcome 3 "$doubt | .status == 3" -- "${measured[@]}" "${timed[@]}" "$set.command=[./atomic, atomic, 500000]"
expect_outcome 3 "$doubt | .status == 3" -- "${measured[@]}" "${timed[@]}" "$set.command=[./linked, before, 500000]"
for mode in spinning processes; do
    expect_outcome 3 "$doubt | .status == 3" -- "${measured[@]}" "${timed[@]}" "$set.command=[./locks, $mode, 500000]"
done
expect_outcome 0 "$(cores 3.6 4)" -- "${measured[@]}" "$set.command=[./locks, logging, 500000]"
expect 0 'served 1 2 3 4 5 0\.25$' -- squall replay out/server --allow-processes --seed 1 --program-log

finish
