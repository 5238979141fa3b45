#!/bin/bash
# `squall explain`, `squall list` and shell completion.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- explain, list
in_terminal()
{
    script -qec "$*" /dev/null </dev/null | tr -d '\r'
}
expect 0 '^time.limit: duration' 'default: 1m' -- squall explain time.limit
snapshot key
expect 0 '^client.retry.budget.capacity: integer' capacity -- squall explain --all client.retry
expect 0 '^client.retry: mapping' '^  budget  +[A-Z]' '!capacity' -- in_terminal squall explain client.retry
expect 0 '^client.retry.budget.capacity: integer' -- squall explain client.retry
expect 0 'journal' 'default: wal' 'batch' '^    workloads: register, .*bank' -- squall explain model.sqlite-single
expect 0 '^signal flush$' ' 0 .* 99, .*value: 0' -- squall explain model.cache
expect 0 '^  thresholds  +[A-Z]' '^ .* faultMix( |$)' '^ .* outages( |$)' '^ .* metastability( |$)' -- in_terminal squall explain
holds 'explain fits a screen' [ "$(in_terminal squall explain | wc -l)" -le 30 ]
expect 0 '^squall: integer \(required\)' 'thresholds' -- in_terminal squall explain --all
expect 0 '^squall: integer \(required\)' 'thresholds' -- squall explain
expect 2 @unknown-key=retry "'retyr'" -- squall explain client.retyr
expect 2 @unknown-key=delay -- squall explain faults.latency
for path in faults.nosuchkey faults.order 'faults[0].order' load.nosuchkey system.groups.nosuchkey checks.nosuchkey; do
    expect 2 @unknown-key "'${path##*.}'" -- squall explain "$path"
done
expect 0 '^faults.crash.at: duration' -- squall explain faults.crash.at
expect 0 '^load.\*.rate: ' -- squall explain 'load.*'
expect 0 ' hello-raft .*/start/hello-raft.yaml' 'squall run hello-raft$' -- squall explain hello-raft
expect 2 @unknown-model -- squall explain model.nothing
expect 0 '^preset.aws-adaptive$' '^preset.resilience4j$' -- squall explain preset
expect 0 'source: .*circuit_breaker.proto' '^    client.limits.maxRequests: 1024$' -- squall explain preset.envoy
expect 0 '^filesystem.posix' '^filesystem.ext4' ' writeback: .*dirty_expire_centisecs' -- squall explain filesystem
expect 0 'fsync: .*ATC 2020' '!^filesystem.ext4' -- squall explain filesystem.btrfs
expect 2 @unknown-value "'fat'" -- squall explain filesystem.fat
expect 2 @unknown-value=naive -- squall explain preset.naiv
expect 0 ' 6! = 2\.9 × 10\^62$' -- squall explain runs
expect 2 @out-of-range 'loose .* numbers' -- squall predict --law runs numbers=5 loose=6
expect 0 '^sqlite-single ' '^primary-backup ' '^proxy ' '^cache ' -- squall list models
expect 0 '^linearizable ' '^no-lost-acked-write ' '^recovers ' -- squall list checks
expect 0 'raft.leader-changed' '^client.breaker-opened ' '^client.operation-dropped ' -- squall list probes
expect 0 '^latency ' '^failures\{status:\.\.\.\} .*http_req_failed' '^ +\(avg, min, max, med .* p\(N\)\)$' -- squall list metrics
expect 0 '^timeout$' '^connection-refused$' -- squall list errors
snapshot errors
expect 0 '^client.stale ' '^bolt.free-pages .*\(raft, raft-sqlite, raft-dqlite, bolt-log\)$' '!^cache.hits ' -- squall list gauges
expect 0 '^raft.split-votes ' '^cache.hits ' '^cache.hits .*\(cache, memcache\)$' -- squall list counters
expect 0 '^raft.torn-tail ' '^cache.hit ' -- squall list probes
expect 0 '^text ' '^json ' '^junit ' -- squall list formats
expect 2 @unknown-value=models -- squall list model
expect 2 'squall list' -- squall list
holds 'list scenarios' sh -c "cd '$root' && squall list scenarios | grep -q '^scenarios/start/hello-raft.yaml$'"
if [ -w /dev/full ]; then
    expect 5 @unwritable-file 'No space left' -- sh -c 'squall list models >/dev/full'
fi

# ---------------------------------------------------------------------------------------------- completion
# completes PATTERN WORD...: one of the words that the last one may become.
completes()
{
    pattern=$1
    shift
    expect 0 "$pattern" -- squall completion bash -- squall "$@"
}
completes '^replay$' rep
completes '^hello-raft$' run hel
completes '^--no-plugins$' run --no
completes '^--format=junit$' run --format=j
completes '^system.nodes=$' run tiny.yaml --set system.n
completes '^client.retry.preset=naive$' run --set client.retry.preset=n
completes '^system.model=raft-sqlite$' run --set system.model=raft
completes '^client\.$' explain cl
completes '^scenarios$' list ''
for shell in bash zsh fish; do
    expect 0 "completion $shell -- " -- squall completion $shell
done
expect 2 @unknown-value "'tcsh'" -- squall completion tcsh

finish
