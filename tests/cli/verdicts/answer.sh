#!/bin/bash
# The answer of a campaign, in every format, and the width of the summary.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The wording of a count in parentheses depends on the count, and so on the host's SQLite.
plain_answer()
{
    answer | sed 's/ ([^):]*N[^):]*)//g'
}

# answers NAME STATUS FILTER... -- ARGUMENT...: the third line of the summary is the answer, and JSON has the same text.
# In a filter, `cited` is the claim that the answer is about.
answers()
{
    local name=$1 filters=() i
    for ((i = 3; i <= $#; i++)); do
        [ "${!i}" != -- ] || break
        filters+=("def cited: .claims[.answer.claim]; ${!i}")
    done
    expect_outcome "$2" "${filters[@]}" -- squall run -j1 --restart --out answered "${@:i+1}"
    snapshot "$name" plain_answer
    answer_text=$(grep -A2 ' × ' "$log" | sed -n '3s/^  //p')
    holds "JSON has the answer of $name" grep -qF "\"answer\":{\"text\":\"$answer_text\"," "$json"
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

answers passed 0 '.answer.question == "correctness"' '.runs == 4' -- tiny.yaml
answers lost-writes 1 'cited | is({name: "no-lost-acked-write", status: 1})' '.failing == 4' -- echo.yaml
expect 1 "^${answer_text%% (*}" -- squall gate answered --format markdown
answers threshold 99 'cited.name == "latency: p(50) < 1us"' '.answer | is({question: "threshold", cell: 0})' \
    '.answer.text | contains("rate=40/s")' -- thresholds.yaml
answers time-budget 3 '.missing == 4' 'cited.kind == "seeds"' -- tiny.yaml --time-budget 0s
answers event-limit 3 'cited | is({kind: "interference", topic: "event-limit"})' -- tiny.yaml --set time.eventLimit=200
answers not-reproduced 1 'cited | is({kind: "expectation", name: "linearizable"})' -- tiny.yaml --set 'expect={violated: [linearizable]}'
answers idle-fault 3 'cited | is({kind: "fault", name: "log", gap: "nothing-exposed"})' -- tiny.yaml \
    --set 'faults=[{name: log, kind: IOChaos, action: latency, delay: 1ms, path: log, at: 1s, duration: 500ms}]'

# An expected failure says so.
for quiet in -q -j1; do
    expect_outcome 0 'claim("no-lost-acked-write") | select(.kind == "check").expected' '.answer.remark != ""' -- \
        squall run echo.yaml $quiet --set 'expect={violated: [no-lost-acked-write]}' --out meant
    snapshot "expected$quiet" grep -E 'PASS|always'
done
expect 0 '^PASS.*: ' -- squall gate meant

# A threshold can be true of a system that serves nothing.
answers no-success 0 '.cells[0] | .ok == 0 and .offered > 0' '.answer.question == "threshold"' -- tiny.yaml --set 'checks=[]' \
    --set 'faults=[{name: down, kind: NodeChaos, action: kill, at: 0s, duration: forever}]' --set 'thresholds={amplification: ["value < 99"]}' \
    --set 'accept=[untested-load]'

# Nested values of a sweep are named by what differs.
sed 's/^name: .*/name: nested/' lossy.yaml >nested.yaml
echo 'sweep: {system.options: [{journal: wal, synchronous: full}, {journal: wal, synchronous: normal}]}' >>nested.yaml
answers nested 1 '[.cells[] | [.name, .fail > 0]] == [["synchronous:full", false], ["synchronous:normal", true]]' \
    '.answer.text | test("synchronous:normal.*synchronous:full")' -- nested.yaml --seed 1..3
expect 1 '^    synchronous:full \(options=#1:journal\) +3 +0 ' -- squall gate answered
fits squall gate answered

# Runs whose check was never exercised have not passed.
expect_outcome 3 '.claims[.answer.claim].gap == "not-exercised"' '.cells[0] | is({runs: 4, pass: 0, fail: 0, unknown: 4})' -- \
    squall run tiny.yaml --out idle --set 'checks=[{always: {invariant: sqlite.integrity}}]'
shows '^    [^0-9]+ 4 +0 +4 '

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
answers storm 1 '.answer | is({question: "recovery", cell: 1})' '[.cells[].arms | .stable, .stuck] == [3, 0, 0, 3]' \
    '.answer.text | test("maxAttempts=4.* 51 s.*maxAttempts=1")' -- storm.yaml
# Attempts per request do not exceed maxAttempts.
stored answered "SELECT max(value) BETWEEN 3.8 AND 4 FROM metric WHERE name='metastability.amplification'"
fits squall gate answered
squall run shard-placement-rack-loss --seed 1 -j1 --recheck 0 --out shards >/dev/null
fits squall gate shards

# Every format carries the error of an invalid scenario.
sed 's/^client:/clients:/' tiny.yaml >typo.yaml
for format in junit tap tap13 json github markdown; do
    squall run typo.yaml --format $format >typo.txt 2>/dev/null
    holds "$format has the error" grep -Eq "typo.yaml(:|&#58;)7(:|&#58;)1.*'clients'" typo.txt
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
answers known-bug 0 '.cells[0].arms.stable == 4' '.checks[] | select(.name == "no-lost-acked-write").known > 0' -- known.yaml
scenario idle.yaml <<'END'
time: {warmup: 4s, limit: 16s}
system: {model: raft, nodes: 3}
load: {writes: {rate: 20/s}}
faults: [{name: cut, kind: NetworkChaos, action: partition, mode: one, at: 7s, duration: 1s}]
checks: [{eventually: {predicate: goodput >= 0.5 * baseline, for: 1s, within: 6s}}]
sweep: {system.nodes: [1, 3]}
seeds: 1..2
END
expect_outcome 0 '[claim("cut").gap] == ["no-link", null]' '[claim("recovers").gap] == ["not-exercised", null]' -- squall run idle.yaml
snapshot idle-configuration about '^  [A-Z][a-z]|eventually'

finish
