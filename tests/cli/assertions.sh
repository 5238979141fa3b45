#!/bin/bash
# Assertions of the Antithesis SDKs, patterns in a program's log, and what a campaign reached.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

source=$root/tests/plugins/asserts.c
plugin -D_GNU_SOURCE -finstrument-functions -o good.so "$source"
plugin -D_GNU_SOURCE -DBROKEN -o bad.so "$source"
${CC:-cc} -I"$root/sim/include" -DPROGRAM -o good "$source" || exit 2
${CC:-cc} -I"$root/sim/include" -DPROGRAM -DBROKEN -o bad "$source" || exit 2
scenario bank.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: ./good.so, nodes: 1, host: {restart: {policy: never}}}
checks: [{always: {invariant: antithesis}}]
seeds: 1..2
END
run() {
    squall run bank.yaml --allow-processes "$@"
}
# json FILE CONDITION: `c` is the coverage, and `p` maps each probe to its runs.
json() {
    python3 -c 'import json, sys
c = json.load(open(sys.argv[1]))["outcomes"][0]["coverage"]
p = {x["name"]: x["runs"] for x in c["probes"]}
sys.exit(not eval("(" + sys.argv[2] + ")"))' "$@"
}
program() {
    echo "system={model: process, nodes: 1, host: {restart: {policy: never}}, options: {protocol: none, $1}}"
}
all='checks=[{always: {invariant: antithesis}}, {sometimes: {probe: antithesis.all}}]'

for kind in plugin program; do
    [ "$kind" = plugin ] || has_programs || { skip 'assertions in a program' 'the build omits the model process'; continue; }
    good=system.model=./good.so bad=system.model=./bad.so
    [ $kind = plugin ] || good=$(program 'command: [./good]') bad=$(program 'command: [./bad]')
    expect 0 'antithesis \.+ passed in 2 of 2 runs' "code points .probes.: 'antithesis:a transfer is refused'" -- \
        run --set "$good" --format json=good.json
    holds "$kind: a site that is announced and never true has no hits" json good.json \
        'p["antithesis:balances add up"] == 2 and p["antithesis:a transfer is refused"] == 0'
    expect 3 'antithesis.all \.+ hit in 2 runs' "Required assertions .*: 'antithesis:a transfer is refused'\.$" -- run --set "$good" --set "$all"
    expect 1 "the assertion 'balances add up' failed at bank.c:12: \{\"total\":7\}" \
        "signature: 'antithesis balances add up'" -- run --set "$bad"
    # Without the check, the environment has no file for assertions.
    expect 1 '!balances add up' -- run --set "$bad" --set 'checks=[]'
done

expect 0 'entered [0-9] of [0-9] instrumented functions' -- run --format json=functions.json
holds 'only functions that no run entered are listed' json functions.json \
    '"never_called (asserts.c)" in c["functions_missed"] and not any("work" in f for f in c["functions_missed"])'
expect 0 index.html -- squall report bank
expect 0 'id="coverage"' 'never_called' 'antithesis:a transfer is refused' -- cat out/bank/report/index.html

# A program without an SDK appends lines itself.
cat >lines.sh <<'END'
while read -r line; do printf '%s\n' "$line" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"; done <"$1"
exec sleep 9
END
lines() {
    printf '%s\n' "$@" >lines.txt
    run --set "$(program 'command: [sh, ./lines.sh, ./lines.txt]')" --format junit=lines.xml
}
site() {
    printf '{"antithesis_assert": {"assert_type": "%s", "must_hit": %s, "hit": %s, "condition": false, "message": "%s"}}' "$@"
}
expect 0 'antithesis \.+ passed' -- lines '{"antithesis_setup": {"status": "complete"}}' '' "$(site reachability false false x)"
expect 3 'antithesis \.+ compared nothing' -- lines "$(site always false false x)"
expect 1 "signature: 'antithesis it''s <b>" "signature: 'antithesis second'" "!$(printf '\033')" -- \
    lines "$(site reachability false true "it's <b>\\u001b[1m")" "$(site always true true second)"
holds 'JUnit stays XML' python3 -c 'import xml.dom.minidom as m; m.parse("lines.xml")'
expect 1 'malformed assertion line: it is not a JSON object \(the line: \{"antithesis_assert":\)' -- \
    lines '{"antithesis_assert": '
expect 1 "malformed assertion line: 'assert_type' must be" -- lines "$(site often true true x)"

log='command: [sh, -c, "echo installed snapshot 7; echo bad checksum; exec sleep 9"]'
probes='probes: {snapshot.installed: "snapshot [0-9]+", compacted: compaction}'
expect 0 'snapshot.installed \.+ hit in 2 runs' 'intact \.+ passed' -- run --format json=log.json \
    --set "$(program "$log, $probes, forbiddenLog: {intact: corrupt}")" \
    --set 'checks=[{sometimes: {probe: snapshot.installed}}, {always: {invariant: intact}}]'
! has_programs || holds 'a pattern that never matched has no hits' json log.json 'p["compacted"] == 0'
expect 3 'compacted \.+ never hit' -- run --set "$(program "$log, $probes")" --set 'checks=[{sometimes: {probe: compacted}}]'
expect 1 'intact: n1 logged: bad checksum' -- run --set "$(program "$log, forbiddenLog: {intact: [corrupt, bad check]}")"
expect 2 "probes: the pattern '\(' is invalid" -- run --set "$(program "$log, probes: {a: '('}")"

# Random faults that spare the leader test little. Those that kill it do not get the warning.
scenario calm.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: raft, nodes: 3, options: {electionTimeout: 200ms, heartbeatTimeout: 50ms}}
load: {steady: {rate: 20/s, workload: {recordCount: 4}}}
swarm: true
faults: [{name: kill, kind: NodeChaos, action: kill, selector: {role: follower}, at: 1s, duration: 20ms}]
checks: [{always: {invariant: raft.election-safety}}]
seeds: 1..20
END
expect 0 'warning: this PASS says little: the leader changed in 0 of 20 runs' \
    'Of 20 runs, 0 had a leader change, [1-9][0-9]* had a node restart, 0 had a snapshot installation' -- squall run calm.yaml
expect 0 '!PASS says little' '[1-9][0-9]* had a leader change' -- squall run calm.yaml --format json=calm.json \
    --set 'faults=[{name: kill, kind: NodeChaos, action: kill, selector: {role: leader}, at: 1s, duration: 1s}]'
holds 'each injection changed the leader' json calm.json 'p["leader.changed"] == p["node.restarted"] == p["fault.struck"]'
# A run that ends before the old leader steps down has not shown what that leader discards.
scenario split.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    command: [sh, -c, 'sleep 0.${{index}}; echo leading; sleep 2; [ ${{index}} = 2 ] || echo following; sleep 9']
    roles: {leader: leading, follower: following}
checks: [{always: {invariant: process.runs}}]
seeds: 1
END
expect 0 'PASS says little: 1 of 1 runs ended with several leaders' -- squall run split.yaml --allow-processes
expect 0 '!several leaders' -- squall run split.yaml --allow-processes --set time.limit=3s
# Older results have no rows for the newer probes, which does not mean that no run hit them.
cp -r out/calm aged
python3 -c 'import sqlite3
db = sqlite3.connect("aged/results.sqlite")
db.execute("DELETE FROM probe WHERE name IN (?, ?)", ("node.restarted", "snapshot.installed"))
db.commit()'
expect 0 'COVERAGE' '!snapshot.install' -- squall gate aged
# A configuration in which little succeeded is named, whatever the others did.
sed '/^swarm/d; /^faults/d; s/limit: 3s/limit: 40s/' calm.yaml >cut.yaml
cat >>cut.yaml <<'END'
faults: [{name: kill, kind: NodeChaos, action: kill, mode: all, at: 1s, duration: forever}]
sweep: {"at=faults[0].at": [30s, 1s]}
END
expect 0 'PASS says little: with at=1s, only [0-9]+ of [0-9]+ requests succeeded' -- squall run cut.yaml --seed 1..2

# The estimate of novelty counts the runs that alone show something.
plugin -o two.so "$root/tests/plugins/two_bugs.c"
scenario two.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: ./two.so, nodes: 1, host: {restart: {policy: never}}}
END
squall run two.yaml --seeds 1..60 >"$work/two.txt"
rare=$(rows out/two/results.sqlite "SELECT min(seed) FROM run WHERE reason='rare' AND run_id NOT IN
    (SELECT run_id FROM violation WHERE invariant<>'rare')")
calm=$(rows out/two/results.sqlite "SELECT group_concat(seed) FROM (SELECT seed FROM run WHERE verdict='pass' LIMIT 3)")
expect 1 -- squall run two.yaml --seeds "$rare,$calm" --format json=two.json
holds 'one unique run in four' json two.json 'c["novelty"] == 0.25'
finish
