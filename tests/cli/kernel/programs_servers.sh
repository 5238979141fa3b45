#!/bin/bash
# Real servers in `model: process`: other hosts, RESP, CPU costs and pipes.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -D_GNU_SOURCE -O1 -iquote "$root" -o bin/like-docker "$root/tests/process/like_docker.c" \
    "$root/sim/cli/doctor/container_filter.c" || exit 2
on_overlay()
{
    unshare --mount sh -c 'mount -t tmpfs tmpfs empty && mount -t overlay -o lowerdir=empty:/usr overlay /usr && exec "$@"' sh "$@"
}
mkdir empty
hosts='like-docker'
if on_overlay true 2>/dev/null; then hosts="$hosts on_overlay"; else skip overlayfs 'the host cannot mount it'; fi
for recipe in redis-sentinel postgres; do
    set -- squall replay "$root/scenarios/servers/$recipe.yaml" --allow-processes --out none --seed 1
    first=$(SQUALL_DIAGNOSTICS=$diagnostics "$@" --format json 2>"$log" | jq -r .digest)
    if has_diagnostic @missing-program; then
        skip "$recipe on other hosts" "$recipe is not installed"
        continue
    fi
    for host in $hosts; do
        expect 0 -- "$host" "$@" --expect-hash "$first"
    done
done

if ! command -v redis-server >/dev/null; then
    skip Redis 'redis-server is not installed'
    finish
    exit
fi

mkdir sender
cp "$root"/scenarios/servers/redis{-sentinel.yaml,-sentinel-partition.yaml,_client.py} sender
expect 0 -- squall replay sender/redis-sentinel-partition.yaml --allow-processes --seed 1 --pack sentinel.tgz
rm -r sender
expect_replay 1 .identical .failure_recurred -- like-docker squall replay sentinel.tgz --allow-processes

# ---------------------------------------------------------------------------------------------- RESP
linearizable='{consistency: linearizable}'
cat >redis.yaml <<'END'
squall: 2
name: redis
time: {warmup: 1s, limit: 5s}
system:
  model: process
  nodes: 2
  options:
    command: [redis-server, --save, "", --protected-mode, "no", --repl-diskless-sync-delay, "0"]
    arguments: {n1: [--min-replicas-to-write, "1", --min-replicas-max-lag, "1"], n2: [--replicaof, n1, "6379"]}
    tell: [REPLICAOF NO ONE]
load:
  reads: {rate: 20/s, workload: {recordCount: 1, updateProportion: 0%}}
client: {route: random, timeout: 500ms}
checks: [{always: process.runs}]
seeds: 1
END
redis()
{
    squall run redis.yaml --allow-processes --restart -j1 --recheck 0 "$@"
}
for type in register append bank; do
    workload="load.reads.workload={type: $type, recordCount: 2, updateProportion: 0%}"
    expect 0 ' 100% ' -- redis --set "$workload" --set system.nodes=1 \
        --set 'system.options.arguments={n1: [--min-replicas-to-write, "1"]}'
    expect 0 'not-leader' '! 100% ' -- redis --set "$workload"
    expect 0 ' 100% ' -- redis --set "$workload" --set system.options.reads=any
done
expect 0 -- redis --set 'load.reads.workload={type: compare-and-set, recordCount: 2}' \
    --set "checks=[{always: $linearizable}]" --set client.retry.maxAttempts=3
expect 1 'linearizable: ' -- redis --set "checks=[{always: $linearizable}]" --set client.retry.maxAttempts=3 \
    --set 'load={reads: {rate: 20/s, workload: {recordCount: 1, updateProportion: 0%}},
        writes: {rate: 5/s, startTime: 4s, workload: {recordCount: 1, updateProportion: 100%}}}' \
    --set 'faults=[{name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 1s, duration: 4s},
        {name: promote, kind: AppChaos, signal: tell, value: 1, selector: {node: n2}, at: 3800ms}]'

# ---------------------------------------------------------------------------------------------- CPU costs
# The command ROLE that precedes a read is not a request of its own.
cat >server.yaml <<'END'
squall: 2
name: server
time: {warmup: 500ms, limit: 2s}
system:
  model: process
  nodes: 1
  options: {command: [redis-server, --save, '', --protected-mode, 'no'], ready: {port: 6379}, connections: 4, cpuPerRequest: 1ms}
load:
  app: {rate: 600/s, workload: {updateProportion: 50%}}
client: {timeout: 10s, deadline: none, retry: {maxAttempts: 1}}
checks: [{always: process.runs}]
seeds: 1
END
expect 0 '^    CPU +60\.[0-2]% ' -- squall run server.yaml --allow-processes -j1 --recheck 0%

# ---------------------------------------------------------------------------------------------- pipes
# The child that writes a full copy blocks on a pipe after 64 KiB.
cat >resync.yaml <<'END'
squall: 2
name: resync
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options:
    command: [redis-server, --save, "", --protected-mode, "no", --repl-diskless-sync-delay, "0",
              --enable-debug-command, "yes", --rdbcompression, "no"]
    tell: [DEBUG POPULATE 200 large 10000, REPLICAOF n1 6379]
load:
  writes: {rate: 100/s, workload: {type: register}}
faults:
  - {name: fill, kind: AppChaos, action: signal, signal: tell, value: 1, selector: {node: n1}, at: 100ms}
  - {name: follow, kind: AppChaos, action: signal, signal: tell, value: 2, selector: {node: n2}, at: 200ms}
checks:
  - always: {invariant: process.runs}
END
expect 0 'keys loaded: 2[0-9][0-9],' 'sync: Finished with success' -- \
    squall replay resync.yaml --seed 1 --allow-processes --log node=n2

finish
