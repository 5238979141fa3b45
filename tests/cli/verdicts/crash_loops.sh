#!/bin/bash
# The end of a run does not wait for a crash loop that is stuck.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# After the kill, the lock stops the next STARTS starts.
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 240s}
system:
  model: process
  nodes: 1
  healedExits: tolerate
  host: {restart: {policy: always, delay: 100ms, maxDelay: 1m, resetAfter: 10s, limit: unlimited}}
  options:
    protocol: none
    environment: {STARTS: "999"}
    command: [busybox, sh, -c, 'echo >>starts; n=$(busybox wc -l <starts);
                                [ $n = 1 ] || [ $n -gt $((STARTS + 1)) ] || { echo locked; exit 1; }; exec busybox sleep 9999']
faults: [{name: f, kind: NodeChaos, action: kill, at: 5s, duration: 1s}]
checks: [always: process.runs]
accept: [nothing-checked]
seeds: 1
END
expect_outcome 1 'claim("process.runs").status == 1' -- run --out stuck
stored stuck 'SELECT sim_ns < 250e9 FROM run'
# A young loop may still end.
expect 0 -- run --set system.options.environment.STARTS=8 --set time.limit=15s

finish
