#!/bin/bash
# `crashAt: every-site`, `when.site` and the site seeds of `faultMix`, with a program whose disk calls are known.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Only the second node writes. Its sites from 1 s on are: the first write to the log; the fsync after a write; the write
# after an fsync; the creation of a snapshot, its write, its fsync and its rename; and the write to the log after that.
# With a bug, it renames before the fsync, and a crash in between leaves a short snapshot.
cat >store.py <<'EOF'
import os, sys, time
if os.path.exists('snapshot') and open('snapshot').read() != 'whole':
    sys.exit('the snapshot is short')
log = os.open('log', os.O_WRONLY | os.O_CREAT | os.O_APPEND)
time.sleep(1)
for i in range(1, 100 if sys.argv[1] == 'n2' else 0):
    os.write(log, b'x')
    os.fsync(log)
    time.sleep(0.005)
    if i % 40 == 0:
        file = os.open(f'new-{i}', os.O_WRONLY | os.O_CREAT)
        if 'BUG' in os.environ:
            os.rename(f'new-{i}', 'snapshot')
        os.write(file, b'whole')
        os.fsync(file)
        if 'BUG' not in os.environ:
            os.rename(f'new-{i}', 'snapshot')
time.sleep(1000)
EOF
scenario s.yaml <<'EOF'
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 2, options: {protocol: none, command: [python3, -S, ./store.py, '${{name}}']}}
faults: [{name: crash, kind: NodeChaos, action: power-loss, crashAt: every-site, between: [500ms, 3s], duration: 50ms}]
seeds: 1..10
EOF
run()
{
    squall run s.yaml --allow-processes --recheck 0% "$@"
}
counts='[.. | objects | select(.topic? == "sites") | .text][0] | [scan("[0-9]+")]'
expect_outcome 0 '.faults[0].changed == 8' "$counts == [\"8\", \"8\"]" -- run
expect 0 -- test "$(rows out/s/results.sqlite 'SELECT group_concat(DISTINCT target) FROM fault')" = n2
expect_outcome 3 'claim("untested-fault: crash").status == 3' "$counts == [\"5\", \"5\"]" -- run --seed 1..5 --out few

bug=(--set system.options.environment.BUG=1 --set faults.crash.action=kill)
at_rename="test(\"n2 .* rename 'new-40'.* create 'new-40'\")"
expect_outcome 1 '.failing == 1' ".findings[0].struck | $at_rename" ".failures[0].struck | $at_rename" -- run "${bug[@]}"
expect 1 "n2 .* rename 'new-40'" -- squall replay s.yaml --allow-processes --seed 5 "${bug[@]}"
expect 0 -- squall shrink s.yaml --allow-processes --seed 5 "${bug[@]}" --max-runs 5 -o small.yaml
expect 1 -- squall run small.yaml --allow-processes

# The shrunk test waits for the site, so it still fails if the program has become slower.
expect 0 -- squall shrink s.yaml --allow-processes --seed 5 "${bug[@]}" -o aimed.yaml
sed -i 's/time.sleep(1)$/time.sleep(1.02)/' store.py
expect 1 -- squall run aimed.yaml --allow-processes
sed -i 's/time.sleep(1.02)$/time.sleep(1)/' store.py

# The program still writes in the last quarter of this range, which gives one more site.
expect_outcome 0 "$counts == [\"9\", \"9\"]" -- run --set 'faults.crash.between=[500ms, 1500ms]' --out late
expect_outcome 3 'claim("untested-fault: crash").status == 3' -- run --seed 6..12 --out skipped

expect 2 @inapplicable-key -- run --set faults.crash.action=pause
expect 3 -- run --set 'faults.crash.between=[2500ms, 3s]'

# ---------------------------------------------------------------------------------------------- one site
at()
{
    local when=$1
    shift
    run --seed 1 --restart --set faults.crash.crashAt=null --set "faults.crash.when={io: '*', $when}" --set 'faults.crash.selector={as: event}' "$@"
}
expect_outcome 1 ".failures[0].struck | $at_rename" -- at 'site: 5' "${bug[@]}"
expect_outcome 0 '.faults[0].changed == 1' -- at 'site: 4' "${bug[@]}"
expect_outcome 1 -- at 'site: 1, calls: rename' "${bug[@]}"
expect_outcome 3 '.faults[0].changed == 0' -- at 'site: 13' "${bug[@]}"
# The first snapshot is written before 1.4 s, and the second one after it.
expect_outcome 1 '.failures[0].struck | contains("new-80")' -- at 'site: 13, wrapAt: 1400ms' "${bug[@]}"
# A disk fault hits the very call, which ends this program.
expect_outcome 1 '.failures[0].struck | contains("fsync '"'new-40'"'")' -- \
    at 'site: 6' --set faults.crash.kind=IOChaos --set faults.crash.action=fault --set faults.crash.errno=EIO
expect 2 @conflicting-keys -- at 'site: 5, again: true'
expect 2 @missing-prerequisite -- at 'wrapAt: 1s'

# ---------------------------------------------------------------------------------------------- site seeds
mix=(--set 'faults=[]' --set time.limit=6s --set 'faultMix={quiet: 1s}' --set 'system.faultModel={tolerates: [kill], timeout: 100ms}')
site_seeds=$(for cycle in $(seq 0 30 390); do for seed in 4 8 18 24 28; do echo $((cycle + seed)); done; done | paste -sd,)
expect_outcome 0 "$counts | .[0] == .[1] and (.[0] | tonumber) >= 8" -- run "${mix[@]}" --seed "$site_seeds" --restart
stored out/s "SELECT count(*) >= 9 AND count(DISTINCT run_id) = count(*) FROM fault WHERE name = 'mix-site-kill'"
expect_outcome 1 '.findings[0].struck | test("site-kill.* rename .new-")' -- \
    run "${mix[@]}" --seed "$site_seeds" --restart --fail-fast --set system.options.environment.BUG=1
seed=$(rows out/s/results.sqlite "SELECT min(seed) FROM run WHERE verdict = 'fail'")
expect 0 -- squall shrink s.yaml --allow-processes --seed "$seed" "${mix[@]}" --set system.options.environment.BUG=1 --max-runs 8 -o mixed.yaml
expect 1 -- grep -q faultMix mixed.yaml
expect 1 -- squall run mixed.yaml --allow-processes

finish
