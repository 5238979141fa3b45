#!/bin/bash
# The answer of a campaign, in every format, and the width of the summary.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# answers STATUS PATTERN ARGUMENT...: the third line of the summary is the answer, and JSON has the same text.
answers()
{
    status_wanted=$1
    answer=$2
    shift 2
    expect "$status_wanted" -- squall run -j1 --restart --out answered --format json=answer.json "$@"
    grep -EA2 ' configurations? × ' "$log" | sed -n '3s/^  //p' >answer.txt
    holds "the answer of $* is $answer, not $(cat answer.txt)" grep -Eqx -e "$answer" answer.txt
    holds "JSON has the answer of $*" python3 -c 'import json
assert json.load(open("answer.json"))["outcomes"][0]["answer"]["text"] + "\n" == open("answer.txt").read()'
}

# fits COMMAND...: at the default width, only commands exceed 100 columns, and the words are those of a wide summary.
fits()
{
    env -u COLUMNS "$@" >narrow.txt 2>/dev/null
    "$@" >wide.txt 2>/dev/null
    holds "the summary of $* fits" python3 -c 'import sys
narrow, wide = (open(name, encoding="utf-8").read() for name in sys.argv[1:])
assert any(len(line) > 100 for line in wide.splitlines())
assert not [line for line in narrow.splitlines() if len(line) > 100 and "squall re" not in line]
assert set(wide.split()) <= set(narrow.split())
assert all(line in narrow for line in wide.splitlines() if "squall re" in line)' narrow.txt wide.txt
}

answers 0 'No acknowledged write was lost and the history was linearizable in 4 runs without injected faults\.' tiny.yaml
answers 1 'Acknowledged writes were lost in 4 of 4 runs \(at most [0-9]+ in one run\)\. The scenario injected process kill\.' echo.yaml
expect 1 '^Acknowledged writes were lost in 4 of 4 runs' -- squall gate answered --format markdown
answers 99 "With rate=40/s, the threshold 'latency: p\(50\) < 1us' was crossed \(observed: .*\)\. 1 other measurement .*" thresholds.yaml
answers 3 'The result is unknown, because 4 of 4 runs are missing: the time budget ran out\.' tiny.yaml --time-budget 0s
answers 3 'The result is unknown, because 4 of 4 runs had no verdict \(event-limit\)\.' tiny.yaml --set time.eventLimit=200
answers 1 "The expected failure of 'linearizable' was not reproduced in 4 runs\." tiny.yaml --set 'expect={violated: [linearizable]}'
answers 3 "The result is unknown, because the fault 'log' had no effect: no file matched 'log'\." tiny.yaml \
    --set 'faults=[{name: log, kind: IOChaos, action: latency, delay: 1ms, path: log, at: 1s, duration: 500ms}]'

# An expected failure says so.
for quiet in -q -j1; do
    expect 0 'PASS \(exit 0\): expected failure reproduced$' 'failed in 4 of 4 runs, as expected' -- \
        squall run echo.yaml $quiet --set 'expect={violated: [no-lost-acked-write]}' --out meant
done
expect 0 '^PASS \(exit 0\): expected failure reproduced$' -- squall gate meant

# A threshold can be true of a system that serves nothing.
answers 0 "No request succeeded: all [0-9]+ failed\. The threshold 'amplification: .*" tiny.yaml --set 'checks=[]' \
    --set 'faults=[{name: down, kind: NodeChaos, action: kill, at: 0s, duration: forever}]' --set 'thresholds={amplification: ["value < 99"]}'

# Nested values of a sweep are named by what differs.
sed 's/^name: .*/name: nested/' lossy.yaml >nested.yaml
echo 'sweep: {system.options: [{journal: wal, synchronous: full}, {journal: wal, synchronous: normal}]}' >>nested.yaml
answers 1 "With 'synchronous:normal', acknowledged writes were lost .* With 'synchronous:full', no acknowledged write was lost in 3 runs\." \
    nested.yaml --seed 1..3
expect 1 '^    synchronous:full \(options=#1:journal\) +3 +0 ' -- squall gate answered
fits squall gate answered

# Runs whose check was never exercised have not passed.
expect 3 'because no run exercised the check' ' runs +failed +unknown ' ' all runs +4 +0 +4 ' -- \
    squall run tiny.yaml --out idle --set 'checks=[{always: {invariant: sqlite.integrity}}]'

scenario storm.yaml <<'END'
time: {warmup: 2s, limit: 30s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 20ms, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}}
load: {web: {rate: 25/s}}
client: {deadline: none, timeout: 500ms, retry: {backoff: none}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 5s, duration: 4s}]
metastability: {probe: none, within: 12s}
sweep: {client.retry.maxAttempts: [1, 4]}
seeds: 1..3
END
answers 1 'With maxAttempts=4, the system did not recover from the process pause within 51 s in 3 of 3 runs\. With maxAttempts=1, it recovered in 3 of 3 runs, on average after [0-9.]+ s\.' \
    storm.yaml
holds 'attempts per request do not exceed maxAttempts' \
    [ "$(rows answered/results.sqlite "SELECT max(value) BETWEEN 3.8 AND 4 FROM metric WHERE name='metastability.amplification'")" = 1 ]
fits squall gate answered
squall run thirty-shards --seed 1 -j1 --out shards >/dev/null
fits squall gate shards

# Every format carries the error of an invalid scenario.
sed 's/^client:/clients:/' tiny.yaml >typo.yaml
for format in junit tap tap13 json github markdown; do
    squall run typo.yaml --format $format >typo.txt 2>/dev/null
    holds "$format has the error" grep -Eq "typo.yaml(:|&#58;)7(:|&#58;)1.* unknown key 'clients'" typo.txt
done
expect 2 '^::error file=typo.yaml,line=7,' -- squall run typo.yaml --format github

# A known bug is named beside the recovery verdict. Runs that did not exercise a check are not counted as its passes.
scenario known.yaml <<'END'
time: {warmup: 2s, limit: 20s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: normal}}
load: {writes: {rate: 50/s, workload: {recordCount: 500}}}
faults: [{name: blackout, kind: NodeChaos, action: power-loss, at: 6s, duration: 1s}]
checks: [{always: {invariant: no-lost-acked-write}}]
knownDefects: [{check: no-lost-acked-write, library: sqlite 3, reason: no sync}]
metastability: {probe: none, within: 8s}
seeds: 1..4
END
answers 0 'The system recovered .*\. Acknowledged writes were lost in [1-4] of 4 runs, which the scenario lists as a known bug\.' known.yaml
scenario idle.yaml <<'END'
time: {warmup: 4s, limit: 16s}
system: {model: raft, nodes: 3}
load: {writes: {rate: 20/s}}
faults: [{name: cut, kind: NetworkChaos, action: partition, mode: one, at: 7s, duration: 1s}]
checks: [{eventually: {predicate: goodput >= 0.5 * baseline, for: 1s, within: 6s}}]
sweep: {system.nodes: [1, 3]}
seeds: 1..2
END
expect 0 'not exercised in 1 of 2' '!recovered.* in 4 runs' -- squall run idle.yaml

finish
