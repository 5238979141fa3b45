#!/bin/bash
# The option `ready`: time 0 is the instant at which all programs are ready.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# A store that starts slowly, and syncs nothing.
cat >slow.py <<'END'
import os, socket, sys, time
print("loading", flush=True)
time.sleep(float(os.environ["DELAY"]))
open("loaded", "w").close()
print("accepting connections", flush=True)
server = socket.create_server(("", 6379))
client = server.accept()[0].makefile("rwb")
store = {}
while True:
    words = client.readline().split()
    if words[0] == b"*3":
        words = [client.read(int(client.readline()[1:]) + 2)[:-2] for _ in range(3)]
    if words[0] == b"SET":
        store[words[1]] = words[2]
    value = store.get(words[1])
    client.write(b"+OK\r\n" if words[0] == b"SET" else b"$%d\r\n%s\r\n" % (len(value), value) if value else b"$-1\r\n")
    client.flush()
END
scenario slow.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options:
    command: [python3, -S, ./slow.py]
    environment: {DELAY: "7"}
    ready: {port: 6379}
    reads: any
    connections: 1
load: {steady: {rate: 10/s, workload: {recordCount: 100}}}
checks:
  - always: {invariant: no-lost-acked-write}
thresholds: {goodput: ["rate > 5/s"]}
seeds: 1
END
run()
{
    squall run --allow-processes --restart "$@"
}
with()
{
    sed "s|ready: .*|ready: $1|" slow.yaml >with.yaml
    shift
    run with.yaml "$@"
}
expect 0 -- run slow.yaml
expect_outcome 99 '.cells[0] | .offered > 0 and .ok == 0' -- with '{}'
expect 0 -- with '{log: "^accept.*ions$"}'
expect 0 -- with '{command: test -e loaded}'
expect 0 -- with '{log: loading, port: 6379}'
late=--set=system.options.readyTimeout=3s
expect 1 'n1 .* 3s .* 6379' 'loading' -- run slow.yaml $late
snapshot closed-port cause process.runs
expect 1 "n1 .* 3s .*'accept'" -- with '{log: accept}' $late
expect 1 'n1 .* 3s .* 4: not yet' -- with '{command: echo not yet; exit 4}' $late
expect_outcome 1 'any(signatures[]; test("^process.runs exited with status 1.*ValueError"))' -- \
    run slow.yaml --set system.options.environment='{DELAY: x}'
expect 2 @unknown-key=port -- with '{prot: 1}'
snapshot unknown-condition
expect 2 @invalid-option "'port: http'.* 65535" -- with '{port: http}'
expect 2 @invalid-option "ready: 'log: \('" -- with '{log: "("}'

# Faults count from readiness in every command. The first one is harmless.
sed '/^thresholds/d; s/limit: 2s/limit: 10s/' slow.yaml >kill.yaml
cat >>kill.yaml <<'END'
faults:
  - {name: nap, kind: NodeChaos, action: pause, at: 200ms, duration: 10ms}
  - {name: crash, kind: NodeChaos, action: kill, at: 1500ms, duration: 100ms}
END
expect 1 'no-lost-acked-write' -- run kill.yaml
expect 1 ' 7\.0[0-9]*s' '^ *(0\.0+|-0\.0[0-9]*) +n1 +accepting' '^ *1\.5s +fault +crash' '^ *8\.6.* accepting' -- \
    squall replay kill.yaml --allow-processes --seed 1 --program-log
expect 0 '\(boot 2\)' '! 7\.0[0-9]*s' -- squall trace kill.yaml --allow-processes --seed 1
expect 0 'action: kill' 'port: 6379' '!name: nap' -- \
    squall shrink kill.yaml --allow-processes --seed 1 -j1 --max-runs 12 # not squall's wording
# A search that is cut short does not require a fault without an effect, such as a slow disk while its node is down.
printf '  - {name: idle, kind: IOChaos, action: latency, delay: 1ms, at: 1520ms, duration: 10ms}\n' | cat kill.yaml - >idle.yaml
expect 0 'faults: \[nap, crash\]' -- squall shrink idle.yaml --allow-processes --seed 1 -j1 --max-runs 1 # not squall's wording

# Setting the time back to 0 is invisible to programs. Messages, retransmissions, syncs and timers are pending then.
cat >busy.py <<'END'
import hashlib, os, select, socket, sys, time
server = socket.create_server(("", 7000))
time.sleep(0.1)
peer = socket.create_connection(("n1", 7000)) if sys.argv[1] == "n2" else server.accept()[0]
peer.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
file = os.open("log", os.O_WRONLY | os.O_CREAT)
seen = hashlib.sha256()
while time.monotonic() < 13:  # the clock starts at 10 s
    peer.send(b"x" * 500)
    os.write(file, b"x")
    os.fsync(file)
    data = peer.recv(65536) if select.select([peer], [], [], 0.01)[0] else b""
    seen.update(b"%d %d %d" % (time.monotonic_ns(), time.time_ns(), len(data)))
    if time.monotonic() > 11.3:
        print("warm", flush=True)
print("history", seen.hexdigest(), flush=True)
time.sleep(100)
END
scenario busy.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 2
  host: {clock: {offset: 1s, drift: 100ppm}}
  options: {command: [python3, -S, ./busy.py, '${{name}}'], protocol: none}
network: {default: {transport: tcp, latency: 30ms, loss: 10%, bandwidth: 100KB/s}}
disk: {default: {fsync: 8ms}}
checks:
  - always: {invariant: process.runs}
seeds: 1
END
histories()
{
    squall replay busy.yaml --allow-processes --program-log "$@" | sed -n 's/.*history \([0-9a-f]*\)$/\1/p' | sort
}
for seed in 1 2; do
    histories --seed $seed >plain
    histories --seed $seed --set system.options.ready='{log: warm}' >rewound
    holds "both nodes finish with seed $seed" test "$(wc -l <plain)" -eq 2
    holds "programs see the same history with and without ready, seed $seed" diff plain rewound
done
finish
