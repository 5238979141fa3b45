#!/bin/bash
# `squall replay --git`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

files_store
expect 5 @missing-tool git -- env PATH="$work/bin" squall replay tiny.yaml --git without-git
holds 'nothing is left without git' [ -z "$(ls -d without-git* 2>/dev/null)" ]
mkdir theirs && echo 'do not lose' >theirs/notes
expect 2 @protected-file "'theirs'" -- squall replay tiny.yaml --git theirs
expect 2 "'theirs/notes': Not a directory" -- squall replay tiny.yaml --git theirs/notes
if git --version >/dev/null 2>&1; then
    git_tree()
    {
        git -C "$1" rev-parse "$2:disk"
    }
    scenario lossy-files.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: ./files.so, nodes: 1, options: {sync: false}}
load:
  steady: {rate: 50/s, workload: {recordCount: 20}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, at: 1s, duration: 200ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..10
END
    squall replay lossy-files.yaml --seed 5 >"$log" 2>&1
    digest=$(run_digest "$log")
    expect_replay 1 ".digest == \"$digest\" and .identical" -- squall replay lossy-files.yaml --seed 5 --git disks --expect-hash "$digest"
    shows 'git clone disks/n1.git'
    holds 'git finds nothing wrong' sh -c '[ -z "$(git -C disks/n1.git fsck --strict 2>&1)" ]'
    holds 'a run can be cloned' git clone -q disks/n1.git clone
    expect 0 'update key [0-9]+ := [0-9]+: write store, 8 .* [0-9]+$' -- git -C clone log --graph --oneline
    expect 0 '^no-lost-acked-write: key [0-9]+: ' -- git -C clone tag -n failure --format='%(contents)'
    # The value that the check misses: which event took it?
    lost=$(git -C clone tag -l --format='%(contents)' failure)
    key=$(echo "$lost" | sed -n 's/.* key \([0-9]*\): .*/\1/p')
    value=$(echo "$lost" | sed -n 's/.* #[0-9]* ([a-z]* \([0-9]*\)) .*/\1/p')
    cat >holds.sh <<END
[ "\$(od -An -tu8 -j$((key * 8)) -N8 disk/store | tr -d ' ')" -ge $value ]
END
    written=$(git -C clone log --format=%H --grep "update key $key := $value: write" failure)
    git -C clone bisect start failure "$written" >"$log" 2>&1
    expect 0 -- git -C clone bisect run sh "$work/holds.sh"
    # It is the power loss at 1 s.
    expect 0 ' 1s$' -- git -C clone log -1 --format=%B refs/bisect/bad
    snapshot power-loss head -n 1
    squall replay tiny.yaml --set system.host.memory=4MiB --git gauges >"$log" 2>&1
    expect 0 '^process.memory [0-9]+$' -- git -C gauges/n1.git show main:gauges.txt
    squall replay lossy-files.yaml --seed 5 --stop-before-failure --git until-then >"$log" 2>&1
    holds 'it ends before the failure' \
        [ "$(git -C until-then/n1.git rev-parse main)" = "$(git -C disks/n1.git rev-parse 'failure^{commit}')" ]
    # A moment is the same when it is written alone; what had been synced is what a power loss leaves.
    for at in 300ms 1.1s 1.7s; do
        rm -rf at-once alone
        squall replay tiny.yaml --until $at --git at-once >"$log" 2>&1
        squall replay tiny.yaml --from $at --until $at --git alone >>"$log" 2>&1
        for branch in main durable; do
            holds "$branch at $at" [ "$(git_tree at-once/n1.git $branch)" = "$(git_tree alone/n1.git $branch)" ]
        done
    done
        git clone -q at-once/n1.git sqlite 2>"$log"
    expect 0 '^ok$' -- sh -c 'sh sqlite/copy.sh whole-files && python3 -c "import sqlite3
print(sqlite3.connect(\"whole-files/store.db\").execute(\"PRAGMA integrity_check\").fetchone()[0])"'
    # A store that keeps a repository itself: that is the one.
    scenario content.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: content, nodes: 2}
load:
  steady: {rate: 50/s, workload: {recordCount: 20}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 1s, duration: 200ms}
checks:
  - always: {consistency: linearizable}
seeds: 1..1
END
    squall replay content.yaml --git own >"$log" 2>&1
    squall replay content.yaml --stop-before-failure --git own-until-then >"$log" 2>&1
    holds 'the failure is marked where it ends' \
        [ "$(git -C own-until-then/n1.git rev-parse main)" = "$(git -C own/n1.git rev-parse 'failure^{commit}')" ]
    expect 0 '^[0-9a-f]+ session [0-9]+ operation [0-9]+$' -- git -C own/n1.git log --oneline
    holds 'it is sound' sh -c '[ -z "$(git -C own/n1.git fsck --strict 2>&1)" ]'
    # Names that git refuses, or that would lead out of the clone.
    plugin -o names.so "$root/tests/plugins/names.c"
    plugin -o clash.so -DCLASH "$root/tests/plugins/names.c"
    sed 's/files.so/names.so/; s/, options: {sync: false}//' lossy-files.yaml >names.yaml
    squall replay names.yaml --until 100ms --git names >"$log" 2>&1
    expect 0 '^disk/%2e\./%2e\./above$' '^disk/%2egit/config$' '^disk/100%25$' -- \
        git -C names/n1.git ls-tree -r --name-only main
    holds 'odd names are sound' sh -c '[ -z "$(git -C names/n1.git fsck --strict 2>&1)" ]'
    sed 's/names.so/clash.so/' names.yaml >clash.yaml
    expect 5 " n1 .*'both/below'.*'both'" -- squall replay clash.yaml --git clash
    holds 'nothing is left of what was refused' sh -c '! ls -d clash clash.un* 2>/dev/null'
    holds 'an interrupted run is none' sh -c \
        'timeout --preserve-status -s INT 1 squall replay "$0/scenarios/start/hello-raft.yaml" --git broken-off; [ $? = 130 ] && ! ls -d broken-off*' "$root"
else
    skip 'replay --git' 'git is not installed'
fi

# With `ready`, the programs are already running when git starts.
scenario server.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {command: [sh, -c, 'echo up; sleep 0.1; echo saved >data; sleep 9'], protocol: none, ready: {log: up}}
END
expect 0 'git clone server/n1.git' -- squall replay server.yaml --allow-processes --git server
! has_programs || expect 0 '^saved$' -- git -C server/n1.git show main:disk/data

finish
