#!/bin/bash
# Programs of different groups reach each other, and only programs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >server.py <<'END'
import socket
listener = socket.create_server(("", 80))
while True:
    peer, (address, _) = listener.accept()
    peer.sendall(f"{socket.gethostname()} greets {address}".encode())
    peer.close()
END
cat >caller.py <<'END'
import socket, sys, time
time.sleep(0.1)
for host in sys.argv[1:]:
    try:
        print(host, "says", socket.create_connection((host, 80), 0.3).recv(100).decode(), flush=True)
    except OSError as error:
        print(host, "fails:", error, flush=True)
time.sleep(100)
END

# calls HOSTS [FAULT]: the node `caller-1` connects to each host. Only the group `store` has a load.
calls()
{
    cat >calls.yaml <<END
squall: 2
name: calls
time: {warmup: 0s, limit: 1s}
system:
  groups:
    - {name: web, model: process, nodes: 2, options: {command: [python3, -S, ./server.py], protocol: none}}
    - {name: store, model: sqlite-single, nodes: 1}
    - {name: caller, model: process, nodes: 1, options: {command: [python3, -S, ./caller.py, $1], protocol: none}}
load: {writes: {rate: 20/s, target: store}}
faults: [${2:-}]
checks: [always: no-lost-acked-write]
seeds: 1
END
}

calls 'web-1, 10.0.0.2'
expect 0 '!\.yaml:[0-9:]+ warning' -- squall run calls.yaml --allow-processes
expect 0 'web-1 says web-1 greets 10.0.0.4' '10.0.0.2 says web-2 greets 10.0.0.4' -- \
    squall replay calls.yaml --allow-processes --log node=caller-1

calls 'web-1, web-2' '{name: cut, kind: NetworkChaos, action: partition, selector: {node: web-1}, at: 0s, duration: 1s}'
expect 0 'web-1 fails: timed out' 'web-2 says' -- squall replay calls.yaml --allow-processes --log node=caller-1

calls store-1
expect 3 ".store-1. .* .sqlite-single." 'refused-lookup: store-1' -- squall run calls.yaml --allow-processes
calls 10.0.0.3
expect 3 ".store-1. .* .sqlite-single." 'refused-connection' -- squall run calls.yaml --allow-processes
calls 10.0.0.5
expect 3 "refused-connection: .*10.0.0.5:80" "!.store-1. .* .sqlite-single." -- squall run calls.yaml --allow-processes

finish
