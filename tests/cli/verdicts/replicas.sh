#!/bin/bash
# The reads of each replica at the end of a run: their settings, their findings, and what they leave out.
# tests/replicas/ has the verdicts on other stores.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
cp "$root/tests/replicas/redis/base.yml" s.yaml
options=--set=system.options
locked_out="$options.arguments={n2: [--masterauth, wrong]}"
fails()
{
    echo "[.findings[] | select(.accepted | not) | .signature] == [\"$1\"]"
}
gaps='[claims("untested") | .topic | select(. == "untested-replicas")]'
compared="claim(\"replicas-agree\").status == 0 and $gaps == []"
uncompared="$gaps == [\"untested-replicas\"]"

# ---------------------------------------------------------------------------------------------- findings
expect_outcome 0 "$compared" -- run
expect_outcome 1 "$(fails 'replicas-agree empty')" '.findings[0].message | test("n2") and test("Unable to AUTH")' -- run "$locked_out"
expect_replay 1 '.reason == "replicas-agree"' -- squall replay s.yaml --allow-processes "$locked_out"
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run "$locked_out" --set 'checks=[]'
# after COMMAND [OPTION...]: the replica gets this command once the load has ended.
after()
{
    run "$options.arguments={n2: [--replica-read-only, 'no', --replica-serve-stale-data, 'no']}" "$options.tell=['$1']" \
        --set client.route=first --set 'accept=[untested-fault]' --set load.writes.duration=2s --set load.writes.workload.recordCount=3 \
        --set 'faults=[{name: change, kind: AppChaos, signal: tell, value: 1, selector: {node: n2}, at: 3s}]' "${@:2}"
}
expect_outcome 1 "$(fails 'replicas-agree behind')" -- after 'DEL k1'
expect_outcome 1 "$(fails 'replicas-agree different')" -- after 'SET k1 999'
expect_outcome 1 "$(fails 'replicas-agree unreadable')" -- after 'REPLICAOF n1 1'
expect_outcome 1 "$(fails process.values)" '.findings[0].message | test("n2")' -- after 'APPEND k1 x'
# A store of which no member answers is unavailable, which other checks decide.
expect_outcome 0 "$uncompared" -- after 'CLIENT PAUSE 3600000' --set faults.change.selector=null --set faults.change.mode=all --set 'checks=[]'
advice_works untested-replicas after 'CLIENT PAUSE 3600000' --set faults.change.selector=null --set faults.change.mode=all --set 'checks=[]' \
    "$options.replicas.hold=none"
for workload in compare-and-set counter append set bank list-append; do
    expect_outcome 0 "$compared" -- after PING --set 'checks=[]' --set "load.writes.workload.type=$workload"
    expect_outcome 1 "$(fails 'replicas-agree empty')" -- after FLUSHALL --set 'checks=[]' --set "load.writes.workload.type=$workload"
done
for check in members-caught-up convergence state-machine-agreement; do
    expect_outcome 0 -- run --set "checks=[always: {invariant: $check}]"
    expect_outcome 1 "$(fails "$check empty")" -- run --set "checks=[always: {invariant: $check}]" "$locked_out"
done
# The final reads drain a queue, on the primary too.
queue=(--set load.writes.workload.type=queue --set 'checks=[always: {invariant: queue}]')
expect_outcome 0 "$compared" -- run "${queue[@]}"
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run "${queue[@]}" "$locked_out"
# The replica loses the writes of its pause, and the load has the time to overwrite every key.
expect_outcome 1 "$(fails 'replicas-agree behind')" -- after FLUSHALL --set load.writes.duration=15s --set time.limit=15s \
    --set load.writes.workload.recordCount=10 --set 'faults=[{name: stall, kind: NodeChaos, action: pause, selector: {node: n2}, at: 1s,
    duration: 1s}, {name: change, kind: AppChaos, signal: tell, value: 1, selector: {node: n2}, at: 2100ms}]'
# A recovery test cannot measure the lag of counters.
recovery=(--set metastability.trigger=crash --set time.limit=40s --set 'checks=[]' --set load.writes.workload.type=counter)
expect_outcome 0 "$compared" -- run "${recovery[@]}"
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run "${recovery[@]}" "$locked_out"
by_command=("$locked_out" "$options.compare=redis-cli dbsize" "$options.commandTimeout=3s")
expect_outcome 1 "$(fails process.agrees)" '.findings[0].message | test("Unable to AUTH")' -- run "${by_command[@]}"

# ---------------------------------------------------------------------------------------------- exemptions
expect_outcome 0 -- run "${by_command[@]}" --set 'knownDefects=[{signature: process.agrees, reason: known}]'
expect_outcome 0 -- run "$locked_out" --set 'knownDefects=[{signature: replicas-agree empty, reason: known}]'
expect_outcome 0 "$uncompared" -- run "$locked_out" "$options.forbiddenLog={login: Unable to AUTH}" \
    --set 'knownDefects=[{signature: login, reason: known}]'
for setting in 'hold: none' 'hold: quorum' 'except: n2'; do
    expect_outcome 0 "$gaps == []" -- run "$locked_out" "$options.replicas={$setting}"
done
expect_outcome 3 -- run "$options.replicas.hold=none" --set 'checks=[always: {invariant: replicas-agree}]'
expect_outcome 0 -- run "$locked_out" --set faults.crash.duration=forever
expect_outcome 0 "$uncompared" -- run "$locked_out" --set faults.crash.duration=forever --set faults.crash.selector.node=n1 \
    --set 'checks=[]' --set 'thresholds={success: [rate > 1%]}' --set 'accept=[untested-request]'
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run "$locked_out" \
    --set 'faults=[{name: slow, kind: IOChaos, action: latency, delay: 1ms, mode: all, at: 0s, duration: forever}]'
expect_outcome 1 "$(fails 'replicas-agree unreadable')" -- run "$options.arguments={n2: [--masterauth, wrong, --replica-serve-stale-data, 'no']}"
late="$options.arguments={n1: [--repl-diskless-sync-delay, 100]}"
expect_outcome 1 -- run "$late"
expect_outcome 0 "$compared" -- run "$late" "$options.replicas.delay=1m"
independent=("$options.command=[redis-server, redis.conf]" --set client.route=first --set 'faults=[]')
expect_outcome 0 "$uncompared" -- run "${independent[@]}"
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run "${independent[@]}" "$options.replicas.hold=all"
for setting in 'hold: some' 'delay: long' 'except: n3' 'copies: 2'; do
    expect 2 -- run "$options.replicas={$setting}"
done

# ---------------------------------------------------------------------------------------------- several groups
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - name: main
      model: process
      nodes: 1
      options: {protocol: redis, credentials: {password: word}, command: [redis-server, --requirepass, word]}
    - name: copy
      model: process
      nodes: 1
      options: {protocol: redis, command: [redis-server, --requirepass, word, --replicaof, main-1, 6379, --masterauth, wrong]}
load: {writes: {target: main, rate: 10/s}}
seeds: 1
END
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run
expect_outcome 0 "$compared" -- run --set 'system.groups.copy.options.arguments={copy-1: [--masterauth, word]}'
expect_outcome 1 "$(fails 'replicas-agree empty')" -- run --set system.groups.copy.options.replicas.hold=all \
    --set 'system.groups.copy.options.command=[redis-server, --requirepass, word]'

# ---------------------------------------------------------------------------------------------- HTTP
# n2 gets a copy of each write, and rejects its reads with 503 from the boot on that REJECTS names.
cat >store.py <<'END'
import http.server, os, sys, urllib.request
with open('boots', 'a') as boots:
    boots.write('.')
class Store(http.server.BaseHTTPRequestHandler):
    def reply(self, status, body=b''):
        self.send_response(status)
        self.send_header('Content-Length', len(body))
        self.end_headers()
        self.wfile.write(body)
    def do_PUT(self):
        value = self.rfile.read(int(self.headers['Content-Length']))
        if sys.argv[1] == '1':
            urllib.request.urlopen(urllib.request.Request('http://n2' + self.path, value, method='PUT'))
        with open('key' + self.path[1:], 'wb') as file:
            file.write(value)
        self.reply(200)
    def do_GET(self):
        name = 'key' + self.path[1:]
        if sys.argv[1] == '2' and os.path.getsize('boots') >= int(os.environ['REJECTS']):
            self.reply(503)
        else:
            self.reply(200, open(name, 'rb').read()) if os.path.exists(name) else self.reply(404)
http.server.HTTPServer(('', 80), Store).serve_forever()
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 2
  options: {protocol: http, port: 80, command: [/usr/bin/python3, ./store.py, '${{index}}'], environment: {REJECTS: 9}, ready: {port: 80}}
load:
  writes: {rate: 10/s, duration: 1s, requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}"}, {operation: read, path: "/{key}"}]}
client: {route: first}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {node: n2}, at: 1500ms, duration: 100ms}]
accept: [untested-fault]
seeds: 1
END
expect_outcome 0 "$compared" -- run
expect_outcome 0 "$uncompared" -- run "$options.environment.REJECTS=1"
expect_outcome 1 "$(fails 'replicas-agree unreadable')" -- run "$options.environment.REJECTS=2"

# ---------------------------------------------------------------------------------------------- own clients
cp "$root"/scenarios/servers/redis_client.py .
cp "$root"/scenarios/servers/redis-sentinel.yaml s.yaml
reader=--set=system.groups.app.options.readsReplicasOf
expect_outcome 0 "$compared" -- run --seed 1
expect_outcome 0 "$uncompared" -- run --seed 1 "$reader=null"
expect 2 @invalid-option -- run "$reader=app"
expect 2 @invalid-option -- run "$reader=absent"

finish
