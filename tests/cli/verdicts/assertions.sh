#!/bin/bash
# Assertions of the Antithesis SDKs, patterns in a program's log, and what a campaign reached.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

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
program() {
    echo "system={model: process, nodes: 1, host: {restart: {policy: never}}, options: {protocol: none, $1}}"
}
tolerant='accept=[untested-assertion]'
all='checks=[{always: {invariant: antithesis}}, {sometimes: {probe: antithesis.all}}]'

for kind in plugin program; do
    [ "$kind" = plugin ] || has_programs || { skip 'assertions in a program' 'the build omits the model process'; continue; }
    good=system.model=./good.so bad=system.model=./bad.so
    [ $kind = plugin ] || good=$(program 'command: [./good]') bad=$(program 'command: [./bad]')
    expect_outcome 0 'check("antithesis") | is({runs: 2, fail: 0, unknown: 0})' 'probe("antithesis:balances add up") == 2' \
        'probe("antithesis:a transfer is refused") == 0' -- run --set "$good" --set "$tolerant"
    shows "'antithesis:a transfer is refused'"
    expect_outcome 3 '[claims("untested").name] == ["untested-assertion: \"a transfer is refused\""]' -- run --set "$good"
    expect_outcome 3 'check("antithesis.all").runs == 2' '[claims("probe") | select(.status == 3).name] == ["antithesis:a transfer is refused"]' -- \
        run --set "$good" --set "$all"
    snapshot "required-$kind" grep 'a transfer is refused'
    expect 1 "'balances add up'.* bank.c:12: \{\"total\":7\}" "'antithesis balances add up'" 'balances add up' -- run --set "$bad"
    expect 1 "'antithesis balances add up'" -- run --set "$bad" --set 'checks=[]'
done

expect_outcome 0 '.coverage | .functions > (.functions_missed | length)' \
    '.coverage.functions_missed | any(. == "never_called (asserts.c)") and all(contains("work") | not)' -- run --set "$tolerant"
expect 0 index.html -- squall report bank
expect 0 'id="coverage"' 'never_called' 'antithesis:a transfer is refused' -- cat out/bank/report/index.html

# A program without an SDK appends lines itself.
cat >lines.sh <<'END'
while read -r line; do printf '%s\n' "$line" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"; done <"$1"
exec sleep 9
END
lines() {
    printf '%s\n' "$@" >lines.txt
    run --set "$(program 'command: [sh, ./lines.sh, ./lines.txt]')" --format junit=lines.xml --format "json=$json"
}
site() {
    printf '{"antithesis_assert": {"assert_type": "%s", "must_hit": %s, "hit": %s, "condition": false, "message": "%s"}}' "$@"
}
expect 0 '✓ always +antithesis ' -- lines '{"antithesis_setup": {"status": "complete"}}' '' "$(site reachability false false x)"
expect 3 -- lines "$(site always false false x)"
json "$json" 'claim("antithesis").gap == "not-exercised"'
expect 1 "'antithesis it''s <b>" "'antithesis second'" -- \
    lines "$(site reachability false true "it's <b>\\u001b[1m")" "$(site always true true second)"
holds 'the summary has no escape character' test "$(grep -c $'\033' "$log")" = 0
holds 'JUnit stays XML' python3 -c 'import xml.dom.minidom as m; m.parse("lines.xml")'
expect 1 '✗ always +antithesis ' '\{"antithesis_assert":\)' -- lines '{"antithesis_assert": '
snapshot not-json about '^ +antithesis: '
expect 1 "antithesis: .*'assert_type'" -- lines "$(site often true true x)"
# No check needs to ask for assertions. A message names the user's own file.
site always true true unasked | jq -c '.antithesis_assert.location = {file: "FILE", begin_line: 7}' >lines.txt
cat >located.sh <<'END'
sed "s|FILE|$0|" "$1" >>"$ANTITHESIS_SDK_LOCAL_OUTPUT"
END
expect_outcome 1 'signatures == ["antithesis unasked"]' 'any(.findings[].message; contains($work + "/located.sh:7"))' -- \
    run --set "$(program 'command: [sh, ./located.sh, ./lines.txt], oneShot: true')" --set 'checks=[]'

printing='command: [sh, -c, "echo installed snapshot 7; echo bad checksum; exec sleep 9"]'
probes='probes: {snapshot.installed: "snapshot [0-9]+", compacted: compaction}'
expect_outcome 0 'check("snapshot.installed").runs == 2' 'claim("intact").status == 0' 'probe("compacted") == 0' -- \
    run --set "$(program "$printing, $probes, forbiddenLog: {intact: corrupt}")" \
    --set 'checks=[{sometimes: {probe: snapshot.installed}}, {always: {invariant: intact}}]'
expect 3 '\? sometimes +compacted ' -- run --set "$(program "$printing, $probes")" --set 'checks=[{sometimes: {probe: compacted}}]'
expect 1 'intact: n1 .*: bad checksum' -- run --set "$(program "$printing, forbiddenLog: {intact: [corrupt, bad check]}")"
expect 2 @invalid-option "probes: .*'\('" -- run --set "$(program "$printing, probes: {a: '('}")"

# Random faults that spare the leader test little. Those that kill it do not get the warning.
scenario calm.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: raft, nodes: 3, options: {electionTimeout: 200ms, heartbeatTimeout: 50ms}}
load: {steady: {rate: 20/s, workload: {recordCount: 4}}}
swarm: true
faults: [{name: kill, kind: NodeChaos, action: kill, selector: {role: follower}, at: 1s, duration: 20ms}]
checks: [{always: {invariant: raft.election-safety}}]
seeds: 1..8
END
expect_outcome 0 '.coverage.weakness == "few-leader-changes"' 'probe("leader.changed") == 0' 'probe("node.restarted") > 0' \
    'probe("snapshot.installed") == 0' -- squall run calm.yaml
snapshot calm about 'warning|snapshot inst'
# Each injection changes the leader.
expect_outcome 0 '.coverage | is({weakness: null, warning: ""})' \
    '[probe("leader.changed", "node.restarted", "fault.struck")] | length == 3 and (unique | length == 1 and .[0] > 0)' -- \
    squall run calm.yaml --set 'faults=[{name: kill, kind: NodeChaos, action: kill, selector: {role: leader}, at: 1s, duration: 1s}]'
# After the kernel's writeback, a power loss cannot show a missing fsync.
for case in '40s:"late-power-loss"' 2s:null; do
    expect_outcome 0 ".coverage.weakness == ${case#*:}" -- squall run calm.yaml --out late --seeds 1 --set swarm=false --set time.limit=45s \
        --set load.steady.duration=3s --set "faults=[{name: power, kind: NodeChaos, action: power-loss, at: ${case%:*}, duration: 1s}]"
done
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
expect_outcome 0 '.coverage.weakness == "several-leaders"' -- squall run split.yaml --allow-processes
expect_outcome 0 '.coverage.weakness == null' -- squall run split.yaml --allow-processes --set time.limit=3s
# Older results have no rows for the newer probes, which does not mean that no run hit them.
cp -r out/calm aged
sqlite3 aged/results.sqlite "DELETE FROM probe WHERE name IN ('node.restarted', 'snapshot.installed')"
expect_outcome 0 'probe("leader.changed") > 0' 'none(probe("snapshot.installed"))' -- squall gate aged
# A configuration in which little succeeded is named, whatever the others did.
sed '/^swarm/d; /^faults/d; s/limit: 3s/limit: 40s/' calm.yaml >cut.yaml
cat >>cut.yaml <<'END'
faults: [{name: kill, kind: NodeChaos, action: kill, mode: all, at: 1s, duration: forever}]
sweep: {"at=faults[0].at": [30s, 1s]}
END
expect_outcome 0 '.coverage | .weakness == "few-successes" and (.warning | contains("at=1s"))' -- squall run cut.yaml --seed 1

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
expect_outcome 1 '.coverage.novelty == 0.25' -- squall run two.yaml --seeds "$rare,$calm"
finish
