#!/bin/bash
# Damaged results, full disks, killed workers, locks and Ctrl-C.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
squall run tiny.yaml --seed 1..60 --jobs 1 --out j1 >j1.log

# ---------------------------------------------------------------------------------------------- results that are not ours
# untouched FILE STATUS PATTERN: the file stays as it is.
untouched()
{
    mkdir -p kept
    cp "$1" kept/results.sqlite
    expect "$2" "$3" '!^PASS' -- squall run tiny.yaml --out kept
    holds "'$1' is left as it was" cmp "$1" kept/results.sqlite
}
head -c 5000 j1/results.sqlite >"cut"
untouched cut 2 @corrupt-results
untouched tiny.yaml 2 @not-results
sqlite3 foreign.db 'CREATE TABLE a(b)'
untouched foreign.db 2 @not-results
cp foreign.db kept/results.sqlite
expect 2 @not-results -- squall run tiny.yaml --out kept --restart
holds 'restart spares what is not ours' cmp foreign.db kept/results.sqlite
cp j1/results.sqlite newer
sqlite3 newer 'PRAGMA user_version=99'
untouched newer 2 @newer-results
expect 0 @not-compared ' 99' ': pass' -- squall replay tiny.yaml --out kept
cp cut kept/results.sqlite
echo garbage >kept/results.sqlite-journal
expect 0 '^PASS' -- squall run tiny.yaml --out kept --restart
expect 2 @missing-results "'nowhere'" -- squall report nowhere

# ---------------------------------------------------------------------------------------------- a full disk
squall run tiny.yaml --out full -q >/dev/null
expect 5 @system-error "'full/results.sqlite'" '!^PASS' -- \
    sh -c 'ulimit -f 400; squall run tiny.yaml --out full --seed 1..3000'
holds 'what was done before is kept' [ "$(rows full/results.sqlite 'SELECT count(*) FROM run')" -ge 4 ]
holds 'and sound' [ "$(rows full/results.sqlite 'PRAGMA integrity_check')" = ok ]
kept=$(rows full/results.sqlite 'SELECT count(*) FROM run')
expect 0 '^PASS' -- squall run tiny.yaml --out full --seed "1..$((kept + 10))"
simulated 10 full
mkdir tight
if mount -t tmpfs -o size=500k none tight 2>/dev/null; then
    squall run tiny.yaml --out tight/out --seed 1..100 -q >/dev/null
    expect 5 @unwritable-file "'tight/out/results.sqlite'" '!^PASS' -- squall run tiny.yaml --out tight/out --seed 1..3000
    holds 'what fitted is kept' [ "$(rows tight/out/results.sqlite 'SELECT count(*) FROM run')" -ge 100 ]
    umount tight
fi

# ---------------------------------------------------------------------------------------------- trouble of the machine
# stand OUT: a campaign whose worker sleeps in a system call, in the background; its first worker is $worker.
stand()
{
    (exec squall run broken.yaml --set system.options.how=block --set time.cpuLimit=60s --seed 2 --jobs 1 --out "$1") \
        >stood.log 2>&1 &
    pid=$!
    next_worker 0
}
# next_worker OLD: waits for another worker of $pid than that one.
next_worker()
{
    worker=$1
    for _ in $(seq 200); do
        worker=$(cut -d ' ' -f 1 /proc/$pid/task/$pid/children 2>/dev/null)
        [ -n "$worker" ] && [ "$worker" != "$1" ] && return
        sleep 0.05
    done
}
gone()
{
    for _ in $(seq 100); do
        kill -0 "$1" 2>/dev/null || return 0
        sleep 0.05
    done
    return 1
}
for how in KILL TERM XCPU; do
    stand "m-$how"
    kill -$how "$worker"
    next_worker "$worker"
    kill -$how "$worker"
    wait $pid
    holds "SIG$how twice: status 5" [ $? -eq 5 ]
    holds "SIG$how twice: the seed is named" grep -q " 0x0*2 .*'broken'.* SIG$how" stood.log
    holds "SIG$how twice: nothing is stored" [ "$(rows "m-$how/results.sqlite" 'SELECT count(*) FROM run')" = 0 ]
done
expect 5 @run-not-possible " 0x0*[1-4] .*'tiny'.* 2 .* memory" '!^PASS' '!^FAIL' -- \
    sh -c 'ulimit -v 150000; squall run tiny.yaml --set system.model=raft-sqlite --out m-memory'
expect 0 '^PASS' -- squall run tiny.yaml --set system.model=raft-sqlite --out m-memory
simulated 4 m-memory
expect 0 '^PASS' -- sh -c 'ulimit -n 10; squall run tiny.yaml --seed 1..40 --jobs 12 --out m-files'
simulated 40 m-files
cpu=$(sed -n 's/^Cpus_allowed_list:[[:space:]]*\([0-9]*\).*/\1/p' /proc/self/status)
(exec taskset -c "$cpu" squall run broken.yaml --set system.options.how=block --set time.cpuLimit=60s --seed 2..9 --out m-one) \
    >stood.log 2>&1 &
pid=$!
next_worker 0
holds 'one allowed CPU gives one worker' [ "$(wc -w </proc/$pid/task/$pid/children)" -eq 1 ]
kill -KILL $pid
stand m-parent
kill -KILL $pid
holds 'workers end with their parent' gone "$worker"
if ! grep -q '^SigIgn:.*[13579bdf]$' /proc/self/status; then # else nohup(1) wants it to go on
    stand m-terminal
    kill -HUP $pid
    wait $pid
    holds 'a closed terminal is Ctrl-C' [ $? -eq 130 ]
    holds 'a closed terminal: workers end' gone "$worker"
fi

# ---------------------------------------------------------------------------------------------- one folder, one campaign
stand alone
expect 5 @results-in-use "'alone'" '!^PASS' -- squall run tiny.yaml --out alone
expect 5 @results-in-use "'alone'" '!^PASS' -- squall run tiny.yaml --out alone --restart
kill -KILL $pid
wait $pid 2>/dev/null
expect 0 '^PASS' -- squall run tiny.yaml --out alone
squall run tiny.yaml -q >/dev/null
sed 's/name: tiny/name: latest/' tiny.yaml >latest.yaml
holds 'out/latest is the last campaign' [ "$(readlink out/latest)" = tiny ]
expect 0 '^PASS' -- squall run latest.yaml --restart
holds "a scenario named latest leaves the last campaign's results" \
    [ "$(rows out/tiny/results.sqlite "SELECT group_concat(name) FROM scenario")" = tiny ]
expect 0 -- squall run latest.yaml
simulated 0 out/latest
rm -rf out/latest
# The flipped byte is the kind of a page.
python3 -c 'data = bytearray(open("j1/results.sqlite", "rb").read())
data[len(data) // 2 // 4096 * 4096] ^= 255
open("flipped", "wb").write(data)'
untouched flipped 2 @corrupt-results

# ---------------------------------------------------------------------------------------------- somebody reads the results
cat >reading.py <<'END'
import sqlite3, time
db = sqlite3.connect("read/results.sqlite", isolation_level=None)
db.execute("BEGIN")
db.execute("SELECT count(*) FROM run").fetchall()
print("reading", flush=True)
time.sleep(60)
END
squall run tiny.yaml --out read -q >/dev/null
mkfifo reads
# meet SEEDS: a campaign, $pid, that has met a notebook with an open read transaction, $reader.
meet()
{
    python3 reading.py >reads &
    reader=$!
    head -n 1 reads >/dev/null
    rm -f stood.log
    (trap - INT; exec squall run tiny.yaml --seed "$1" --out read) >stood.log 2>&1 &
    pid=$!
    while ! grep -qs '^squall: ' stood.log && kill -0 $pid; do
        sleep 0.1
    done
}
meet 1..24
kill $reader
wait $pid
holds 'a campaign waits for a reader' [ $? -eq 0 ]
holds 'a reader costs no run' [ "$(rows read/results.sqlite 'SELECT count(*) FROM run')" = 24 ]
meet 1..28
kill -INT $pid
wait $pid
holds 'Ctrl-C ends the wait for a reader' [ $? -eq 5 ]
holds 'and says what is lost' grep -q " 4 .*'read/results.sqlite'" stood.log
kill $reader

finish
