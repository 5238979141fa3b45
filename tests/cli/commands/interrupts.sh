#!/bin/bash
# Campaigns that are interrupted or killed, and resumed.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

sed 's/name: tiny/name: second/' tiny.yaml >second.yaml
runs=1500
set -- squall run tiny.yaml --seed 1..$runs --set load.steady.rate=200/s --recheck 0 -j1

# stop SIGNAL DIRECTORY COUNT: signals the background campaign once it has stored that many runs, and returns its status.
stop()
{
    local pid=$!
    while [ "$(rows "$2/results.sqlite" 'SELECT count(*) FROM run' 2>/dev/null || echo 0)" -lt "$3" ] && kill -0 $pid; do
        sleep 0.05
    done
    kill "-$1" $pid
    wait $pid 2>/dev/null
}

"$@" --out whole >whole.log
(trap - INT; exec "$@" --out halves --format json=interrupted.json) >interrupted.log 2>&1 &
stop INT halves 1
holds 'Ctrl-C: status 130' [ $? -eq 130 ]
done_before=$(rows halves/results.sqlite 'SELECT count(*) FROM run')
json interrupted.json '.result == "INTERRUPTED"' "outcome | .runs == $done_before and .runs > 0 and .missing > 0"
expect 0 " $((runs - done_before)) " -- cat interrupted.log
expect 0 "$(digest_of whole.log)" '^PASS' -- "$@" --out halves
simulated $((runs - done_before)) halves
dump='SELECT * FROM run ORDER BY run_id'
holds 'Ctrl-C: every row is the same' cmp <(sqlite3 whole/results.sqlite "$dump") <(sqlite3 halves/results.sqlite "$dump")

(exec squall run tiny.yaml second.yaml --seed 1..20000 -j1 --out term) >terminated.log 2>&1 &
stop TERM term 1
holds 'SIGTERM: status 130' [ $? -eq 130 ]
holds 'SIGTERM: the second scenario does not start' sh -c "! grep -q '^second' terminated.log"
holds 'SIGTERM: it says so' grep -q '^0 .* 2 .*: INTERRUPTED' terminated.log

# kill -9 at any moment, and the same command again
for enough in 1 400 900; do
    (exec "$@" --out killed) >/dev/null 2>&1 &
    stop KILL killed $enough
done
expect 0 "$(digest_of whole.log)" '^PASS' -- "$@" --out killed
stored killed "SELECT runs <= $runs - 900 FROM shard ORDER BY shard_id DESC"

finish
