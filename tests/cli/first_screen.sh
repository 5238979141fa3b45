#!/bin/bash
# The top of the HTML report, the marks in its timeline, and the causes in failure stories.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# Prints the page up to its second heading: the question, the answer and the first chart.
top()
{
    awk '/<h2/ && ++headings == 2 { exit } { print }' "$1/report/index.html"
}

cat >unsynced.yaml <<'EOF'
squall: 2
name: unsynced
description: A long text. Its second sentence belongs further down.
time: {warmup: 1s, limit: 4s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: off}}
load: {writes: {rate: 50/s, workload: {updateProportion: 80%, recordCount: 20}}}
faults:
  - {name: erase, kind: NodeChaos, action: wipe, at: 2s, duration: 500ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..4
EOF
expect 1 '^FAIL' -- squall run unsynced.yaml -j1 --out lost
expect 0 index.html -- squall report lost
expect 0 'class="question">A long text' 'class="answer">.*4 of 4 runs' 'System: sqlite-single \(1 node\)' \
    'Injected faults: wipe' 'Timeline of a failed run' 'class="mark".*data loss detected' \
    '!second sentence' '!different runs' -- top lost
expect 0 'second sentence' 'failed in 4 of 4 runs' 'erase: wipe of n1, until 2.5s' -- cat lost/report/index.html
first=$(top lost | sed -n 's/.*<figure id="plot-\([^"]*\)".*/\1/p')
expect 0 'data loss detected' 'lost write sent' '^set arrow from first 2\.[5-9]' '^set arrow from first 1\.' -- \
    cat "lost/report/plot/$first.gp"

cat >storm.yaml <<'EOF'
squall: 2
name: storm
time: {warmup: 2s, limit: 20s}
system: {model: server, nodes: 1, options: {serviceTime: 33ms, queueLimit: 0}, host: {queue: {limit: 100000}}}
load: {requests: {rate: 20/s}}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 3}}
faults:
  - {name: stall, kind: NodeChaos, action: pause, at: 4s, duration: 5s}
metastability: {trigger: stall, within: 8s, probe: {kind: shed, to: 10%, for: 60s}}
seeds: 1
EOF
expect 1 '^FAIL' -- squall run storm.yaml -j1 --out stalled
expect 0 index.html -- squall report stalled
expect 0 'class="question">Does server \(1 node\) recover' 'id="plot-arms-1-1"' \
    '<path class="control" d="M[0-9. ]+L' '<path class="answered" d="M[0-9. ]+L' '!class="mark"' -- top stalled

# Requests that are in flight when a run ends have not timed out.
expect 0 ', cut off by the end of the run$' '!no response yet' -- squall trace storm.yaml --window 19.9s..21s
expect 0 ', no response yet$' '!cut off' -- squall trace storm.yaml --window 15s..15.2s
squall replay storm.yaml --arm trigger --trace text --from 19s >events 2>&1
expect 0 ' -> cut off by the end of the run' ' -> timeout' -- cat events

finish
