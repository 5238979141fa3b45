#!/bin/bash
# The cause on disk in the story of a failure, and the log lines of role changes.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

# has FATE OPERATION FILE: a filter for the only cause, which must be confirmed.
has()
{
    echo ".disk_cause.causes | map([.confirmed, .fate, .operation, .file]) == [[true, \"$1\", \"$2\", \"$3\"]]"
}

# ---------------------------------------------------------------------------------------- a built-in model
squall new lost-writes >/dev/null
expect_outcome 1 -- squall run lost-writes.yaml --seed 1 --jobs 1
stored out/lost-writes "SELECT count(*) > 0 FROM story WHERE kind = 'disk' AND text LIKE 'CAUSE %store.db-wal'"
expect_replay 1 '.identical' '.disk_cause.causes | map([.confirmed, .node, .operation, .file, .sync, .fault_time_ns]) ==
    [[true, "n1", "write", "store.db-wal", "missing", 6000000000]]' -- squall replay out/lost-writes
expect_replay 1 '.disk_cause | .reruns == 0 and (.complete | not) and .causes[0].doubt == "untested"' \
    '.disk_cause.causes[0].confirmed | not' -- squall replay out/lost-writes --reruns 0
expect_replay 1 '.disk_cause | .reruns == 2 and (.causes[0].confirmed | not)' -- squall replay out/lost-writes --reruns 2
expect 0 'n1 +CAUSE .*store.db-wal' -- squall trace out/lost-writes
expect 0 '!CAUSE' -- squall trace out/lost-writes --reruns 0
expect_replay 0 '.disk_cause == null' -- squall replay lost-writes.yaml --set system.options.synchronous=full --out none

# ------------------------------------------------------------------------------------------- real programs
if ! has_programs; then
    skip "$topic" 'the build omits the model process'
    finish
    exit
fi
${CC:-cc} -O1 -iquote "$root" -o kv-log "$root"/tests/bench/storage/{server,log}.c || exit 2
squall new storage-server >/dev/null
sed -i 's/, valueFormat: text, deletes: 15%//' storage-server.yaml # these servers only store numbers

# given 'ENGINE, BUG' FAULTS [KEYS OF db] [OPTIONS OF db]
given()
{
    cat >store.yaml <<END
squall: 2
name: store
time: {warmup: 0s, limit: 1200ms}
system:
  groups:
    - {name: db, model: process, ${3:-nodes: 1},
       options: {protocol: none, command: ${4:-[./kv-$1]}, ready: {port: 7000}}}
    - {name: app, model: process, nodes: 1, options: {protocol: client, command: [python3, -S, ./storage_client.py]}}
disk: {default: {filesystem: posix}}
load: {writes: {rate: 40/s, target: app, workload: {recordCount: 4, updateProportion: 100%}}}
faults: [$2]
checks: [always: no-lost-acked-write]
END
}
replay()
{
    squall replay store.yaml --allow-processes --seed 1 --out none "$@"
}
kill='name: crash, kind: NodeChaos, action: kill, duration: 50ms, selector: {group: db}'
power='name: power, kind: NodeChaos, action: power-loss, duration: 50ms, selector: {group: db}'

given 'log, no-directory-fsync' "{$power, unsynced: lost, at: 900ms}"
expect_replay 1 "$(has undone rename log.new)" '.disk_cause.causes[0] | .to == "log" and .sync == "missing"' -- replay
given 'log, unlink-before-rename' "{$kill, when: {io: '*', calls: remove}}"
expect_replay 1 "$(has interrupted unlink log)" -- replay
given 'log, leftover-temporary' "{$kill, when: {io: '*', calls: create}}"
expect_replay 1 "$(has interrupted create log.new)" '.disk_cause.check == "process.runs"' -- replay
given 'log, ignores-fsync-error' "{name: error, kind: IOChaos, action: fault, methods: [fsync], at: 300ms, duration: 30ms},
  {$power, when: {event: disk-error, after: 15ms}}"
expect_replay 1 "$(has failed fsync log)" '.disk_cause.causes[0].error == "EIO"' -- replay
# The undone write of the next record would hide this bug, but is not its cause.
given 'log, drops-last-record' "{$power, unsynced: lost, when: {io: '*', calls: write, ignoreFor: 300ms}}"
expect_replay 1 '.disk_cause | .complete and .causes == []' -- replay
# With this seed, so would a record that a failed fsync had lost before the write was invoked.
expect_replay 1 'all(.disk_cause.causes[]; .confirmed | not)' -- squall replay storage-server.yaml --allow-processes \
    --seed 9 --out none --set 'system.groups.db.options.command=[./kv-log, drops-last-record]'

# --------------------------------------------------------------------------------------------------- roles
# The line that sets a role is shown with the change.
given '' "{$power, mode: all, unsynced: lost, at: 500ms}" 'nodes: 2' \
    "[sh, -c, 'echo select 1; echo took over; exec ./kv-log no-fsync'], roles: {leader: took over}"
expect 0 'db-1 +log: took over' 'db-2 +log: took over' 'db-2 +.*leader' '!select 1' -- \
    squall trace store.yaml --allow-processes --seed 1 --reruns 0
# Without roles, lines that name one are shown.
given '' "{$power, mode: all, unsynced: lost, at: 500ms}" 'nodes: 2' \
    "[sh, -c, 'echo promoted to primary; echo select 1; exec ./kv-log no-fsync']"
expect 0 'db-2 +log: promoted to primary' '!select 1' -- squall trace store.yaml --allow-processes --seed 1 --reruns 0
expect 1 'select 1' -- replay --reruns 0 --program-log

finish
