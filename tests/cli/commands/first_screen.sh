#!/bin/bash
# The top of the HTML report, the marks in its timeline, and the causes in failure stories.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Prints the page up to its first fold: the finding, its picture and the rest of the answer.
top()
{
    sed '/<details class="fold"/,$d' "$1/report/index.html"
}

# The distinct ends of the lines about requests.
endings()
{
    sed -n 's/.* key [0-9 :=]*, //p' | sort -u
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
expect 0 'class="question">A long text' 'class="finding">.*4 [a-z]+ 4 ' 'sqlite [0-9].*sqlite-single' ': wipe' '!second sentence' -- top lost
expect 0 'class="mark"' 'second sentence' 'erase: wipe [a-z]+ n1, .* 2.5s' -- cat lost/report/index.html
holds 'the story precedes the details and the charts' test "$(top lost | grep -oE 'id="(story|tested|plot)' | head -1)" = 'id="story'
first=$(grep -om 1 'plot-timeline-[0-9a-f-]\+' lost/report/index.html | cut -d - -f 2-)
expect 0 '^set arrow from first 2\.[5-9]' '^set arrow from first 1\.' -- \
    cat "lost/report/plot/$first.gp"
snapshot marks sh -c "sed -n '/^set arrow from first/,\$p' | grep '^set label' | cut -d \\' -f 2 | head -n 2"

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
expect 0 'class="outcome bad"' 'id="plot-arms-1-1"' \
    '<path class="control" d="M[0-9. ]+L' '<path class="answered" d="M[0-9. ]+L' '!class="mark"' -- top stalled

# Requests that are in flight when a run ends have not timed out.
expect 0 -- squall trace storm.yaml --window 19.9s..21s
snapshot end-of-run endings
expect 0 -- squall trace storm.yaml --window 15s..15.2s
snapshot end-of-window endings
expect 0 ' -> timeout' -- squall replay storm.yaml --arm trigger --trace text --from 19s
snapshot outcomes sh -c "grep -o ' -> [a-z][a-z ]*' | sort -u"

finish
