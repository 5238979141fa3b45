#!/bin/bash
# Programs that hang or never start again, and what a replay and a shrunk scenario make of them.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >loop.c <<'END'
#include <sys/stat.h>
#include <unistd.h>
volatile unsigned long state = 1;
void repeat(void) { for (;;) state = 1; }
void wander(void) { while (state != 0) state = state * 6364136223846793005UL + 2; }
int main(int count, char **words) { if (mkdir("started", 0700) != 0) (count > 1 ? wander : repeat)(); pause(); }
END
compile -g -fno-inline -o loop loop.c
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s, cpuLimit: 90s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./loop]}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 100ms}]
checks: [always: process.runs]
seeds: 1
END
natively expect_outcome 1 '.failures[0].reason == "process.runs"' '.findings[0].stack | tostring | test("repeat.*loop.c:4")' -- run --recheck 100%
expect_outcome 3 '.failures[0].reason == "cpu-limit"' '.answer.text | test("n1 .*wander.*loop.c:5.*main")' -- \
    run --set 'system.options.command=[./loop, wander]'
snapshot probable-hang answer
stored out/s 'SELECT cpu_ns < 60e9 FROM run_cost' # it has not waited for the limit

# After a restart, this server waits for a record at the end of its log. With an argument, another process appends it 3 s later.
cat >short.c <<'END'
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>
void read_record(int file) { for (char byte; read(file, &byte, 1) == 0;) {} }
int main(int count, char **words)
{
    const int file = open("log", O_RDONLY);
    if (file >= 0 && count > 1 && fork() == 0) return sleep(3), write(open("log", O_WRONLY), "x", 1) != 1;
    if (file >= 0) read_record(file);
    close(creat("log", 0600));
    dprintf(1, "started\n");
    for (;;) pause();
}
END
compile -g -fno-inline -o short short.c
short=(--set 'system.options={protocol: none, command: [./short], ready: {log: started}, readyTimeout: 10s}' --set checks=null)
expect_outcome 1 '.failures[0].reason == "process.runs"' '.findings[0].stack | test("read_record.*short.c:4")' -- run "${short[@]}" --recheck 100%
expect_outcome 1 '.failures[0].reason == "process.runs"' -- run "${short[@]}" --set system.options.cpuPerRequest=1ms
expect_outcome 0 -- run "${short[@]}" --set 'system.options.command=[./short, late]'

cat >store.py <<'END'
"""An embedded store. With BUG=unsynced it never syncs, and with BUG=fatal it cannot open its log again."""
import json, os, sys

bug = os.environ["BUG"]
if bug == "fatal" and os.path.exists("log"):
    sys.exit("Corruption: bad record")
file = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
os.sync()
data = dict(json.loads(line) for line in open("log") if line.startswith("[") and line.endswith("]\n") and "\0" not in line)
for request in map(json.loads, sys.stdin):
    if request["f"] == "write":
        data[request["key"]] = request["value"]
        os.write(file, b"\n" + json.dumps([request["key"], request["value"]]).encode() + b"\n")
        if bug != "unsynced":
            os.fsync(file)
    print(json.dumps({"id": request["id"], "type": "ok", "value": data.get(request["key"])}), flush=True)
END
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: client, copies: 1, command: [python3, -S, ./store.py], environment: {BUG: unsynced}}}
load: {users: {rate: 10/s, workload: {recordCount: 20, updateProportion: 100%}}}
client: {retry: {maxAttempts: 1}}
faults:
  - {name: slow, kind: IOChaos, action: latency, delay: 1ms, at: 0s, duration: 1s}
  - {name: crash, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1s, duration: 100ms}
checks: [always: no-lost-acked-write]
seeds: 1
END
bug=--set=system.options.environment.BUG
expect_outcome 0 -- run $bug=none
expect_outcome 1 '.failures[0] | .reason == "process.runs" and (.message | test("Corruption: bad record"))' -- run $bug=fatal
expect_outcome 1 '.failures[0] | .reason == "process.runs" and (.message | test("Corruption: bad record"))' -- run $bug=fatal --set checks=null

# The stored story equals that of a rerun. It names the faults under which the write was acknowledged.
expect 1 -- squall replay s.yaml --allow-processes --reruns 0
cp "$log" rerun.txt
expect 1 -- run
expect 1 "#[0-9]+ .*'slow" -- squall replay s.yaml --allow-processes --reruns 0
cp "$log" stored.txt
holds 'the stored story differs' diff <(grep '^    ' rerun.txt) <(grep '^    ' stored.txt)
expect 0 -- typed "$(grep -e --copy-files stored.txt)"
holds 'the damaged log was not exported' [ -n "$(find damaged-files -name log -empty)" ]
# That command omits the options that need the whole run.
rm -r damaged-files
expect 0 -- squall replay --pack s.bundle s.yaml --allow-processes --reruns 0 --form=json=s.json
expect 0 -- typed "$(grep -e --copy-files "$log")"

# A shrunk scenario passes after the fix, even if the search was cut short.
expect 0 -- squall shrink s.yaml --allow-processes --seed 1 --max-runs 20 -o small.yaml
expect 1 -- squall run small.yaml --allow-processes
expect 0 -- squall run small.yaml --allow-processes $bug=none

# After a crash, this client exits while its lock is younger than LEASE seconds. It also exits while its server is down.
cat >locked.sh <<'END'
if [ -e lock ] && [ "$(date +%s)" -lt $(($(cat lock) + LEASE)) ]; then echo 'the lock is taken' >&2 && exit 1; fi
[ -z "$SERVER" ] || busybox nc -w 1 "$SERVER" 8080 -e true || exit 1
date +%s >lock
exec "$1" client 0
END
compile -o helper "$root/tests/cli/interference/helper.c"
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [./helper, http, 0, 0], ready: {port: 8080}}}
    - name: app
      model: process
      nodes: 1
      options: {protocol: client, copies: 1, command: [sh, ./locked.sh, ./helper], environment: {LEASE: 9999, SERVER: ""}}
load: {users: {rate: 10/s, target: app}}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {group: app}, at: 1s, duration: 100ms}]
seeds: 1
END
app=--set=system.groups.app.options.environment
locked='.failures[0] | .reason == "process.runs" and (.message | test("the lock is taken"))'
restarted='any(claims("unmet"); .topic == "server-error")'
expect_outcome 1 "$locked" -- run --recheck 100%
expect_outcome 1 "$locked" -- run $app.SERVER=db-1
expect_outcome 0 '.cells[0].recovery_s | between(28; 31)' -- run $app.LEASE=30 --set time.limit=10s
expect_outcome 1 "$locked" -- run $app.LEASE=30 --set system.groups.app.options.readyTimeout=10s
outage='{name: down, kind: NodeChaos, action: kill, selector: {group: db}, at: 500ms'
crash='{name: crash, kind: NodeChaos, action: kill, selector: {group: app}, at: 1s, duration: 100ms}'
expect_outcome 0 "$restarted" -- run $app.SERVER=db-1 $app.LEASE=0 --set "faults=[$outage, duration: 80s}, $crash]" --set time.limit=100s
expect_outcome 0 "$restarted" -- run $app.SERVER=db-1 $app.LEASE=0 --set "faults=[$outage, duration: 9s}, $crash]" --set time.limit=9s

# The story of a command's failure has the disk calls that the fault hit.
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'sleep 1; echo port >new.conf; mv new.conf my.conf; sleep 99']}}
faults: [{name: full, kind: IOChaos, action: fault, errno: ENOSPC, methods: [write], at: 500ms, duration: 1s}]
checks: [always: {name: kept, command: grep -q port my.conf}]
END
expect 1 'new.conf.*ENOSPC' 'new.conf .* my.conf' '--node n1 --copy-files' -- squall replay s.yaml --allow-processes

# So has the story of a forbidden log line, whose cause may lie long before it.
sed -i '/^checks:/d; s/sleep 99.\]/sleep 1; test -s my.conf || echo damaged; sleep 99'"'"'], forbiddenLog: {intact: damaged}/' s.yaml
expect 1 'new.conf.*ENOSPC' -- squall replay s.yaml --allow-processes --reruns 0

finish
