#!/bin/bash
# `protocol: client`: the operations of each workload, outcomes, restarts, and mistakes in a client.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/client.sh
. "$root/tests/cli/shared/client.sh"

# Outcomes. The operation has always taken effect.
expect 0 'server-error: lost N$' 'type: info.*.lost 10. \(10 ' -- \
    client 'if op["id"] % 10 == 0: response.update(type="info", error="lost %d" % op["id"])'
expect 0 'server-error: no "café" in C:\\dir$' -- \
    client 'if op["id"] == 10: response.update(type="info", error="no \"caf\xe9\" in C:\\dir")'
snapshot error-responses grep -B1 'server-error: no'
expect 0 'server-error: a.u202eb$' '1 \w+ outcome' -- client 'if op["id"] == 10: response.update(type="info", error="a\u202eb")'
expect 1 '✗ always +linearizable' -- client 'if op["id"] % 10 == 0: response.update(type="fail")'
expect 0 ': [0-9]+ txn-conflict\)$' -- client 'if op["f"] == "read" and op["id"] < 20: response.update(type="fail", error="txn-conflict")'
refuse='if op["f"] == "cas" and response["type"] == "ok" and op["id"] % 2:
    values[op["key"]] = op["value"][0]
    response.update(type="fail", error=ERROR)'
expect 1 '✗ always +linearizable' -- workload compare-and-set linearizable "ERROR = 'precondition-failed'
$refuse"
expect 0 '✓ always +linearizable' -- workload compare-and-set linearizable "ERROR = None
$refuse"
snapshot cas-without-error about ' cas '

# A retry or a hedge would append an element twice.
expect 0 '✓ always +linearizable' -- workload append linearizable 'if op["id"] % 5 == 0: response.update(type="info")' \
    --set 'client.retry={maxAttempts: 3}' --set 'accept=[untested-policy]'
expect 0 '✓ always +linearizable' -- workload append linearizable 'if op["id"] % 25 == 0: time.sleep(0.1)' \
    --set 'client.hedging={enabled: true, hedgingDelay: 20ms}' --set 'accept=[untested-policy]'
expect_outcome 0 'claim("linearizable").status == 0' 'fault("twice").changed > 0' -- workload append linearizable pass --set network.default.transport=datagram \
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
accept: [untested-policy, untested-request]
seeds: 1
END
expect_outcome 0 '[claims("unmet").name] | length == 1 and (.[0] | test("^server-error: .*info"))' -- squall run proxy.yaml --allow-processes --recheck 0% --out proxied

# One operation takes 1 s. It is the only one with an unknown outcome, the copy is not restarted, and a request that
# was rejected never reaches it.
slow='if op["id"] == 10: time.sleep(1)
assert not 10 < op["id"] < 45'
expect_outcome 0 '.cells[0].unanswered == {overloaded: 37, timeout: 1}' '[claims("unmet"), claims("interference") | .topic] == ["busy-clients"]' -- client "$slow"
snapshot no-free-copy about 'warning: .*busy-clients'
no_checks='checks=[always: process.runs]'
expect 0 ' 1 timeout' -- client 'if op["id"] == 10: time.sleep(100)' --set system.options.stuckTimeout=600ms --set "$no_checks"
snapshot stuck about 'server-error|warning: .*-client'
# Nothing restarts a hung client unless the scenario says so.
hangs=('if op["id"] == 10: time.sleep(9999)' --set system.options.copies=1 --set "$no_checks" --set time.limit=50s --set 'load.ops.rate=2/s')
expect 3 -- client "${hangs[@]}"
expect 0 -- client "${hangs[@]}" --set system.options.stuckTimeout=30s
expect_outcome 0 '.cells[0] | is({offered: 100, unanswered: {crash: 1}})' 'claims("unmet").observed | test(" 7 .*: bye \\(1 ")' -- \
    client 'if op["id"] == 10: print("bye", file=sys.stderr); sys.exit(7)' --set "$no_checks"
expect 0 ' 100(\.0+)?% ' -- client 'assert (op["id"] - 1) % 3 + 1 == int(os.environ["SQUALL_COPY"])' \
    --set system.options.copies=3 --set "$no_checks"

# Each copy has its own data, so a session that changed copies would miss its own writes.
expect 0 '✓ always +read-your-writes' -- workload 'register, recordCount: 2' read-your-writes pass --set system.options.copies=3

# A path can set one entry of an option that is a map.
expect 0 ' 100(\.0+)?% ' -- client 'assert os.environ["A"] + os.environ["B"] + open("c.conf").read() == "134"' \
    --set 'system.options.environment={A: 1, B: 2}' --set system.options.environment.B=3 --set system.options.files.c.conf=4
expect 2 @invalid-path "'copies'" -- client pass --set system.options.copies.x=1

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
    squall run faults.yaml --allow-processes --recheck 0% --set "faults=[{name: f, at: 300ms, duration: 400ms, $1}]" "${@:2}"
}
expect 0 'Connection refused' '!connection-refused' -- fault 'kind: NodeChaos, action: kill, mode: all'
expect_outcome 3 '.cells[0].success.value == 1' 'claim("f").gap == "nothing-exposed"' -- \
    fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}'
expect 0 'timed out' -- fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}, clients: true'
expect 0 'timed out' -- fault 'kind: NetworkChaos, action: partition, selector: {node: db-1}, target: {group: app}'
awk '/name: db/ {db = $0; next} {print} /name: app/ {print db}' faults.yaml >swapped.yaml
expect 2 @unsupported-estimator client -- squall check swapped.yaml --allow-processes --set 'availability={mttf: 1y, mttr: 1h}'

# A scenario in another directory finds the script of its base, unless it has its own.
mkdir mine
for base in ../memory.yaml "$work/memory.yaml"; do
    printf 'extends: %s\ntime: {limit: 200ms}\n' "$base" >mine/extended.yaml
    expect 0 ' 100(\.0+)?% ' -- squall run mine/extended.yaml --allow-processes --recheck 0% --out extended --restart
    expect_replay 0 .identical -- squall replay extended --allow-processes --seed 1
done
echo 'raise SystemExit("my own client")' >mine/memory_client.py
expect 1 'my own client' -- squall run mine/extended.yaml --allow-processes --recheck 0% --out extended --restart

finish
