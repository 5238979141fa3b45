#!/bin/bash
# The fault mix: `faultMix`, `faultModel` and `squall new find-bugs`.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# mixed FILE SYSTEM [CHECK...]: a short scenario with the mix.
mixed()
{
    file=$1
    printf 'squall: 2\nname: mixed\ntime: {warmup: 200ms, limit: 4s}\nfaultMix: true\nsystem: %s\n' "$2" >"$file"
    printf 'load: {steady: {rate: 20/s, workload: {recordCount: 20}}}\nseeds: 1..4\n' >>"$file"
    shift 2
    [ $# -eq 0 ] || { echo checks: && printf '  - always: %s\n' "$@"; } >>"$file"
}

# The faults that the first $seeds seeds draw, one per line.
seeds=12
drawn()
{
    for seed in $(seq "$seeds"); do
        squall replay "$@" --seed "$seed" --until 1ms
    done
}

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
    expect 0 '(kill|partition|pause), chosen at random by' '!warning' -- squall run "$model.yaml" -j1 --out "out-$model" "$@"
done
squall gate out-raft | grep -o '.*, chosen at random by' | sort | uniq -c >rows
holds 'the faults of the mix share one row per action' awk '$1 > 1 { exit 1 } END { exit NR == 0 }' rows

mixed quorum.yaml '{model: quorum, nodes: 3}'
drawn quorum.yaml >all
holds 'seeds draw different faults' [ "$(grep '^For this seed, .faultMix. randomly chose' all | sort -u | wc -l)" -ge 10 ]
holds 'the default faults are drawn' grep -q 'action: power-loss' all
holds 'faults outside the fault model are not' [ "$(grep -c 'EIO\|suspend\|malloc\|TimeChaos' all)" = 0 ]
drawn quorum.yaml --set 'faultMix={skip: [partition, kill-many], add: [suspend]}' >adjusted
holds 'add adds a kind' grep -q 'action: suspend' adjusted
holds 'skip removes a kind and a fault' [ "$(grep -c 'action: partition\|kill-many' adjusted)" = 0 ]
holds 'other faults stay as they were' [ "$(grep mix-pause all)" = "$(grep mix-pause adjusted)" ]
drawn quorum.yaml --set 'system.faultModel={tolerates: [pause], timeout: 10ms}' >declared
holds 'only tolerated faults are drawn' [ "$(grep '^  - ' declared | grep -vc 'action: pause')" = 0 ]
holds 'faults scale with the timeout' grep -Eq 'mix-pause,.*every: \{mean: (40|80|160)ms\}' declared

expect 0 -- squall run quorum.yaml --set faultMix.quiet=1500ms --seed 1..20 -j1 --out quiet
holds 'faults fill the time between the warm-up and the quiet period' [ "$(rows quiet/results.sqlite \
    'SELECT min(start_ns) BETWEEN 2e8 AND 3e8 AND max(end_ns) BETWEEN 22e8 AND 25e8 AND count(*) = count(end_ns) FROM fault')" = 1 ]
expect 3 'none of its faults had an effect' -- squall run server.yaml --set 'system.faultModel={tolerates: [slow-disk]}' --out idle
# Neither a change of load nor a repair counts as an effect, or as a run with a fault.
expect 3 'none of its faults had an effect' -- squall run server.yaml --set 'system.faultModel={tolerates: [load, full-disk]}' --seed 1..12 --out idle
expect 0 -- squall run server.yaml --set 'system.faultModel={tolerates: [load]}' --seed 1..12 --out idle
expect 0 'uses a timeout of only [0-9]+ms' -- squall check quorum.yaml --set faultMix.timeout=1s
expect 0 '!uses a timeout' -- squall check quorum.yaml --set faultMix.timeout=100ms

# An operator action may fail at times, but one that always fails is not tested.
mixed command.yaml '{model: process, nodes: 1, faultModel: {tolerates: [], actions: [{signal: act, every: 1}]},
  options: {command: [sleep, "99"], protocol: none, commands: {act: "exit 4"}}}'
sed -i '/^load:/d; s/^seeds:.*/seeds: 1..20/' command.yaml
expect 3 'failed-command: mix-act' 'never succeeded' -- squall run command.yaml --allow-processes -j1
expect 0 'succeeded at other times' -- squall run command.yaml --allow-processes -j1 \
    --set 'system.options.commands={act: "test -e done || { echo >done; exit 4; }"}'

expect 2 "no fault, operator action or option 'partiton'; did you mean 'partition'" -- squall check quorum.yaml --set 'faultMix={skip: [partiton]}'
expect 2 'leave no time for faults' -- squall check quorum.yaml --set faultMix.quiet=4s
expect 2 "has no option 'nothing'" -- squall check quorum.yaml --set 'system.faultModel={options: {nothing: 1}}'
expect 2 'neither a duration' -- squall check quorum.yaml --set 'system.faultModel={timeout: soon}'
expect 2 'signal' -- squall check quorum.yaml --set 'system.faultModel={actions: [{signal: nothing}]}'
expect 2 'has no faults for this system' -- squall check quorum.yaml --set 'system.faultModel={tolerates: []}'

# A drawn option takes effect: only the seeds that draw `synchronous=off` lose writes.
mixed lossy.yaml '{model: sqlite-single, nodes: 1, faultModel: {tolerates: [power-loss], options: {synchronous: [full, "off"]}}}' \
    no-lost-acked-write
expect 1 'randomly chose these faults: power-loss.* options: synchronous=off' '!synchronous=full' -- squall run lossy.yaml --seed 1..30 -j1 --out lossy
seed=$(rows lossy/results.sqlite "SELECT min(seed) FROM run WHERE reason = 'no-lost-acked-write'")
expect 1 '^For this seed, .faultMix. randomly chose these faults: power-loss' 'FAIL +no-lost-acked-write' -- squall replay lossy.yaml --seed "$seed"
expect 0 '!synchronous=' -- squall replay lossy.yaml --seed "$seed" --until 1ms --set system.options.synchronous=normal
squall shrink lossy.yaml --seed "$seed" -j1 --max-runs 100 -o small.yaml >"$log" 2>&1
holds 'a shrunk scenario has the drawn option' grep -q 'synchronous: .\?off' small.yaml
holds 'a shrunk scenario has no mix' [ "$(grep -c 'faultMix\|faultModel' small.yaml)" = 0 ]
expect 1 'no-lost-acked-write' -- squall run small.yaml --out small
expect 0 -- squall corpus add lossy.yaml --seed "$seed" -j1
expect 1 'failed in 1 of ' -- squall run lossy.yaml --seed "$seed" -j1 --out again
holds 'the corpus has the seed' grep -q "$seed" regressions.txt
rm regressions.txt
for part in 1 2; do
    squall run lossy.yaml --seed 1..30 -j1 --shard "$part/2" --out "part-$part" >"$log" 2>&1
done
squall merge merged part-1 part-2 >"$log" 2>&1
digests='SELECT group_concat(trace_hash) FROM (SELECT trace_hash FROM run ORDER BY seed)'
holds 'shards draw what the whole campaign draws' [ "$(rows merged/results.sqlite "$digests")" = "$(rows lossy/results.sqlite "$digests")" ]

if squall list models | grep -q '^raft '; then
    expect 0 -- squall new find-bugs
    # Each release of libraft has its own bugs.
    if squall list models | grep -q 'libraft 0.15'; then
        set -- '✗ always +raft.commit-current-term' '✗ always +raft.committed-durable'
    else
        set -- '✗ always +raft.election-safety' '✗ never +crash:'
    fi
    expect 1 "$@" '!warning' -- squall run find-bugs.yaml --seed 1..40 -j1
    seeds=6
    drawn find-bugs.yaml >all
    holds "the model's options and actions are drawn" grep -q 'transfer.*snapshotThreshold=' all
    holds 'an unsafe action is not' [ "$(grep -c '\(transfer\|membership\).*reads=lease' all)" = 0 ]
    expect 0 'snapshotThreshold=' '!preVote' -- squall replay find-bugs.yaml --until 1ms --set system.options.preVote=false

    # After the partition, the follower's connection to the leader waits for its retransmission timer.
    cat >backoff.yaml <<'EOF'
squall: 2
name: backoff
time: {warmup: 0s, limit: 14s}
system: {model: raft, nodes: 3, options: {electionTimeout: 200ms, heartbeatTimeout: 50ms}}
load: {steady: {rate: 5/s}}
faults: [{name: cut, kind: NetworkChaos, action: partition, selector: {role: follower}, at: 1s, duration: 7s}]
checks: [{always: leader-stays}]
seeds: 1..5
EOF
    expect 3 'TCP backoff' '!failed in' -- squall run backoff.yaml --set time.limit=15s
    # A permanent fault that cuts no connection changes nothing about that.
    sed 's/^faults: \[/&{name: skew, kind: TimeChaos, timeOffset: 1s, at: 1s, duration: forever}, /' backoff.yaml >skewed.yaml
    expect 3 'TCP backoff' '!failed in' -- squall run skewed.yaml --set time.limit=15s
    expect 0 -- squall run backoff.yaml --set time.limit=20s --out longer

    # libraft 0.22 needs failed writes repeated. Each write here starts a segment, and the restart reads them all.
    if squall list models | grep -q 'libraft 0.22'; then
        cat >rewrite.yaml <<'EOF'
squall: 2
name: rewrite
time: {warmup: 3s, limit: 20s}
system: {model: raft, nodes: 3, options: {segmentSize: 1B}}
load: {steady: {rate: 10/s, workload: {updateProportion: 100%}}}
faults:
  - {name: errors, kind: IOChaos, action: fault, errno: EIO, methods: [write, fsync], path: raft.log*, percent: 50%, mode: all, at: 4s, duration: 1s}
  - {name: power, kind: NodeChaos, action: power-loss, mode: all, at: 13s, duration: 100ms}
checks: [{always: no-lost-acked-write}, {always: members-caught-up}, {always: raft.committed-durable}]
seeds: 1..5
EOF
        expect 0 -- squall run rewrite.yaml
    fi
else
    skip 'faults of the Raft models' 'this build has no libraft'
fi
finish
