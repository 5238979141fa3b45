#!/bin/bash
# Reruns find the fault that makes a check fail, and the answer blames no idle resource.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The program counts its boots, so the guilty kill is known.
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, "echo >>boots; exec sleep 99"]}}
faults:
  - {name: again, kind: NodeChaos, action: kill, every: {min: 100ms, max: 300ms}, between: [0s, 3s], duration: 10ms}
checks:
  - always: {name: few, command: 'test "$(wc -l <boots)" -le 5'}
seeds: 1
END
guilt()
{
    expect_replay 1 ".guilty_fault | $1" -- squall replay s.yaml --allow-processes --seed 1 "${@:2}"
}
expect_outcome 1 -- run
fifth=$(rows out/s/results.sqlite 'SELECT start_ns FROM fault ORDER BY 1 LIMIT 1 OFFSET 4')
stored out/s "SELECT group_concat(start_ns) FROM story WHERE kind = 'fault' AND marked" "$fifth"
guilt ".result == \"confirmed\" and .injections > 10 and .reruns <= 5 and [.faults[].time_ns] == [$fifth]"
# Only the note on the rerun precedes the events.
expect 1 -- squall replay s.yaml --allow-processes --seed 1
sed '/GUILTY/q' "$log" >above
stored out/s "SELECT count(*) FROM story WHERE kind = 'explanation' AND instr(CAST(readfile('above') AS TEXT), text)"
guilt '.result == "open" and .reruns == 1 and .faults == []' --reruns 1
guilt '.result == "none" and .faults == []' --set 'checks=[{always: {name: never, command: "false"}}]'
# A check that does not run without the fault has not passed.
guilt '.result == "suspected"' --set 'checks=[{always: {name: never, command: "false", after: second}}]' \
    --set 'faults=[{name: first, kind: NodeChaos, action: pause, at: 1s, duration: 10ms},
                   {name: second, kind: NodeChaos, action: pause, at: 2s, duration: 10ms}]'
# Both kills are needed, and the pauses are not.
guilt '[.faults[].name] == ["c", "a"]' --set "checks=[{always: {name: few, command: 'test \$(wc -l <boots) -le 2'}}]" \
    --set 'faults=[{name: a, kind: NodeChaos, action: kill, at: 1s, duration: 10ms}, {name: b, kind: NodeChaos, action: pause, at: 1.5s, duration: 10ms},
                   {name: c, kind: NodeChaos, action: kill, at: 2s, duration: 10ms}, {name: d, kind: NodeChaos, action: pause, at: 3s, duration: 10ms}]'
# A replay also searches for checks without a command.
guilt ".check == \"process.runs\" and .result == \"confirmed\" and [.faults[].time_ns] == [$fifth]" --set 'checks=[{always: process.runs}]' \
    --set "system.options.command=[sh, -c, 'echo >>boots; test \$(wc -l <boots) -le 5 && exec sleep 99']"

# One fault costs no rerun. Its diagram has the fault and the failure, although no node has an event.
alone=(--set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 10ms}]' --set 'checks=[{always: {name: never, command: "false"}}]')
guilt '.result == "suspected" and .reruns == 0' "${alone[@]}"
expect 1 'Note over p0: stall' 'Note over p0: FAIL never' -- run --out alone --format markdown "${alone[@]}"

# The second boot leaves a stale file, which any request removes. The second kill only keeps the requests away.
cat >stale.py <<'END'
import http.server, os
open("stale" if os.path.exists("booted") else "booted", "w").close()
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        os.system("rm -f stale")
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("", 80), Handler).serve_forever()
END
stale=(--set 'system.options={protocol: http, command: [/usr/bin/python3, -S, ./stale.py], ready: {port: 80}}'
    --set 'load={users: {rate: 1/s, arrivals: uniform, duration: 3s}}' --set 'client={timeout: 100ms, retry: {maxAttempts: 1}}'
    --set 'checks=[{always: {name: fresh, command: "test ! -e stale"}}]'
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, every: {min: 200ms, max: 300ms}, between: [1s, 1390ms], duration: 10ms},
                   {name: bystander, kind: NodeChaos, action: kill, at: 1900ms, duration: 2s}]')
guilt '.result == "confirmed" and [.faults[].name] == ["crash", "bystander"]' "${stale[@]}"
guilt '.result == "suspected"' "${stale[@]}" --reruns 1

# Equal assertions in two functions are two failures.
cat >asserts.c <<'END'
#include <assert.h>
#include <unistd.h>
static void compact(int ret) { assert(ret == 0); }
static void elect(int ret) { assert(ret == 0); }
int main(int argc, char **argv) { sleep(1), (*argv[1] == 'c' ? compact : elect)(argc); }
END
${CC:-cc} -o asserts asserts.c || exit 2
asserts=(--out asserted --set 'faults=[]' --set 'checks=[]')
echo 'sweep: {system.options.command: [[./asserts, c], [./asserts, e]]}' >>s.yaml
expect_outcome 1 '[.findings[].signature | capture("(?<name>\\w+): Assertion").name] | sort == ["compact", "elect"]' -- run "${asserts[@]}"

# The disk is busy during the restart, and with SYNCS also while the requests fail.
cat >broken.py <<'END'
import http.server, os
status = 500 if os.path.exists("started") else 200
file = open("started", "w")
def sync(count):
    for _ in range(count if status == 500 else 0):
        print(file=file, flush=True)
        os.fsync(file.fileno())
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        sync(int(os.environ["SYNCS"]))
        self.send_response(status)
        self.end_headers()
sync(500)
http.server.HTTPServer(("", 8080), Handler).serve_forever()
END
cat >blame.yaml <<'END'
squall: 2
name: blame
time: {warmup: 1s, limit: 20s}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 8080, command: [/usr/bin/python3, ./broken.py], environment: {SYNCS: 0}, ready: {port: 8080}}
load: {users: {rate: 10/s}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 5s, duration: 1s}]
checks: [{eventually: {predicate: goodput >= 0.9 * baseline, within: 5s}}]
seeds: 1
END
expect_outcome 1 'any(.utilization[]; .resource == "disk" and .peak > 0.5)' '.answer | tostring | test("http-500") and (test("disk") | not)' \
    -- squall run blame.yaml --allow-processes
expect_outcome 1 '.answer | tostring | test("disk")' -- squall run blame.yaml --allow-processes --set system.options.environment.SYNCS=60

# The first kill makes a request fail. The second one falls between two writes.
if ! command -v redis-server >/dev/null; then
    skip 'a kill between two writes' 'redis-server is not installed'
    finish
fi
cp "$root/tests/process/two_writes.py" .
cat >orders.yaml <<'END'
squall: 2
name: orders
time: {warmup: 0s, limit: 5500ms}
system:
  groups:
    - {name: api, model: process, nodes: 1, options: {protocol: http, port: 8080, command: [/usr/bin/python3, -S, ./two_writes.py], ready: {port: 8080}}}
    - {name: store, model: process, nodes: 2, options: {protocol: none, command: [redis-server, --save, "", --protected-mode, "no"], ready: {port: 6379}}}
load:
  users: {target: api, rate: 1/s, arrivals: uniform, requests: [{method: POST, path: "/{value}"}]}
faults:
  - {name: harmless, kind: NodeChaos, action: kill, selector: {group: api}, at: 1500ms, duration: 1s}
  - {name: guilty, kind: NodeChaos, action: kill, selector: {group: api}, at: 4100ms, duration: 200ms}
checks:
  - always: {name: has-event, selector: {node: store-1}, command: '! redis-cli SMEMBERS ids | grep -vxF "$(redis-cli -h store-2 SMEMBERS ids)"'}
seeds: 1
END
expect_outcome 1 -- squall run orders.yaml --allow-processes
stored out/orders "SELECT group_concat(marked || substr(text, 1, 6)) FROM story WHERE kind = 'fault'" 1guilty
stored out/orders "SELECT count(*) FROM story WHERE who = 'users' AND text LIKE '[%] POST /5 %'"
stored out/orders "SELECT group_concat(whom) FROM story WHERE text LIKE 'SADD ids 5 -> 1 %'" store-1
stored out/orders "SELECT count(*) FROM story WHERE whom = 'store-2' AND text LIKE 'SADD ids 4 %'"
stored out/orders "SELECT count(*) FROM story WHERE kind = 'explanation' AND text LIKE '%store-2: SADD ids 5 %'"
stored out/orders "SELECT count(*) FROM story WHERE who = 'api-1' AND text LIKE '%stored 5'"
stored out/orders "SELECT sum(text LIKE 'AUTH%') > 0 AND sum(text LIKE '%swordfish%') = 0 FROM story"
# Faults at steps lose an event only between the two writes.
expect_outcome 1 -- squall run orders.yaml --allow-processes --out steps \
    --set "faults=[{name: step, kind: NodeChaos, action: kill, selector: {group: api}, duration: 10ms,
                    when: {message: '*', selector: {group: api}, meanWait: 100ms, again: true}}]" --set load.users.rate=4/s
stored steps "SELECT count(*) FROM story WHERE kind = 'fault' AND marked AND text LIKE '%''%'' % store'"
finish
