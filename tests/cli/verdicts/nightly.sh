#!/bin/bash
# The guide's line for a nightly search, the groups of a failure, and the advice about known bugs that no run showed.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

scenario store.yaml <<'EOF'
time: {warmup: 0s, limit: 6s}
system:
  model: sqlite-single
  nodes: 1
  options: {synchronous: extra}
  faultModel: {tolerates: [kill, power-loss], timeout: 200ms}
load: {writes: {rate: 20/s, workload: {recordCount: 10}}}
faultMix: true
checks: [always: no-lost-acked-write]
EOF
line=$(grep '^squall run FILE --seed' "$root/docs/guides/find-bugs.md")
expect 0 -- grep -qF "#   $line" "$root/sim/cli/new/find-bugs.yaml"
line=${line/FILE/store.yaml}
line=${line/3h/2s}
line=${line/--min-runs 30/--min-runs 3}

# night SECONDS OPTION...: the job that starts at this time.
night()
{
    eval "${line/'$(date +%s)'/$1}" '"${@:2}"'
}
db=out/store/results.sqlite
expect 0 ' --min-runs' -- night 1800000000
first=$(rows $db 'SELECT max(seed) FROM run')
expect 1 no-lost-acked-write -- night 1800000001 --set system.options.synchronous=off --out next --fail-fast
expect 0 -- test "$(rows next/results.sqlite "SELECT count(*) FROM run WHERE seed <= '$first'")" = 0
expect 3 ' --min-runs .*900000' -- night 1800000002 --min-runs 900000 --time-budget 1s --out short

# Stored results name the lines of the file, although they keep its text in another layout.
squall run store.yaml --seed 1..3 --out lines --format json=run.json >/dev/null
expect_outcome 0 "[.claims[].line] == $(jq -c '[.outcomes[0].claims[].line]' run.json)" -- squall gate lines

# Unsynced writes survive a kill, so this bug has one group.
expect_outcome 1 '[.findings[].groups[].after] == ["a power loss"]' -- \
    squall run store.yaml --seed 1..30 --set system.options.synchronous=off

# This plugin fails after any restart, and also without a fault.
plugin -o two.so "$root/tests/plugins/two_bugs.c"
scenario two.yaml <<'EOF'
time: {warmup: 0s, limit: 4s}
system:
  model: ./two.so
  nodes: 1
  host: {restart: {delay: 100ms}}
  faultModel: {tolerates: [kill, power-loss], timeout: 200ms}
load: {steady: {rate: 10/s}}
faultMix: true
seeds: 1..100
EOF
both='["a crash or restart", "a power loss"]' # not squall's wording
restart='.findings[] | select(.signature | contains("in recover"))'
expect_outcome 1 "[$restart | .groups[].after] == $both" \
    'all(.findings[]; ([.groups[].runs] | add // 0) == .first_in)' \
    'finding("common").groups[0].after == "no crash or disk fault"' -- squall run two.yaml # not squall's wording
seed=$(jq -r ".outcomes[0] | $restart | .groups[1].seed" "$json")
expect 0 -- test "$(rows out/two/results.sqlite \
    "SELECT count(*) FROM fault JOIN run USING(run_id) WHERE seed = '$seed' AND action = 'power-loss'")" -gt 0
expect 1 "replay .*$seed" -- squall run two.yaml --details
expect_outcome 1 'all(.findings[]; .groups == [])' -- squall run two.yaml --set faultMix=false

# A known bug spoils both runs after a power loss. In one repetition, the power loss comes after the time of that failure.
if has_programs && command -v redis-server >/dev/null; then
    cat >torn.yaml <<'END'
squall: 2
name: torn
time: {warmup: 1s, limit: 12s}
system:
  model: process
  nodes: 1
  options: {command: [redis-server, --protected-mode, 'no', --save, '', --appendonly, 'yes', --appendfsync, always], ready: {port: 6379}}
load: {users: {rate: 20/s, workload: {recordCount: 20, updateProportion: 50%}}}
faultMix: true
checks: [always: no-lost-acked-write]
knownDefects: [{signature: process.runs * Bad file format *, after: node.lost-power, reason: a torn log}]
END
    expect_outcome 0 '.findings[0].spoiled_runs == 2' '[.findings[0].groups[].after] == ["a power loss"]' -- \
        squall run torn.yaml --allow-processes --recheck 0% --seed 0x0006648f2437c6c9,0x0006648f2437c6dd # not squall's wording
else
    skip 'the group of a spoiled run' 'redis-server is not installed'
fi

# A few seeds of a search say nothing about a bug that they did not show.
gone='knownDefects=[{signature: gone, reason: x}]'
expect_outcome 1 '.unmatched_signatures == ["gone"]' -- squall run two.yaml --set "$gone"
expect 1 '!gone.*knownDefects' -- squall run two.yaml --set "$gone" --details
expect 1 'gone.*knownDefects' -- squall run two.yaml --set "$gone" --details --seed 1..1000

finish
