#!/bin/bash
# Reads after a restart, aimed faults, file systems and `stays-writable`, on the servers of the storage benchmark.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

for engine in log pages mirror; do
    ${CC:-cc} -O1 -iquote "$root" -o "kv-$engine" "$root"/tests/bench/storage/{server,"$engine"}.c || exit 2
done
squall new storage-server >/dev/null
sed -i 's/, valueFormat: text, deletes: 15%//' storage-server.yaml # these servers only store numbers

# given 'ENGINE, BUG' FAULTS [SETTINGS]: the template with explicit faults, in short runs.
given()
{
    cat >store.yaml <<END
squall: 2
name: store
time: {warmup: 0s, limit: 2500ms}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [./kv-$1], ready: {port: 7000}}}
    - {name: app, model: process, nodes: 1, options: {protocol: client, command: [python3, -S, ./storage_client.py]}}
load: {writes: {rate: 40/s, target: app, workload: {recordCount: 1, updateProportion: 100%}}}
faults: [$2]
checks: [always: no-lost-acked-write]
seeds: 1..3
${3:-}
END
}
run()
{
    squall run store.yaml --allow-processes --recheck 0% --restart "$@"
}
kill='name: crash, kind: NodeChaos, action: kill, duration: 50ms'
power='name: power, kind: NodeChaos, action: power-loss, duration: 50ms'
lost='check("no-lost-acked-write").fail'

# ------------------------------------------------------------------------------------- reads after a restart
# The load overwrites its only key at once, and never reads it.
given 'log, drops-last-record' "{$kill, at: 510ms}"
expect_outcome 1 "$lost == 3" '.filesystems == []' -- run
offered=$(jq '.outcomes[0].cells[0].offered' "$json")
expect_outcome 3 "$lost == 0" ".cells[0].offered == $offered" -- run --set load.writes.workload.readBack=0
given 'log, repaired' "{$kill, at: 510ms}"
expect_outcome 0 "$lost == 0" -- run
# They do not replace the final reads, which back off from a server that stays down.
expect_outcome 3 'check("no-lost-acked-write").unknown == 1' -- run --seed 1 \
    --set 'system.groups.db.host.restart={policy: never}' --set 'system.groups.db.options.command=[timeout, "1", ./kv-log]' \
    --set 'system.groups.db.options.expectedExit={status: 124}'
stored out/store 'SELECT events < 20000 FROM run'
# An update's wait for such a read is no latency of the store, and uses up none of its timeout.
scenario timed.yaml <<'END'
time: {warmup: 2s, limit: 6s}
system: {model: primary-backup, nodes: 2}
network: {clients: {latency: 30ms, transport: tcp}}
load: {writes: {rate: 50/s, workload: {recordCount: 20, updateProportion: 100%}}}
client: {timeout: 100ms, deadline: 100ms}
faults: [{name: crash, kind: NodeChaos, action: restart, selector: {node: n2}, at: 1950ms}]
checks: [always: no-lost-acked-write]
thresholds: {latency: ["max < 90ms"], success: ["rate > 99.9%"]}
seeds: 1
END
expect_outcome 0 -- squall run timed.yaml
# A stall of the store counts, even if the updates spend it waiting for the reads.
expect_outcome 99 'claim("latency: max < 90ms").value > 400' -- squall run timed.yaml --set 'client={timeout: 1s, deadline: 1s}' \
    --set 'faults=[{name: crash, kind: NodeChaos, action: restart, selector: {node: n2}, at: 3s},
      {name: stall, kind: NodeChaos, action: pause, selector: {node: n1}, at: 3s, duration: 400ms}]'

# ------------------------------------------------------------------------------------------------- triggers
given 'log, acknowledges-before-fsync' "{$power, unsynced: lost, when: {event: acknowledged, count: 9}}" 'disk: {default: {fsync: 5ms}}'
expect_outcome 1 "$lost == 3" '.filesystems == [{name: "ext4", runs: 3, failed: 3, needed: false}]' \
    'all(.failures[], .findings[]; .filesystem == "ext4")' -- run
expect_outcome 0 'fault("power").strikes == 3' -- run --set faults.power.unsynced=kept
given 'log, unlink-before-rename' "{$kill, when: {io: '*', calls: remove}}"
expect_outcome 1 "$lost == 3" 'all(.failures[]; .filesystem == null)' -- run
expect_outcome 0 -- run --set faults.crash.when.calls=rename
# The recovery creates, writes and syncs a new log, and then removes the old one.
given 'log, unlink-before-rename' "{name: first, kind: NodeChaos, action: restart, at: 300ms},
  {$kill, when: {event: restart, furtherIo: 4}}"
expect_outcome 1 "$lost | between(1; 6)" 'fault("crash").strikes == 12' -- run --seed 1..12 --set time.limit=600ms
given 'log, repaired' "{$kill, when: {io: '*', ignoreFor: 1s, again: true}}"
expect_outcome 0 'fault("crash").strikes == 2' -- run --seed 1
expect 2 @missing-prerequisite -- run --set 'faults.crash.when={event: restart, calls: write}'

# --------------------------------------------------------------------------------------------- disk errors
error='name: error, kind: IOChaos, action: fault, methods: [fsync], at: 300ms, duration: 30ms'
given 'log, ignores-fsync-error' "{$error}, {$power, when: {event: disk-error, after: 15ms}}"
expect_outcome 1 "$lost == 3" -- run
given 'log, repaired' "{$error}"
restart=(--seed 1 --set 'system.groups.db.host.restart={}')
expect_outcome 1 'check("process.runs").fail == 1' -- run "${restart[@]}"
restart+=(--set 'system.groups.db.options.expectedExit={after: disk-error}')
expect_outcome 0 'probe("process.expected-exit") == 1' -- run "${restart[@]}"
expect_outcome 1 'check("process.runs").fail == 1' -- run "${restart[@]}" \
    --set 'system.groups.db.options.command=[timeout, "0.1", ./kv-log]'

# O_DSYNC syncs only its own range.
given 'pages, trusts-o-dsync' "{$power, unsynced: lost, at: 1s}"
expect_outcome 1 "$lost == 1" -- run --seed 1
given 'pages, repaired' "{$power, unsynced: lost, at: 1s}"
expect_outcome 0 -- run --seed 1

# -------------------------------------------------------------------------------------------- file systems
given 'log, no-directory-fsync' "{$power, unsynced: lost, at: 900ms}" 'disk: {varyFilesystem: [ext4, xfs, btrfs, posix]}'
expect_outcome 1 '[.filesystems[] | [.name, .runs, .failed, .needed]] ==
    [["ext4", 4, 0, false], ["xfs", 4, 0, false], ["btrfs", 4, 0, false], ["posix", 4, 4, true]]' \
    '.answer.text | contains("posix")' 'all(.failures[]; .filesystem == "posix")' -- run --seed 1..16 --set time.limit=1200ms
expect_outcome 1 'none(.filesystems[] | select(.needed))' -- run --seed 1..4 --set time.limit=1200ms
expect 1 ' posix' -- squall replay store.yaml --allow-processes --seed 4 --out none
for order in 'posix, xfs' 'xfs, posix'; do
    expect_outcome 1 'all(.filesystems[]; .failed > 0)' '.findings[0].filesystem == "xfs"' -- run --seed 1..14 --set time.limit=1200ms \
        --set "disk.varyFilesystem=[$order]" --set 'system.groups.db.options.command=[./kv-log, no-fsync]'
done
expect 2 @conflicting-keys -- run --set disk.default.filesystem=xfs
expect 2 @conflicting-keys -- run --set "faults=[{$power, crashAt: every-state}]"

# ------------------------------------------------------------------------------------------ stays-writable
given 'log, continues-after-fsync-error' "{${error/30ms/forever}}"
writable=(--seed 1 --set 'checks=[always: stays-writable]')
expect_outcome 1 'check("stays-writable").fail == 1' -- run "${writable[@]}"
expect_outcome 3 'check("stays-writable").unknown == 1' -- run "${writable[@]}" --set time.limit=1s
expect_outcome 0 -- run "${writable[@]}" --set faults.error.duration=1s

# ------------------------------------------------------------------------------------------------- the mix
mix()
{
    squall run storage-server.yaml --allow-processes --recheck 0% --restart --fail-fast --seed 1..40 "${@:2}" \
        --set "system.groups.db.options.command=[./kv-$1]"
}
expect_outcome 1 "$lost > 0" -- mix 'log, no-directory-fsync'
expect_outcome 1 "$lost > 0" -- mix 'mirror, skips-corrupt-record' --set system.groups.db.nodes=2
# Aimed faults and corruption need their preconditions.
drawn()
{
    for seed in $(seq 8); do
        squall replay storage-server.yaml --allow-processes --seed "$seed" --until 0s --out none \
            --set 'system.groups.db.options.command=[./kv-mirror]' "$@"
    done | cat
}
expect 0 'name: mix-kill-after-ack,' 'name: mix-corruption,' 'name: mix-power-loss-after-error,' \
    'name: mix-power-loss-undoing-rename,' -- drawn --set system.groups.db.nodes=2 --set 'faultMix.skip=[rotations, operations]'
expect 0 'name: mix-kill-after-ack,' '!mix-corruption' '!mix-power-loss' -- drawn --set 'faultMix.skip=[power-loss]'
expect 0 'name: mix-kill,' '!mix-.*-after-' -- drawn --set system.groups.db.faultModel.aimsAtStorage=false

finish
