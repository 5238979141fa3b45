#!/bin/bash
# Harm that is small or slow: a few dead threads, a higher latency, a long start and a long snapshot.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
run() { squall run "$@" --allow-processes --restart -j1 --recheck 0%; }
degraded='[.failures[].reason] == ["degraded"]'

cat >server.py <<'END'
import os, socket, time
is_restart = os.path.exists('started')
open('started', 'w').close()
listener = socket.create_server(('', 80))
loaded = time.monotonic() + is_restart * float(os.environ['START_S'])
while True:
    with listener.accept()[0] as client:
        client.recv(999)
        time.sleep(is_restart * float(os.environ['DELAY_S']))
        status = 200 if time.monotonic() >= loaded else 503
        client.send(b'HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: 0\r\n\r\n' % status)
END
scenario server.yaml <<'END'
time: {warmup: 0s, limit: 30s}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 80, command: [python3, -S, ./server.py], ready: {port: 80}, environment: {START_S: 0, DELAY_S: 0}}
load: {users: {rate: 2/s, arrivals: uniform}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 10s, duration: 1s}]
seeds: 1
END
environment=system.options.environment
expect 0 -- run server.yaml --set $environment.DELAY_S=0.1
expect_outcome 1 "$degraded" -- run server.yaml --set $environment.DELAY_S=0.2
expect 0 -- run server.yaml --set $environment.START_S=180 --out late
stored late 'SELECT recovery_ns BETWEEN 179e9 AND 182e9 FROM run'

command -v redis-server >/dev/null || { skip "$topic: Redis" 'redis-server is not installed' && finish; }
cat >threads.py <<'END'
import os, socket, threading, time
def poll(gives_up):
    while True:
        try:
            with socket.create_connection(('db-1', 6379)) as link:
                while link.send(b'*2\r\n$4\r\nLPOP\r\n$1\r\nq\r\n') and link.recv(99):
                    time.sleep(2)
        except OSError:
            time.sleep(2)
        if gives_up:
            return
for index in range(6):
    threading.Thread(target=poll, args=[index < int(os.environ['FRAIL'])]).start()
END
scenario threads.yaml <<'END'
time: {warmup: 0s, limit: 50s}
system:
  groups:
    - {name: db, model: process, nodes: 1, options: {command: [redis-server, --protected-mode, 'no', --hz, '1'], ready: {port: 6379}},
       faultModel: {mayLoseWrites: true}}
    - name: worker
      model: process
      nodes: 1
      options: {protocol: none, after: {db: ready}, command: [python3, -S, ./threads.py], environment: {FRAIL: 0}}
load: {users: {rate: 1/s, target: db}}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {group: db}, at: 20s, duration: 2s}]
seeds: 1
END
expect 0 -- run threads.yaml
expect_outcome 1 "$degraded" -- run threads.yaml --set system.groups.worker.options.environment.FRAIL=1

# The snapshot of 200 kB takes 100 s.
scenario snapshot.yaml <<'END'
time: {warmup: 0s, limit: 6s}
system:
  model: process
  nodes: 2
  options:
    requires: {redis-server: redis-server}
    setup: [sh, -ec, 'redis-server --enable-debug-command yes & sleep 1; redis-cli debug populate 200 key 1000; redis-cli shutdown save; wait']
    command: [sh, -c, '[ ${{index}} = 1 ] || set -- --replicaof n1 6379; exec redis-server --protected-mode no --rdbcompression no --hz 1 "$@"']
    ready: {port: 6379}
network: {default: {bandwidth: 16kbit}, clients: {bandwidth: unlimited}}
load: {writes: {rate: 1/s, workload: {recordCount: 3, updateProportion: 100%}}}
seeds: 1
END
expect 0 -- run snapshot.yaml

finish
