#!/bin/bash
# Every workload through `protocol: client`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/client.sh
. "$root/tests/cli/shared/client.sh"

# Each workload passes on a correct store, and its check sees what the client reports.
forget='if op["id"] % 20 == 0: values.clear(); lists.clear()'
while read -r type check; do
    expect 0 "✓ always +$check" '!server-error' ' 100(\.0+)?% ' -- workload "$type" "$check" pass
    expect 1 "✗ always +$check" -- workload "$type" "$check" "$forget"
done <<'END'
compare-and-set linearizable
append linearizable
set set
counter counter
queue queue
log log
unique-ids unique-ids
bank strict-serializable
list-append strict-serializable
rw-register strict-serializable
members sound-by-type
text sound-by-type
mixed linearizable
END
scans='register, recordCount: 4, readProportion: 0%, updateProportion: 50%, scanProportion: 50%'
expect 0 ' 100(\.0+)?% ' -- workload "$scans" strict-serializable pass
expect 1 '✗ always +strict' -- workload "$scans" strict-serializable "$forget"
expect 1 '✗ always +no-lost-acked-write' -- client 'if op["id"] == 100: values.clear()' --set 'checks=[always: no-lost-acked-write]'

# At-least-once delivery: an accepted duplicate hides no loss, and no missing final read.
twice='if op["f"] in ("insert", "append", "send") and op["id"] < 20: lists[op["key"]].append(op["value"])'
lose='if op["f"] in ("insert", "append", "send") and op["id"] > 80: lists[op["key"]].pop()'
unread='if op["f"] in ("list", "dequeue") and op["id"] > 60: response.update(type="fail", error="temporarily-unavailable")'
while read -r type check anomaly; do
    known=(--set "knownDefects=[{signature: $check $anomaly, reason: redelivery}]")
    expect 0 -- workload "$type" "$check" "$twice" "${known[@]}"
    expect_outcome 1 "signatures | sort == [\"$check\", \"$check $anomaly\"]" -- workload "$type" "$check" "$twice"$'\n'"$lose" "${known[@]}"
    expect 3 -- workload "$type" "$check" "$twice"$'\n'"$unread" "${known[@]}"
done <<'END'
set set duplicate
queue queue duplicate
set sound-by-type repeated
END
known=(--set 'knownDefects=[{signature: log *, reason: redelivery}]')
expect_outcome 0 'signatures | length > 0' -- workload log log "$twice" "${known[@]}"
expect_outcome 1 'signatures | length == 2 and index("log") != null' -- workload log log "$twice"$'\n'"$lose" "${known[@]}"
expect 1 -- workload set set "$twice"
expect 0 -- workload set set "$twice" --set 'knownDefects=[{signature: set, reason: all duplicates}]'
finish
