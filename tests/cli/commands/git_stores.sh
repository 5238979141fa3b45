#!/bin/bash
# `squall replay --git` for the shipped stores, and for a large file.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

if ! command -v git >/dev/null; then
    skip "$topic" 'git is not installed'
    finish
    exit
fi

# The repositories are sound for every node of the shipped stores that go on without agreeing, and after power losses.
cat >sound.sh <<'END'
for repository in "$1"/*.git; do
    [ -z "$(git -C "$repository" fsck --strict 2>&1)" ] && git clone -q "$repository" "$repository.clone" &&
        [ -n "$(git -C "$repository.clone" log --graph --oneline)" ] || exit 1
done
END
scenario lossy-branch.yaml <<'END'
time: {warmup: 0s, limit: 6s}
system: {model: branch, nodes: 3}
load:
  steady: {rate: 30/s, workload: {recordCount: 20}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, mode: one, every: 1500ms, duration: 200ms}
  - {name: squash, kind: AppChaos, signal: squash, value: 20, mode: all, every: 2s}
seeds: 1..1
END
for shipped in lossy-branch.yaml "$root"/scenarios/merging/*.yaml "$root"/scenarios/availability/eleven-nines.yaml \
    "$root"/scenarios/availability/content-addressing-corrupt-nodes.yaml; do
    [ ! -L "$shipped" ] || continue # the former name of another file
    squall replay "$shipped" --until 6s --git shipped >"$log" 2>&1
    holds "git finds nothing wrong in $(basename "$shipped")" sh sound.sh shipped
    rm -rf shipped
done
expect 0 -- squall replay lossy-branch.yaml --until 1.6s --git dark
snapshot powered-off about ' n[1-3] .* git '

plugin -o large.so -DMEBIBYTES=256 "$root/tests/plugins/names.c"
expect 5 "'../../above'.* n1 .* 256 MiB" -- squall replay echo.yaml --set system.model=./large.so --git large
holds 'nothing is left of what was refused' test -z "$(ls -d large large.un* 2>/dev/null)"

finish
