#!/bin/bash
# The metric `outage`, on a single server that is unreachable for a known time.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >cut.yaml <<'END'
squall: 2
name: cut
time: {warmup: 1s, limit: 12s}
system: {model: server, nodes: 1}
client: {timeout: 100ms, deadline: 100ms, retry: {maxAttempts: 1}}
load: {steady: {executor: constant-arrival-rate, rate: 50/s}}
faults:
  - {name: short, kind: NodeChaos, action: kill, at: 2s, duration: 1s}
  - {name: long, kind: NodeChaos, action: kill, at: 5s, duration: 3s}
thresholds: {success: ["rate > 1%"]}
seeds: 1..3
END

# run EXPRESSIONS [OPTION...]
run()
{
    expressions=$1
    shift
    squall run cut.yaml --set "thresholds={outage: [$expressions]}" "$@"
}

# Stored runs lack the metric, so they are run again.
expect 0 -- squall run cut.yaml
expect 0 'outage' -- run 'min > 2.95s, avg < 3.1s @ 95%, max < 3.1s'
expect 99 'outage.* 3(\.0[0-9])?s' -- run 'max < 2s'

# An outage that lasts until the end satisfies no limit, also in stored results and in JSON.
expect 99 'outage.*never' -- run 'max < 1h, avg < 1h @ 95%' --set faults.long.duration=forever --out forever
expect 99 'outage.*never' -- squall gate forever
run 'max < 1h, avg < 1h @ 95%' --set faults.long.duration=forever --out forever --format=json=forever.json >"$log" 2>&1
expect 0 -- python3 -c 'import json; json.load(open("forever.json"), parse_constant=lambda name: 1 / 0)'

# Operations that still hang at the end have waited for 5.5 s, which is longer than the first outage.
expect 99 'outage.* 5\.(4[0-9]|5)s' -- run 'max < 4s' --out hung \
    --set 'client={timeout: 1h, deadline: none, retry: {maxAttempts: 1}}' --set 'faults=[
        {name: first, kind: NodeChaos, action: pause, at: 2s, duration: 3s},
        {name: last, kind: NodeChaos, action: pause, at: 6500ms, duration: forever}]'

# Idle time is no outage.
expect 0 -- run 'max < 100ms' --set 'faults=[]' --set load.steady.rate=0.5/s --out idle
finish
