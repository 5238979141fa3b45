#!/bin/bash
# Damaged results, full disks, killed workers, locks and Ctrl-C.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

sed 's/name: tiny/name: second/' tiny.yaml >second.yaml
squall run tiny.yaml --seed 1..60 --jobs 1 --out j1 >j1.log

# ---------------------------------------------------------------------------------------------- results that are not ours
# untouched FILE STATUS PATTERN: the file stays as it is.
untouched()
{
    mkdir -p kept
    cp "$1" kept/results.sqlite
    expect "$2" "$3" '!PASS' -- squall run tiny.yaml --out kept
    holds "'$1' is left as it was" cmp "$1" kept/results.sqlite
}
head -c 5000 j1/results.sqlite >"cut"
untouched cut 2 'corrupt or truncated'
untouched tiny.yaml 2 'not a SQLite database'
python3 -c 'import sqlite3
sqlite3.connect("foreign.db").execute("CREATE TABLE a(b)")'
untouched foreign.db 2 'a SQLite database of another program'
cp foreign.db kept/results.sqlite
expect 2 'not a squall results file. Remove it manually' -- squall run tiny.yaml --out kept --restart
holds 'restart spares what is not ours' cmp foreign.db kept/results.sqlite
cp j1/results.sqlite newer
python3 -c 'import sqlite3
sqlite3.connect("newer").execute("PRAGMA user_version=99")'
untouched newer 2 'written by a newer squall \(schema 99'
expect 0 'nothing to compare with: .*newer squall' 'pass' -- squall replay tiny.yaml --out kept
cp cut kept/results.sqlite
echo garbage >kept/results.sqlite-journal
expect 0 '4 of 4' '^PASS' -- squall run tiny.yaml --out kept --restart
expect 2 "no results for 'nowhere'" -- squall report nowhere

# ---------------------------------------------------------------------------------------------- a full disk
squall run tiny.yaml --out full -q >/dev/null
expect 5 "cannot write 'full/results.sqlite': (I/O error|the disk is full)" 'rerun the same command' '!PASS' -- \
    sh -c 'ulimit -f 400; squall run tiny.yaml --out full --seed 1..3000'
holds 'what was done before is kept' [ "$(rows full/results.sqlite 'SELECT count(*) FROM run')" -ge 4 ]
holds 'and sound' [ "$(rows full/results.sqlite 'PRAGMA integrity_check')" = ok ]
expect 0 'of the runs were reused' '^PASS' -- squall run tiny.yaml --out full --seed 1..300
mkdir tight
if mount -t tmpfs -o size=500k none tight 2>/dev/null; then
    squall run tiny.yaml --out tight/out --seed 1..100 -q >/dev/null
    expect 5 'the disk is full. Free some space' '!PASS' -- squall run tiny.yaml --out tight/out --seed 1..3000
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
    holds "SIG$how twice: the seed is named" grep -q "cannot run seed 0x0*2 of 'broken'.*external SIG$how" stood.log
    holds "SIG$how twice: nothing is stored" [ "$(rows "m-$how/results.sqlite" 'SELECT count(*) FROM run')" = 0 ]
done
expect 5 "cannot run seed 0x0*[1-4] of 'tiny' after 2 attempts: out of memory" '!PASS|FAIL' -- \
    sh -c 'ulimit -v 150000; squall run tiny.yaml --set system.model=raft-sqlite --out m-memory'
expect 0 '4 of 4' '!were reused' -- squall run tiny.yaml --set system.model=raft-sqlite --out m-memory
expect 0 '40 of 40' '^PASS' -- sh -c 'ulimit -n 10; squall run tiny.yaml --seed 1..40 --jobs 12 --out m-files'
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
expect 5 "another campaign is using the directory 'alone'" '!PASS' -- squall run tiny.yaml --out alone
expect 5 "another campaign is using the directory 'alone'" '!PASS' -- squall run tiny.yaml --out alone --restart
kill -KILL $pid
wait $pid 2>/dev/null
expect 0 '^PASS' -- squall run tiny.yaml --out alone
squall run tiny.yaml -q >/dev/null
sed 's/name: tiny/name: latest/' tiny.yaml >latest.yaml
holds 'out/latest is the last campaign' [ "$(readlink out/latest)" = tiny ]
expect 0 '^PASS' '4 of 4' -- squall run latest.yaml --restart
holds "a scenario named latest leaves the last campaign's results" \
    [ "$(rows out/tiny/results.sqlite "SELECT group_concat(name) FROM scenario")" = tiny ]
expect 0 '4 of the runs were reused' -- squall run latest.yaml
rm -rf out/latest
python3 -c 'data = bytearray(open("j1/results.sqlite", "rb").read())
data[len(data) // 2 // 4096 * 4096] ^= 255  # the kind of a page
open("flipped", "wb").write(data)'
untouched flipped 2 'corrupt'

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
    while ! grep -qs 'another process is reading the results file' stood.log && kill -0 $pid; do
        sleep 0.1
    done
}
meet 1..304
kill $reader
wait $pid
holds 'a campaign waits for a reader' [ $? -eq 0 ]
holds 'a reader costs no run' [ "$(rows read/results.sqlite 'SELECT count(*) FROM run')" = 304 ]
meet 1..308
kill -INT $pid
wait $pid
holds 'Ctrl-C ends the wait for a reader' [ $? -eq 5 ]
holds 'and says what is lost' grep -q "4 runs were not saved: cannot write 'read/results.sqlite'" stood.log
kill $reader

# ---------------------------------------------------------------------------------------------- Ctrl-C
squall run tiny.yaml --seed 1..1500 --set load.steady.rate=200/s --recheck 0 --out whole >whole.log
(
    trap - INT
    exec squall run tiny.yaml --seed 1..1500 --set load.steady.rate=200/s --recheck 0 --out halves
) >interrupted.log 2>&1 &
pid=$!
sleep 1
kill -INT $pid
wait $pid
status=$?
holds 'Ctrl-C: status 130' [ $status -eq 130 ]
holds 'Ctrl-C: it says so' grep -Eq 'interrupted: [0-9]+ runs are missing; rerun the same command' interrupted.log
done_before=$(rows halves/results.sqlite 'SELECT count(*) FROM run')
holds 'Ctrl-C: results are kept' [ "$done_before" -gt 0 ]
holds 'Ctrl-C: it was in the middle' [ "$done_before" -lt 1500 ]
expect 0 "$done_before of the runs were reused" '1500 of 1500' '^PASS' -- \
    squall run tiny.yaml --seed 1..1500 --set load.steady.rate=200/s --recheck 0 --out halves
holds 'Ctrl-C: the whole is the same' [ "$(digest_of whole.log)" = "$(digest_of "$log")" ]
dump='import sqlite3, sys
for row in sqlite3.connect(sys.argv[1]).execute("SELECT * FROM run ORDER BY run_id"):
    print(row)'
python3 -c "$dump" whole/results.sqlite >whole.rows
python3 -c "$dump" halves/results.sqlite >halves.rows
holds 'Ctrl-C: so is every row' cmp whole.rows halves.rows
(exec squall run tiny.yaml second.yaml --seed 1..20000 --out term) >terminated.log 2>&1 &
pid=$!
sleep 0.5
kill -TERM $pid
wait $pid
status=$?
holds 'SIGTERM: status 130' [ $status -eq 130 ]
holds 'SIGTERM: the second scenario does not start' sh -c "! grep -q '^second' terminated.log"
holds 'SIGTERM: it says so' grep -q '^0 of 2 scenarios passed: INTERRUPTED (exit 130)' terminated.log

# kill -9 at any moment, and the same command again
for enough in 1 400 900; do
    (exec squall run tiny.yaml --seed 1..1500 --set load.steady.rate=200/s --recheck 0 --out killed) >/dev/null 2>&1 &
    pid=$!
    while [ "$(rows killed/results.sqlite 'SELECT count(*) FROM run' 2>/dev/null || echo 0)" -lt $enough ] &&
        kill -0 $pid; do
        sleep 0.05
    done
    kill -KILL $pid
    wait $pid 2>/dev/null
done
expect 0 'of the runs were reused' '1500 of 1500' '^PASS' -- \
    squall run tiny.yaml --seed 1..1500 --set load.steady.rate=200/s --recheck 0 --out killed
holds 'kill -9: the whole is the same' [ "$(digest_of whole.log)" = "$(digest_of "$log")" ]

finish
