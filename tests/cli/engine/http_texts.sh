#!/bin/bash
# The keys `missing` and `failed` of an HTTP request must not make a correct store lose writes.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >store.py <<'END'
import os, socket
data, count = {}, 0
server = socket.create_server(('', 80))
while True:
    client = server.accept()[0]
    head, _, body = client.recv(4096).partition(b'\r\n\r\n')
    count += 1
    if head:
        method, key = head.split()[:2]
        status = 200
        if count % 5 == 0:
            status, body = int(os.environ['STATUS']), b' ' * int(os.environ['INDENT']) + b'ERROR: leader not found'
        elif method == b'PUT':
            data[key], body = body, b''
        else:
            body = data.get(key, b'key not found')
        client.sendall(b'HTTP/1.0 %d -\r\nContent-Length: %d\r\n\r\n%s' % (status, len(body), body))
    client.close()
END
scenario s.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 1
  options: {protocol: http, command: [python3, -S, ./store.py], ready: {port: 80}, environment: {STATUS: 503, INDENT: 0}}
load:
  api:
    rate: 30/s
    workload: {recordCount: 4, valueFormat: text}
    requests:
      - {method: PUT, path: "/{key}", body: "{value}", operation: write, failed: ERROR}
      - {path: "/{key}", operation: read, missing: key not found, failed: ERROR}
checks: [always: no-lost-acked-write]
seeds: 1
END
run()
{
    squall run s.yaml --allow-processes --restart --recheck 0% "$@"
}
read='load.api.requests[1]'
# An unavailable server does not know whether the key exists.
expect 0 -- run --set "$read.missing=not found"
expect 1 -- run --set "$read.missing=not found" --set system.options.environment.STATUS=500
# The random letters of a value contain these texts.
expect 0 -- run --set "$read.missing=[key not found, z]" --set "$read.failed=[ERROR, j]"
# The error of a write comes late in a long page.
expect 0 -- run --set 'system.options.environment={STATUS: 200, INDENT: 3000}'

finish
