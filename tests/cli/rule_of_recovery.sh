#!/bin/bash
# What a scenario can tolerate under the rule for recovery. tests/verdicts/ covers the defects and quirks themselves.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o flaky.so "$root/tests/verdicts/plugin.c"
cat >flaky.yaml <<'END'
squall: 2
name: flaky
time: {limit: 40s}
system: {model: ./flaky.so, nodes: 1, options: {later: 200}}
load: {users: {rate: 30/s}}
client: {retry: {maxAttempts: 1}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 10s, duration: 1s}]
seeds: 1
END
flaky() { squall run flaky.yaml -j1 --recheck 0% "$@"; }
unseen='[.tested[].topic] | index("recovery") != null'

# After the restart, a fifth of the requests fail. The thresholds are applied to the same stored run.
expect_outcome 0 "$unseen | not" -- flaky --set 'thresholds={success: ["rate > 50%"]}'
expect_outcome 3 '[claims("untested").name] == ["untested-load: users"]' -- flaky
expect 3 -- flaky --set 'thresholds={latency: ["p(50) < 100ms"]}'
expect_outcome 0 "$unseen" -- flaky --set system.options.later=0

# Retries hide a dead replica from every threshold. Only `accept` tolerates it, and it needs a new run under a check.
hidden=(--set system.nodes=2 --set system.options.later=1000
    --set 'client={route: round-robin, retry: {maxAttempts: 3, elsewhere: true, retryOn: [overloaded, connection-refused, timeout]}}')
check=(--set 'checks=[eventually: {predicate: goodput >= 0.9 * baseline}]')
expect 3 -- flaky "${hidden[@]}" --set 'thresholds={success: ["rate > 50%"]}'
expect 0 -- flaky "${hidden[@]}" "${check[@]}" --set 'accept=["untested-load: users"]'
expect 1 -- flaky "${hidden[@]}" "${check[@]}"
# A node gets 8 s.
expect 0 -- flaky "${hidden[@]}" --set time.limit=18500ms
expect 3 -- flaky "${hidden[@]}" --set time.limit=20s

# A load that grows beyond the capacity is not the fault's doing. A retry storm is, although its few successes are fast.
server=(--set system.model=server --set 'system.options={serviceTime: 10ms}' --set faults.crash.action=pause)
expect 0 -- flaky "${server[@]}" --set system.options.queueLimit=10 --set 'load.more={rate: 100/s, startTime: 11s}'
expect 3 -- flaky "${server[@]}" --set load.users.rate=80/s --set faults.crash.duration=5s \
    --set 'client={timeout: 1s, deadline: none, retry: {maxAttempts: 4}}'
finish
