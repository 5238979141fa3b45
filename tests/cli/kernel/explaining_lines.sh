#!/bin/bash
# A failure quotes the line that explains it, and its story shows the messages as they arrived.
# shellcheck disable=SC2016 # the programs expand their variables on the nodes
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- exits
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, environment: {ERROR: no leader}, command: [sh, -c,
  'sleep 1; echo "Error: $ERROR"; echo Usage:; echo "  -v, --verbose"; exit 1']}}
seeds: 1
END
expect_outcome 1 '.findings[0].signature | endswith(": Error: no leader")' -- run
expect_outcome 1 '.findings[0].signature | endswith(": Error: bad page")' -- run --set 'system.options.environment.ERROR=bad page'

# ---------------------------------------------------------------------------------------------- outages
cat >store.py <<'END'
import os, socket, sys, time
values = {}
listener = socket.create_server(('', 80))
started = time.monotonic()
while True:
    try:
        with listener.accept()[0] as client:
            head, _, body = client.recv(4096).partition(b'\r\n\r\n')
            method, key = head.split()[:2] if _ else (b'', b'')
            is_stuck = os.path.exists('ran') and 'STUCK' in os.environ and not values
            print('error: the cache is cold', 'vote denied in term %d' % time.monotonic() if is_stuck else 'served', 'done', sep='\n', flush=True)
            if method == b'PUT' and body and not is_stuck:
                values[key] = body
                open('ran', 'w').close()
            reply = eval(os.environ.get('REPLY', 'values.get(key, b"")'))
            client.sendall(b'HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s' % (503 if is_stuck else 200, len(reply), reply))
    except OSError:
        pass
END
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 6s}
system: {model: process, nodes: 1, options: {protocol: http, command: [python3, -S, ./store.py], ready: {port: 80}}}
load:
  users:
    rate: 20/s
    workload: {recordCount: 5}
    requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}"}, {operation: read, path: "/{key}"}]
checks: [always: no-lost-acked-write]
seeds: 1
END
expect 0 'error: the cache' -- squall replay s.yaml --allow-processes --program-log
expect 1 'n1 [^"]*"vote denied in term' '!error: the cache' -- run --set system.options.environment.STUCK=1 \
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 100ms}]' \
    --set 'checks=[{eventually: {predicate: goodput >= 0.9 * baseline, within: 2s}}]'

# ---------------------------------------------------------------------------------------------- bodies
reply()
{
    run --restart --set "system.options.environment.REPLY=\"$1\"" "${@:2}"
}
no_value="values.get(key, b'Error: absent') if time.time() % 1 < 0.8 or method == b'PUT' else b'Error: busy'"
expect_outcome 1 'signatures | any(startswith("process.replies"))' -- reply "$no_value" --set 'load.users.requests[1].missing=absent'
expect_outcome 0 '.cells[0].ok | between(90; 118)' -- reply "$no_value" --set 'load.users.requests[1].missing=absent' \
    --set 'load.users.requests[1].failed=Error'
# A body that is named as missing is a lost write once the key has been written.
expect_outcome 1 'signatures == ["no-lost-acked-write"]' -- reply "b'absent'" --set 'load.users.requests[1].missing=absent'
expect 2 @invalid-value -- run --set 'load.users.requests[1].missing="0"'
expect 2 @missing-prerequisite -- run --set 'load.users.requests[0].missing=gone'
expect 1 -- reply "b'9999' + values.get(key, b'')"
snapshot unparsed answer

# ---------------------------------------------------------------------------------------------- cut messages
cat >client.py <<'END'
import json, socket, sys
for line in sys.stdin:
    op = json.loads(line)
    try:
        with socket.create_connection(('db-1', 80), timeout=1) as server:
            body = f'{op["value"]}000000000' if op['f'] == 'write' else ''
            server.sendall(f'{"PUT" if body else "GET"} /{op["key"]} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}'.encode())
            head, separator, value = server.makefile(newline='').read().partition('\r\n\r\n')
        op.update(type='ok', value=op['value'] if body else int(value[:-9] or 999999) if value else None)
    except OSError:
        op.update(type='info')
    print(json.dumps(op), flush=True)
END
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 6s}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {protocol: none, command: [python3, -S, ./store.py], ready: {port: 80}}}
    - {name: app, model: process, nodes: 1, options: {protocol: client, command: [python3, -S, ./client.py], copies: 1}}
load: {users: {rate: 40/s, target: app, workload: {recordCount: 10, updateProportion: 70%}}}
faults: [{name: resets, kind: NetworkChaos, action: reset, clients: true, selector: {as: event},
          when: {message: '*', meanWait: 50ms, step: in-use, again: true}}]
checks: [always: no-lost-acked-write]
seeds: 1..5
END
expect 1 -- run --restart --fail-fast
expect 1 'GUILTY.* [0-9]+ [a-z]+ [0-9]+ bytes' '\[cut.*PUT /[0-9] [0-9]{1,11} ->' 'update key [0-9] := [0-9]+ -> error' -- squall replay out/s --allow-processes

finish
