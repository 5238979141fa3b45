#!/bin/bash
# `faultMix` with every built-in model.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/fault_mix.sh
. "$root/tests/cli/shared/fault_mix.sh"

# Every built-in model runs under the mix. A model that calls others gets them as further groups.
store='{name: store, model: server, nodes: 2}'
for model in $(squall list models | awk '/^[a-z]/ && $1 != "process" {print $1}'); do
    case $model in
    look-aside)
        system="{groups: [{name: front, model: $model, nodes: 1, options: {cache: cache, database: store},
            clients: [{target: store}, {target: cache}]}, $store, {name: cache, model: memcache, nodes: 1}]}"
        ;;
    proxy | cache | publisher | scatter | pool | balancer | fleet)
        system="{groups: [{name: front, model: $model, nodes: 1, options: {target: store}, client: {target: store}}, $store]}"
        ;;
    sqlite-single | mvcc | bolt-log) system="{model: $model, nodes: 1}" ;;
    *) system="{model: $model, nodes: 3}" ;;
    esac
    case $model in
    sqlite-single | raft*) mixed "$model.yaml" "$system" linearizable no-lost-acked-write ;;
    mvcc) mixed "$model.yaml" "$system" revisions watch && sed -i 's/{recordCount/{type: watch, recordCount/' mvcc.yaml ;;
    *) mixed "$model.yaml" "$system" ;;
    esac
    [ "$model" != fleet ] || sed -i '/^load:/d' "$model.yaml"
    case $model in
    raft*) set -- --set 'faultMix={skip: [actions, disk-error, full-disk, malloc]}' --seed 1..3 ;; # libraft's bugs
    *) set -- ;;
    esac
    # The faults of the mix share one row per action.
    expect_outcome 0 'any(.faults[]; (.action | IN("kill", "partition", "pause")) and .strikes > 0)' \
        '[.faults[].action] | length == (unique | length)' -- squall run "$model.yaml" -j1 --out "out-$model" "$@"
    shows '!warning'
done

finish
