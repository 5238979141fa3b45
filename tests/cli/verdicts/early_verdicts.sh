#!/bin/bash
# The verdict comes first: squall spends no runs on a failure that is already clear.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

scenario storm.yaml <<'END'
time: {limit: 40s}
system: {model: server, nodes: 1, options: {serviceTime: 50ms, serviceLaw: deterministic}}
load: {users: {rate: 15/s}}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 4, backoff: none}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 15s, duration: 5s}]
seeds: 1
END
checked='--set=checks=[eventually: {predicate: goodput >= 0.9 * baseline}]'
expect 1 -- squall run storm.yaml "$checked" --out whole
stored whole 'SELECT count(*) > 0 FROM arm'
expect_outcome 1 '[.failures[].reason] == ["recovers"]' -- squall run storm.yaml "$checked" --fail-fast --out fast
stored fast 'SELECT count(*) = 0 FROM arm'
# Here only the diagnosis can fail the run.
expect_outcome 1 '[.failures[].reason] == ["metastable"]' -- squall run storm.yaml --fail-fast

# The run ends before the backlog has drained, but the threshold gets the real time.
expect 0 -- squall run storm.yaml --set client.retry.maxAttempts=1 --set time.limit=24s --set 'thresholds={recovery: [max < 20s]}' --out short
stored short 'SELECT recovery_ns BETWEEN 8e9 AND 15e9 FROM run'

# A fixed rate cannot exceed its baseline, although every request succeeds.
expect_outcome 1 '[.failures[].reason] == ["recovers"]' -- squall run storm.yaml --set client.retry.maxAttempts=1 \
    --set time.limit=60s --set 'checks=[eventually: {predicate: goodput >= 1.2 * baseline}]'

# No queue sheds load unless the scenario limits it.
fast=(storm.yaml --set system.options.serviceTime=2ms --set load.users.rate=300/s --set client.timeout=3s --set faults.stall.duration=12s)
expect_outcome 1 '[.failures[].reason] == ["metastable"]' -- squall run "${fast[@]}"
expect 0 -- squall run "${fast[@]}" --set system.host.queue.limit=1000

# A collapse needs no fault, but a threshold may measure it.
overloaded=(storm.yaml --set 'faults=[]' --set load.users.rate=22/s)
expect_outcome 3 '.claims[.answer.claim].topic == "untested-load"' -- squall run "${overloaded[@]}"
expect 0 -- squall run "${overloaded[@]}" --set 'thresholds={success: [rate < 50%]}'

has_programs || finish
scenario boot.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'echo $WORD; [ $WORD = up ] && exec sleep 9'], ready: {log: up}, environment: {WORD: down}}}
checks: [always: process.runs]
seeds: 1..40
END
expect 1 -- squall run boot.yaml --allow-processes -j1 --out stopped
stored stopped 'SELECT count(*) = 3 FROM run'
expect 1 -- squall run boot.yaml --allow-processes -j1 --set system.options.ready=null --set system.options.protocol=redis \
    --set 'load={users: {rate: 5/s}}' --out unawaited
stored unawaited 'SELECT count(*) = 3 FROM run'
echo 'sweep: {system.options.environment.WORD: [down, up]}' >>boot.yaml
expect 1 -- squall run boot.yaml --allow-processes -j1 --seed 1..5 --out swept
stored swept 'SELECT count(*) = 10 FROM run'

finish
