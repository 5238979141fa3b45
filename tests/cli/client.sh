#!/bin/bash
# `protocol: client`: the operations of each workload, outcomes, restarts, and mistakes in a client.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

cp "$root/tests/process/memory_client.py" .
cat >memory.yaml <<'END'
squall: 2
name: memory
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {command: [python3, -S, ./memory_client.py], protocol: client, copies: 1}}
load: {ops: {rate: 50/s}}
checks: [always: linearizable]
seeds: 1
END

registers='{recordCount: 4, readProportion: 40%, updateProportion: 60%}'

# client CODE [OPTION...]: runs memory.yaml. CODE runs after each operation.
client()
{
    printf '%s\n' "import os, time" "$1" >hook.py
    shift
    rm -rf out
    squall run memory.yaml --allow-processes --recheck 0% --set "load.ops.workload=${mix:-$registers}" \
        --set "system.options.command=[python3, -S, ./memory_client.py, \"exec(open('$work/hook.py').read())\"]" "$@"
}

# workload TYPE CHECK CODE [OPTION...]
workload()
{
    type=$1
    check=$2
    code=$3
    shift 3
    (mix="{type: $type}" client "$code" --set "checks=[always: $check]" "$@")
}

# Each workload passes on a correct store, and its check sees what the client reports.
forget='if op["id"] % 20 == 0: values.clear(); lists.clear()'
while read -r type check; do
    expect 0 "✓ always +$check" '!server-error' ' 100.0+% ' -- workload "$type" "$check" pass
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
expect 0 ' 100.0+% ' -- workload "$scans" strict-serializable pass
expect 1 '✗ always +strict' -- workload "$scans" strict-serializable "$forget"
expect 1 '✗ always +no-lost-acked-write' -- client 'if op["id"] == 100: values.clear()' --set 'checks=[always: no-lost-acked-write]'

# Outcomes. The operation has always taken effect.
expect 0 'server-error: lost N$' 'returned .type: info. with an error such as .lost 10. \(10 times' -- \
    client 'if op["id"] % 10 == 0: response.update(type="info", error="lost %d" % op["id"])'
expect 0 '^  ERROR RESPONSES ' '!NOT DONE' 'server-error: no "café" in C:\\dir$' -- \
    client 'if op["id"] == 10: response.update(type="info", error="no \"caf\xe9\" in C:\\dir")'
expect 1 '✗ always +linearizable' -- client 'if op["id"] % 10 == 0: response.update(type="fail")'
expect 0 ': [0-9]+ txn-conflict\)$' -- client 'if op["f"] == "read" and op["id"] < 20: response.update(type="fail", error="txn-conflict")'
refuse='if op["f"] == "cas" and response["type"] == "ok" and op["id"] % 2:
    values[op["key"]] = op["value"][0]
    response.update(type="fail", error=ERROR)'
expect 1 '✗ always +linearizable' -- workload compare-and-set linearizable "ERROR = 'precondition-failed'
$refuse"
expect 0 'a cas failed without an error text' -- workload compare-and-set linearizable "ERROR = None
$refuse"

# A retry or a hedge would append an element twice.
expect 0 '✓ always +linearizable' -- workload append linearizable 'if op["id"] % 5 == 0: response.update(type="info")' \
    --set 'client.retry={maxAttempts: 3}'
expect 0 '✓ always +linearizable' -- workload append linearizable 'if op["id"] % 25 == 0: time.sleep(0.1)' \
    --set 'client.hedging={enabled: true, hedgingDelay: 20ms}'
expect 0 '✓ always +linearizable' 'messages duplicated' -- workload append linearizable pass --set network.default.transport=datagram \
    --set 'faults=[{name: twice, kind: NetworkChaos, action: duplicate, duplicate: {duplicate: 50%}, direction: both, clients: true, at: 0s, duration: 1s}]'
expect 0 '✓ always +queue' -- workload 'queue, readProportion: 10%, updateProportion: 90%' queue \
    'if op["id"] > 100 and op["id"] % 3 == 0: response.update(type="info")'
cat >proxy.yaml <<'END'
squall: 2
name: proxy
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: front, model: balancer, nodes: 1, options: {target: app}, client: {target: app}}
    - {name: app, model: process, nodes: 1, options: {protocol: client, copies: 1, command: [python3, -S, ./memory_client.py,
        'if op["f"] == "write": assert op["value"] not in lists[-1]; lists[-1].append(op["value"]); response.update(type="info")']}}
load: {ops: {rate: 20/s}}
client: {retry: {maxAttempts: 3}}
checks: [always: process.runs]
seeds: 1
END
expect 0 'reported info' '!client exit' -- squall run proxy.yaml --allow-processes --recheck 0% --out proxied

# One operation takes 1 s. It is the only one with an unknown outcome, the copy is not restarted, and a request that
# was rejected never reaches it.
slow='if op["id"] == 10: time.sleep(1)
assert not 10 < op["id"] < 45'
expect 0 'in all runs: 38 of 10. \(by error: 37 overloaded, 1 timeout' 'no free copy' '!stuck|client exit' -- client "$slow"
no_checks='checks=[always: process.runs]'
expect 0 'server-error: stuck client' '1 timeout' -- client 'if op["id"] == 10: time.sleep(100)' \
    --set system.options.stuckTimeout=600ms --set "$no_checks"
expect 0 'exited with status 7 and was restarted; its stderr: bye \(1 time' '1 of 100 \(by error: 1 crash' -- \
    client 'if op["id"] == 10: print("bye", file=sys.stderr); sys.exit(7)' --set "$no_checks"
expect 0 ' 100.0+% ' -- client 'assert (op["id"] - 1) % 3 + 1 == int(os.environ["SQUALL_COPY"])' \
    --set system.options.copies=3 --set "$no_checks"

# Each copy has its own data, so a session that changed copies would miss its own writes.
expect 0 '✓ always +read-your-writes' -- workload 'register, recordCount: 2' read-your-writes pass --set system.options.copies=3

# A path can set one entry of an option that is a map.
expect 0 ' 100.0+% ' -- client 'assert os.environ["A"] + os.environ["B"] + open("c.conf").read() == "134"' \
    --set 'system.options.environment={A: 1, B: 2}' --set system.options.environment.B=3 --set system.options.files.c.conf=4
expect 2 "'copies' is not a map" -- client pass --set system.options.copies.x=1

# Mistakes in a client.
expect 1 'exited with status 1 before its first response.*No module named .missing_driver' -- client 'import missing_driver'
expect 1 'process.replies' 'wrote .hello.: this is not a JSON object' -- client 'print("hello")'
expect 1 "wrote .\\{'id': 1.*not a JSON object" -- client 'print(response)'
expect 1 'wrote .*\[1 2\].*not a JSON object' -- client 'print("""{"id":1,"type":"ok","value":[1 2]}""")'
expect 1 'no request awaits a response' -- client 'print(json.dumps(response))'
expect 1 '"id" must be that of the request. Request: \{"id":1,"f"' -- client 'response["id"] = 2'
expect 1 '"type" must be "ok", "fail" or "info"' -- client 'response["type"] = "OK"'
expect 1 'wrote .*"value": "[0-9]+".*must be an integer' -- client 'response["value"] = response["value"] and str(response["value"])'
expect 1 'must be an integer, or null' -- client 'del response["value"]'
expect 1 'must repeat the steps' -- workload list-append serializable 'response["value"].pop()'
expect 1 'respond with "type":"fail"' -- workload compare-and-set linearizable 'if response["type"] == "fail": response.update(type="ok", value=False)'
expect 1 'came only when stdin was closed. Flush stdout' -- client 'print = lambda text, flush: sys.stdout.write(text + "\n")'
expect 1 'came only when stdin was closed' -- client 'time.sleep(0.7); print = lambda text, flush: sys.stdout.write(text + "\n")'
expect 1 'this line does not end' -- client 'print = lambda text, flush: os.write(1, text.encode())'
expect 0 '!stuck|client exit' '✓ always +linearizable' -- client 'if op["id"] == 1: time.sleep(0.7)'

# Faults reach a client node only if they name it. The servers never respond, so their client only connects.
cat >server.py <<'END'
import socket
listener = socket.create_server(("", 80))
while True:
    listener.accept()[0].close()
END
cat >connect.py <<'END'
import json, socket, sys
for line in sys.stdin:
    try:
        socket.create_connection(("db-1", 80), 0.05).close()
        print(json.dumps({"id": json.loads(line)["id"], "type": "ok", "value": None}), flush=True)
    except OSError as error:
        print(json.dumps({"id": json.loads(line)["id"], "type": "fail", "error": str(error)}), flush=True)
END
cat >faults.yaml <<'END'
squall: 2
name: faults
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: db, model: process, nodes: 2, options: {command: [python3, -S, ./server.py], protocol: none}}
    - {name: app, model: process, nodes: 1, options: {command: [python3, -S, ./connect.py], protocol: client, copies: 1}}
load: {ops: {rate: 10/s, startTime: 100ms, target: app}}
checks: [always: process.runs]
seeds: 1
END
fault()
{
    squall run faults.yaml --allow-processes --recheck 0% --set "faults=[{name: f, at: 300ms, duration: 400ms, $1}]"
}
expect 0 'Connection refused' '!connection-refused' -- fault 'kind: NodeChaos, action: kill, mode: all'
expect 3 ' 100.0+% ' 'no messages were sent on its links' -- fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}'
expect 0 'timed out' -- fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}, clients: true'
expect 0 'timed out' -- fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}, target: {group: app}'
awk '/name: db/ {db = $0; next} {print} /name: app/ {print db}' faults.yaml >swapped.yaml
expect 2 'list the servers first' -- squall check swapped.yaml --allow-processes --set 'availability={mttf: 1y, mttr: 1h}'

# A scenario in another directory finds the script of its base, unless it has its own.
mkdir mine
for base in ../memory.yaml "$work/memory.yaml"; do
    printf 'extends: %s\ntime: {limit: 200ms}\n' "$base" >mine/extended.yaml
    expect 0 ' 100.0+% ' -- squall run mine/extended.yaml --allow-processes --recheck 0% --out extended --restart
    expect 0 'digest matches' -- squall replay extended --allow-processes --seed 1
done
echo 'raise SystemExit("my own client")' >mine/memory_client.py
expect 1 'my own client' -- squall run mine/extended.yaml --allow-processes --recheck 0% --out extended --restart

finish
