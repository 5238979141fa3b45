#!/bin/bash
# A threshold with the tag `request` measures only the HTTP requests with that name or tag. `order: listed` sends each in turn.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >server.py <<'END'
import socket, threading, time
def serve(client):
    path = (client.recv(4096).split() + [b'', b''])[1]
    time.sleep({b'/slow': 0.2, b'/hang': 99}.get(path, 0))
    client.sendall(b'HTTP/1.0 %d -\r\nContent-Length: 0\r\n\r\n' % (500 if path == b'/bad' else 200))
    client.close()
server = socket.create_server(('', 80))
while True:
    threading.Thread(target=serve, args=[server.accept()[0]]).start()
END
scenario s.yaml <<'END'
time: {warmup: 1s, limit: 5s}
system:
  model: process
  nodes: 1
  options: {protocol: http, command: [python3, -S, ./server.py], ready: {port: 80}}
load:
  shop:
    rate: 10/s
    duration: 3s
    workload: {order: listed}
    requests:
      - {name: fast, path: /fast, weight: 2, tags: page}
      - {name: slow, path: /slow}
      - {name: bad, path: /bad, tags: [page]}
      - {name: hang, path: /hang}
client: {timeout: 500ms, deadline: none, retry: {maxAttempts: 1}}
accept: [untested-request: shop/bad, untested-request: shop/hang]
seeds: 1
END
limit()
{
    { cat s.yaml && echo "thresholds: {success: [rate > 10%], $1}"; } >t.yaml
    squall run t.yaml --allow-processes --recheck 0% -o results
}
expect 0 -- limit '"latency{request:fast}": [max < 100ms], "failures{request:slow}": [count == 0], "failures{request:page}": [count == 4]'
stored results "SELECT group_concat(name || ' ' || offered || ' ' || ok, ',') FROM region" 'request:fast 8 8,request:slow 4 4,request:page 12 8'
stored results 'SELECT count(*) FROM v_region' 0
expect 99 -- limit '"latency{request:slow}": [min < 100ms]'
expect 99 -- limit '"success{request:page}": [rate > 70%]'
expect 99 -- limit '"goodput{request:slow}": [rate > 3/s]'
# A request that timed out counts with the time that it waited.
expect 99 -- limit '"latency{request:hang}": [med < 300ms]'
# The example of a crossed threshold is one of its own requests.
expect 99 -- limit '"latency{request:fast}": [max < 1us]'
expect 0 'GET /fast' -- squall replay t.yaml --allow-processes --seed 1
# A virtual user finishes its list, whether its load or its stage ends.
for load in 'vus: 1\n    duration: 1ms' 'startVUs: 1\n    stages: [{target: 0, duration: 1ms}, {target: 0, duration: 2s}]'; do
    sed "/rate:/d; s/warmup: 1s/warmup: 0s/; s/duration: 3s/$load/" s.yaml >users.yaml
    echo 'thresholds: {success: [rate > 10%]}' >>users.yaml
    expect 0 -- squall run users.yaml --allow-processes --recheck 0% --restart -o users
    stored users 'SELECT offered FROM run' 5
done
expect 2 @invalid-tag -- limit '"latency{request:typo}": [max < 100ms]'
expect 2 @invalid-tag -- limit '"availability{request:fast}": [rate > 50%]'
grep -v 'requests:\|{name:' s.yaml >plain.yaml
echo 'thresholds: {success: [rate > 10%]}' >>plain.yaml
expect 2 @missing-prerequisite -- squall check plain.yaml --allow-processes

finish
