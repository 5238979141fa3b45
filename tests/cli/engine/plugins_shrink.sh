#!/bin/bash
# `squall shrink` on replicated plugins, whose smaller candidates break in other ways.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

[ -z "${ASAN_OPTIONS:-}" ] || { skip "$topic" 'it cannot run with sanitizers' && finish; exit; }
cat >mirror.yaml <<'END'
squall: 2
name: mirror
time: {warmup: 0s, limit: 4s}
system: {model: ./mirror.so, nodes: 2, options: {wait: false}}
load: {writes: {rate: 100/s, workload: {recordCount: 100, updateProportion: 50%}}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: n2}, at: 2s, duration: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, at: 2500ms, duration: 1s}
checks: [always: no-lost-acked-write]
seeds: 1
END
# mirror [ACTION]: the statement replaces the test for a missing peer.
mirror()
{
    sed "s/if (env->group_size > 1) {/${1:-&}/" "$root/models/example/mirror.c" >mirror.c
    plugin -o mirror.so -D_GNU_SOURCE -include stdlib.h mirror.c
}

mirror
expect 0 -- squall shrink -q mirror.yaml --seed 1 -o small.yaml
expect 0 'nodes: 2' 'node: n1' -- cat small.yaml
expect 1 no-lost-acked-write -- squall replay small.yaml
expect 0 -- squall run small.yaml --set system.options.wait=true
expect 0 -- squall run mirror.yaml --set system.options.wait=true --seeds 1..5

# The one seed of the result must not leave the test of fsync to chance.
sed 's/action: kill/action: power-loss/' mirror.yaml >power.yaml
expect 0 -- squall shrink -q power.yaml --seed 1 -o small.yaml
expect 0 'unsynced: lost' -- cat small.yaml
expect 0 -- squall run small.yaml --set system.options.wait=true --seeds 2..2

# With all nodes down, shrink tries a single one, which then crashes or ends its worker.
sed -i '/name: cut/d; s/selector: {node: n1}/mode: all/' mirror.yaml
while read -r action; do
    mirror "$action"
    expect 0 -- squall shrink -q mirror.yaml --seed 1 -o small.yaml
    expect 0 'nodes 2 of 2' -- cat small.yaml
    expect_replay 1 '.reason == "no-lost-acked-write"' -- squall replay small.yaml
done <<'END'
if (env->group_size < 2) abort(); else {
if (env->group_size < 2) env->trace->host_error(env, "alone"); else {
{
END
expect_outcome 1 '.failures[0].message | contains("env->net->send")' -- squall run mirror.yaml --set system.nodes=1

finish
