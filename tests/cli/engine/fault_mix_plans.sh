#!/bin/bash
# The planned seeds of `faultMix` for stores, the triggers that they use, and what the summary says that they reached.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! has_programs; then
    skip 'planned seeds' 'the build omits the model process'
    finish
    exit
fi
cp "$root/tests/process/compacting_store.py" store.py
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 12s}
system:
  model: process
  nodes: 1
  options:
    protocol: http
    port: 80
    command: [python3, -S, ./store.py]
    files: {settings: ""}
    environment: {BUG: ""}
    ready: {port: 80}
    commands: {compact: ": >/tmp/compact; sleep 0.2"}
  faultModel: {timeout: 400ms, tolerates: [kill], actions: [{signal: compact, every: 3}]}
load: {users: {rate: 20/s, requests: [{method: PUT, path: "/{key}/{value}", operation: write}, {path: "/{key}", operation: read, weight: 0}]}}
checks: [always: process.runs]
accept: [failed-command]
seeds: 1
END
search() { run --set faultMix=true "$@"; }
drawn() { squall replay s.yaml --allow-processes --out none --until 1ms --set faultMix=true --seed "$@"; }
count() { echo "(SELECT total(value) FROM metric WHERE name = 'operation$1')"; }

# ------------------------------------------------------------------------------------------------ kinds of I/O
# The log has 5 times as many writes as the index. Each error hits the drawn call, and no other kind of file.
errors='{name: e, kind: IOChaos, action: fault, methods: [write], duration: 10ms, when: {io: "*", calls: write, meanWait: 1s, again: true}}'
squall replay s.yaml --allow-processes --out none --seed 1 --program-log --set time.limit=300s --set load.users.rate=5/s \
    --set system.options.environment.EVERY=5 --set "faults=[$errors]" >output 2>&1
for file in log data index; do
    holds "the file $file gets its share of the errors" awk "/cannot write $file/ {n++} END {print n; exit n < 12 || n > 45}" output
done
expect 2 @missing-prerequisite -- squall check s.yaml --set "faults=[${errors/io: \"\*\", calls: write/event: restart}]"

# -------------------------------------------------------------------------------------------------- operations
# A kill between the two renames of a compaction breaks the store.
sites=(--seed "$(for cycle in $(seq 0 30 300); do for seed in 4 8 18 24 28; do echo $((cycle + seed)); done; done | paste -sd,)")
expect_outcome 1 '.findings[0].signature | contains("another generation")' -- search "${sites[@]}" --fail-fast --set system.options.environment.BUG=1
expect_outcome 0 '.tested[0] | .topic == "operations" and (.text | contains("compact"))' -- search --seed 12,19
stored out/s "SELECT $(count ': action compact') = count(*) AND count(*) > 20 AND $(count ' hit: action compact') BETWEEN 3 AND count(*) - 3
    FROM fault WHERE name = 'mix-compact'"
stored out/s "SELECT min(EXISTS (SELECT 1 FROM fault c WHERE c.run_id = k.run_id AND c.name = 'mix-compact' AND
    k.start_ns - c.start_ns BETWEEN 0 AND 21e7)) FROM fault k WHERE name = 'mix-kill-in-command'"
stored out/s "SELECT $(count ' ok: action compact') BETWEEN 3 AND $(count ': action compact')"
expect 0 -- search --seed 12,19 --set 'system.options.commands.compact=": >/tmp/compact; false"'
snapshot failing-action about '^    operations: '
stored out/s "SELECT $(count ' ok: action compact') = 0 AND $(count ': action compact') > 0"
expect 0 '!in-command' -- drawn 12 --set 'faultMix={skip: [operations]}'
expect 0 '!site-' -- drawn 4 --set system.faultModel.aimsAtStorage=false
# The seeds of a kind take turns.
both=(--set 'system.faultModel.tolerates=[kill, full-disk]')
expect 0 kill-in-command '!full-disk' -- drawn 12 "${both[@]}"
expect 0 full-disk-in-operation-restart '!kill' -- drawn 14 "${both[@]}"
expect 0 site-kill '!full-disk' -- drawn 4 "${both[@]}"
expect 0 site-full-disk-restart '!site-kill' -- drawn 8 "${both[@]}"
# The names of release 0.8.0 also turn off the later faults that do the same.
for name in sites operations kill-in-operation; do
    expect 0 '!site-kill' -- drawn 4 --set "faultMix={skip: [$name]}"
done
expect 0 '!power-loss' -- drawn 8 --set 'system.faultModel.tolerates=[kill, power-loss]' --set 'faultMix={skip: [power-loss-in-operation]}'
holds 'the manual gives each seed of each system its kind' python3 - "$root" <<'END'
import collections, re, sys
code = collections.defaultdict(set)
for system, kind, seeds in re.findall(r'^SEEDS\((\w+), (\w+), (.*)\)', open(f'{sys.argv[1]}/sim/spec/mix_seeds.def').read(), re.M):
    code[system, re.sub('.*_AT_', '', kind)] |= set(map(int, seeds.split(',')))
manual = {}
systems = 'SINGLE REPLICATED APPLICATION REPLICATED_SERVICES'.split()
for kind, cells in re.findall(r'^\| \[?([\w ]+?)(?:\].*?)? \|((?: [\d, –]+ \|){4})$', open(f'{sys.argv[1]}/docs/reference/seeds.md').read(), re.M):
    for system, cell in zip(systems, cells.split('|')):
        if seeds := set(map(int, re.findall(r'\d+', cell))):
            manual[system, kind.upper().replace(' ', '_')] = seeds
assert code == manual, (code, manual)
for system in systems:
    assert sorted(seed for key in code if key[0] == system for seed in code[key]) == list(range(1, 31))
END

# ---------------------------------------------------------------------------------------------------- upgrades
upgrade='--set=system.options.upgrade=[python3, -S, ./store.py, new]'
expect_outcome 0 'any(.faults[]; .action == "upgrade" and .changed == 3)' -- \
    search --seed 2 "$upgrade" --set system.nodes=3 --set 'system.options.replicas={hold: none}' --set 'faultMix={skip: [kill-many, upgrade-kill]}'
expect_outcome 1 '.findings[0].check == "process.runs"' -- search --seed 2 '--set=system.options.upgrade=[python3, -S, -c, exit(3)]'
# The program gets its own grace period, so the upgrade meets a crash at the end of a slow stop.
slow_stop='--set=system.options.command=[sh, -c, "trap '\''sleep 1; kill -SEGV $$'\'' TERM; python3 -S ./store.py & wait"]'
expect_outcome 1 '.findings[0].check == "process.runs"' -- search --seed 2 "$upgrade" "$slow_stop" --set 'faultMix={skip: [kill-many, upgrade-kill]}'
expect 0 mix-upgrade -- drawn 2 "$upgrade"
expect 0 '!mix-upgrade' -- drawn 2
expect 0 '!mix-upgrade' -- drawn 2 "$upgrade" --set 'faultMix={skip: [upgrades]}'
expect 0 '!mix-upgrade' -- drawn 2 "$upgrade" --set 'faults=[{name: own, kind: NodeChaos, action: upgrade, at: 5s}]'

# --------------------------------------------------------------------------------------------------- rotations
three=(--set system.nodes=3 --set client.route=random --set 'system.faultModel.actions=[]' --set 'system.options.replicas={hold: none}')
expect 0 '!away' -- drawn 2
expect 0 away -- drawn 2 "${three[@]}"
expect_outcome 0 -- search "${three[@]}" --seed 7 --set 'system.faultModel.tolerates=[kill, partition]'
stored out/s "SELECT count(*) > 0 AND max(instr(o.target, a.target)) = 0 FROM fault a JOIN fault o ON o.start_ns BETWEEN a.start_ns AND a.end_ns
    WHERE a.name = 'mix-away-isolated' AND o.name = 'mix-away-isolated-others'"
# An emptied disk gets the scenario's files again.
expect_outcome 0 'any(.faults[]; .action == "wipe" and .changed == 1)' -- search "${three[@]}" --seed 2 --set 'system.faultModel.tolerates=[empty-disk]'
leaders=(--set 'system.options.roles={leader: leads, follower: follows}')
expect 0 depose-killed-successor -- drawn 10 "${three[@]}" "${leaders[@]}"
expect 0 '!depose' -- drawn 10 "${three[@]}" "${leaders[@]}" --set system.faultModel.failover=false
expect 0 'faults: power-loss-after-calm\.$' -- drawn 1 --set 'system.faultModel.tolerates=[kill, power-loss]' \
    --set 'checks=[always: {invariant: no-lost-acked-write, exceptLast: 2s}]'

# ---------------------------------------------------------------------------------------------- what was reached
# n2 returns twice, and is slowed down just after the first return. It also begins an installation at each start, which takes 5 requests.
reached=("${three[@]}" --set 'system.faultModel={timeout: 400ms, tolerates: [], actions: [{signal: compact, every: 1}]}' --seed 2 --set 'faults=[
    {name: twice, kind: NodeChaos, action: kill, selector: {node: n2}, every: 4s, duration: 1s, between: [0s, 9s]},
    {name: inside, kind: NetworkChaos, action: delay, delay: 1ms, clients: true, selector: {node: n2}, at: 5100ms, duration: 1s},
    {name: beside, kind: NetworkChaos, action: delay, delay: 1ms, clients: true, selector: {except: twice}, at: 9100ms, duration: 1s}]')
expect_outcome 0 '.tested[0].text | [scan("[0-9]+")][:4] == ["2", "1", "2", "1"]' -- \
    search "${reached[@]}" --set 'system.options.probes={snapshot.started: listens, snapshot.installed: is warm}'
expect 0 -- search "${reached[@]}" --set 'system.options.probes={snapshot.installed: nothing}'
snapshot no-installation about '^    operations: '
# A fixed primary owes no failover.
fixed=("${reached[@]}" --set 'system.options.roles={leader: ^n1 listens, follower: "^n[23] listens"}')
expect_outcome 0 '.tested[0].text | test("failover")' '.coverage.weakness == "few-leader-changes"' -- search "${fixed[@]}"
snapshot no-failover about '^    operations: '
expect_outcome 0 '.tested[0].text | test("failover") | not' '.coverage.weakness == null' -- search "${fixed[@]}" --set system.faultModel.failover=false

finish
