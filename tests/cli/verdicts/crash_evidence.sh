#!/bin/bash
# A crash tests durability only if older data is read after it, and fsync only if it discards data.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- reads after a crash
scenario rewritten.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: sqlite-single, nodes: 1}
load: {shop: {rate: 40/s, workload: {recordCount: 3, updateProportion: 100%, requestDistribution: uniform, readBack: 0}}}
faults: [{name: outage, kind: NodeChaos, action: wipe, at: 1s, duration: 200ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..2
END
# By default, squall reads the keys before the load overwrites them.
expect_outcome 1 'check("no-lost-acked-write").fail == 2' -- squall run rewritten.yaml --out out/default \
    --set load.shop.workload.readBack=null
overwritten='claims("check") | is({status: 3, gap: "no-read-after-crash"})'
expect_outcome 3 "$overwritten" 'check("no-lost-acked-write").unknown == 2' -- squall run rewritten.yaml
snapshot overwritten grep -A1 '? always'
message=$(jq -r '.outcomes[0].claims[] | select(.gap != null).message | split("(")[0]' "$json")
expect_outcome 3 "$overwritten" -- squall gate rewritten
expect 0 ': pass$' -- squall replay rewritten --seed 1
for format in junit tap markdown; do
    expect 3 "${message:?}" -- squall run rewritten.yaml --format "$format"
done
for action in kill power-loss; do
    sed "s/wipe/$action/; s/no-lost-acked-write/linearizable/" rewritten.yaml >action.yaml
    expect_outcome 3 "$overwritten" -- squall run action.yaml --out "out/$action"
done
sed 's/^checks: .*/thresholds: {"counter{name:client.lost-writes}": ["count < 1"]}/' rewritten.yaml >counted.yaml
expect 3 "$message" -- squall run counted.yaml --out out/counted

# A later crash, after which older data is read, does not cover the wipe.
sed 's/^faults: \[/&{name: late, kind: NodeChaos, action: kill, at: 2990ms, duration: 5ms}, /' rewritten.yaml >two.yaml
expect_outcome 3 'claims("check") | .gap == "no-read-after-fault" and (.message | contains("outage"))' -- \
    squall run two.yaml --out out/two
sed 's/wipe/kill/; s/recordCount: 3/recordCount: 500/' two.yaml >both.yaml
expect 0 '✓ always +no-lost-acked-write ' -- squall run both.yaml --out out/both

# A pause loses no data.
sed 's/wipe/pause/' rewritten.yaml >paused.yaml
expect 0 '✓ always +no-lost-acked-write ' -- squall run paused.yaml --out out/paused

# With more keys, the wipe is found and the kill is survived.
sed 's/recordCount: 3/recordCount: 500/' rewritten.yaml >keys.yaml
expect 1 'no-lost-acked-write' -- squall run keys.yaml --out out/keys
sed 's/wipe/kill/' keys.yaml >killed.yaml
expect 0 '✓ always +no-lost-acked-write ' -- squall run killed.yaml --out out/killed

# Updates that add to a key do not overwrite it.
for type in append set counter queue log unique-ids; do
    sed "s/wipe/kill/; s/recordCount: 3/&, type: $type/; s/no-lost-acked-write/linearizable/" rewritten.yaml >typed.yaml
    expect 0 '✓ always +linearizable ' -- squall run typed.yaml --seed 1 --out "out/$type"
done

# Each configuration needs its own evidence.
sed 's/rate: 40\/s/&, startTime: 1500ms/; s/^seeds: .*/&\nsweep: {faults.outage.at: [1s, 2500ms]}/' killed.yaml >early.yaml
expect_outcome 3 '[claims("check").gap] == ["no-update-before-crash", null]' 'check("no-lost-acked-write") | is({runs: 4, unknown: 2})' -- \
    squall run early.yaml --out out/early

# One run with the evidence is enough, and results without the metrics keep their verdict.
edit()
{
    sqlite3 "$1/results.sqlite" "$2"
}
edit out/kill "UPDATE metric SET value=1 WHERE name GLOB 'evidence.*' AND run_id=(SELECT min(run_id) FROM run)"
expect 0 -- squall gate out/kill
edit out/power-loss "DELETE FROM metric WHERE name GLOB 'evidence.*' OR name GLOB 'power_loss.*'"
expect 0 -- squall gate out/power-loss

# ---------------------------------------------------------------------------------------------- unsynced data
# Without fsync, a run fails exactly if its power loss discarded data.
scenario unsynced.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: sqlite-single, nodes: 1, options: {synchronous: "off"}}
load: {shop: {rate: 40/s}}
faults: [{name: outage, kind: NodeChaos, action: power-loss, at: 800ms, duration: 100ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..12
END
expect_outcome 1 'fault("outage") | is({strikes: 12, unsynced: 12}) and (.discarded | between(1; 11))' -- squall run unsynced.yaml --out out/all
kept="FROM run JOIN metric USING(run_id) WHERE name='power_loss.discarded.0' AND value=0"
expect 0 '^0$' -- rows out/all/results.sqlite "SELECT count(*) $kept AND verdict<>'pass'"
seed=$(rows out/all/results.sqlite "SELECT min(seed) $kept")
expect_outcome 3 'fault("outage") | is({unsynced: 1, discarded: 0})' 'claim("outage") | is({open: true, gap: "unsynced-data-survived"})' -- \
    squall run unsynced.yaml --seed "$seed" --out out/kept
snapshot survived about outage
# A power loss is not called ineffective if writes are lost after it, even though the disk has kept its data.
sed 's/^faults: \[\(.*\)\]$/faults: [\1, {name: wipe, kind: NodeChaos, action: wipe, at: 950ms, duration: 10ms}]/' unsynced.yaml >lost.yaml
expect_outcome 1 'fault("outage").discarded == 0' 'claims("fault").open == false' -- squall run lost.yaml --seed "$seed" --out out/lost

# An injection counts once, however many disks it affects.
sed 's/nodes: 1/nodes: 3/; s/model: sqlite-single/model: raft-sqlite/; s/, options: .*/}/; s/limit: 1s/limit: 4s/
    s/at: 800ms/mode: all, at: 3s/; s/1\.\.12/1/' unsynced.yaml >three.yaml
expect_outcome 0 'fault("outage") | is({strikes: 1, changed: 3}) and .unsynced <= 1' -- squall run three.yaml --out out/three

# ---------------------------------------------------------------------------------------------- cells of a sweep
scenario silent.yaml <<'END'
time: {warmup: 1s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load: {shop: {rate: 40/s}}
faults: [{name: outage, kind: NodeChaos, action: kill, at: 500ms, duration: forever}]
thresholds: {latency: ["p(99) < 50ms"]}
sweep: {faults.outage.at: [500ms, 1900ms]}
seeds: 1
END
expect 3 '\? latency .* outage.at=500ms$' -- squall run silent.yaml

# The counts of an unmet request are those of the cell that the entry names.
scenario late.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: server, nodes: 1}
load: {web: {startRate: 20/s, stages: [{target: 50/s, duration: 2s}]}}
sweep: {system.nodes: [1, 2]}
seeds: 1
END
expect 3 'nodes=1 \([a-z ]+ 1 [a-z ]+\)$' -- squall run late.yaml --out out/late

# ---------------------------------------------------------------------------------------------- nodes and checks without work
scenario spare.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: sqlite-single, nodes: 2}
load: {shop: {rate: 40/s, workload: {recordCount: 200}}}
client: {route: first}
faults: [{name: outage, kind: NodeChaos, action: power-loss, selector: {node: n2}, at: 1s, duration: 200ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..2
END
for action in kill pause power-loss wipe; do
    expect_outcome 3 'claim("outage").gap == "unused-nodes"' -- \
        squall run spare.yaml --set faults.outage.action=$action --out "out/spare-$action"
done
expect_outcome 0 'claim("outage") | .status == 0 and .gap != "unused-nodes"' -- squall run spare.yaml --set faults.outage.selector.node=n1
# n2 redirects its clients to n1, so it is used but holds no data.
expect_outcome 3 'claims("check").gap == "no-update-before-crash"' -- \
    squall run spare.yaml --set client.route=random --out out/redirected
sed 's/invariant: no-lost-acked-write/consistency: serializable/' spare.yaml >isolation.yaml
expect 0 @weak-check warning serializable -- squall check isolation.yaml
expect 0 '!warning' -- squall check isolation.yaml --set load.shop.workload.type=list-append
sed 's/no-lost-acked-write/linearizable/' rewritten.yaml >unread.yaml
expect 0 @weak-check linearizable -- squall check unread.yaml
expect 0 '!warning' -- squall check unread.yaml --set load.shop.workload.updateProportion=50%
sed 's/^faults: \[/&{name: liar, kind: IOChaos, action: lostFsync, at: 100ms, duration: 1s}, /' killed.yaml >liar.yaml
expect 0 @weak-check "'lostFsync'" -- squall check liar.yaml
expect 0 '!warning' -- squall check liar.yaml --set faults.outage.action=power-loss

scenario unseen.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load:
  plain: {rate: 40/s, workload: {recordCount: 20}}
  adds: {rate: 40/s, workload: {type: counter}}
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1..2
END
expect 3 '\? always +no-lost-acked-write ' "'adds'" -- squall run unseen.yaml
expect 0 -- squall run unseen.yaml --set 'checks=[{always: no-lost-acked-write}, {always: counter}]' --out out/seen

scenario sparse.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load: {shop: {rate: 40/s, workload: {recordCount: 16000000, requestDistribution: uniform}}}
checks: [{always: {consistency: read-your-writes}}]
seeds: 1..2
END
expect_outcome 3 'claims("check").gap == "no-read-after-update"' -- squall run sparse.yaml
expect 0 -- squall run sparse.yaml --set load.shop.workload.recordCount=5 --out out/dense

# No ID is generated after the restart.
sed 's/recordCount: 3/type: unique-ids/; s/rate: 40.s/&, duration: 900ms/; s/wipe/kill/; s/no-lost-acked-write/unique-ids/' \
    rewritten.yaml >ids.yaml
expect_outcome 3 "$overwritten" -- squall run ids.yaml --out out/ids
expect 0 -- squall run ids.yaml --set load.shop.duration=3s --out out/more-ids

finish
