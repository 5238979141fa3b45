#!/bin/bash
# A node that is stopped forever stays down for the final reads.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The client prefers db-1, and changes to its own copy while db-1 is down. After a restart, db-1 would serve stale data.
cat >failover.py <<'END'
import json, socket, sys
primary, replica = {}, {}
for line in sys.stdin:
    op = json.loads(line)
    with socket.socket() as probe:
        probe.settimeout(0.05)
        store = replica if probe.connect_ex(("db-1", 7000)) else primary
    if store is replica and sys.argv[1:]:
        print(json.dumps(dict(op, type="fail", error="temporarily-unavailable")), flush=True)
        continue
    if op["f"] == "write":
        store[op["key"]] = replica[op["key"]] = op["value"]
    print(json.dumps(dict(op, type="ok", value=store.get(op["key"]))), flush=True)
END
echo 'import socket, time; server = socket.create_server(("", 7000)); time.sleep(999)' >server.py
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [python3, -S, ./server.py], ready: {port: 7000}}}
    - {name: app, model: process, nodes: 1, options: {protocol: client, copies: 1, command: [python3, -S, ./failover.py]}}
load: {writes: {rate: 10/s, target: app, workload: {recordCount: 30, requestDistribution: uniform, updateProportion: 100%}}}
faults: [{name: loss, kind: NodeChaos, action: kill, selector: {node: db-1}, at: 1s, duration: forever}]
checks: [always: no-lost-acked-write]
seeds: 1
END
expect 0 -- run
expect 0 -- run --set faults.loss.action=power-loss
expect_outcome 1 'check("no-lost-acked-write").fail == 1' -- run --set faults.loss.duration=1900ms
# Without a replica, the node returns once the final reads have stalled. Its data was to be lost, so that is no pass.
alone=(--set 'system.groups.app.options.command=[python3, -S, ./failover.py, alone]')
expect_outcome 3 'claim("ignored-key: faults.loss.duration").status == 3' -- run "${alone[@]}"
expect 3 ignored-key -- squall replay s.yaml --allow-processes --seed 1 "${alone[@]}"
expect 0 -- run "${alone[@]}" --set 'accept=["ignored-key: faults.loss.duration"]'
# A loss despite that help is certain, so it meets an expectation.
sed -i 's/value=store.get(op\["key"\])/value=None/' failover.py
expect_outcome 0 'claim("ignored-key: faults.loss.duration").status == 0' -- run "${alone[@]}" --set expect.violated=no-lost-acked-write
finish
