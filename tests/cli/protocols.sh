#!/bin/bash
# The client protocols of `model: process` are strict: Maelstrom's rules and defaults, and RESP.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- Maelstrom
cp "$root/tests/process/protocol_node.py" node.py
cat >node.yaml <<'END'
squall: 2
name: node
time: {warmup: 200ms, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: maelstrom, command: [python3]}}
load: {app: {rate: 40/s}}
client: {route: random}
checks: [{always: process.runs}]
seeds: 1
END

# node WORKLOAD TYPE CHECK CODE [OPTION...]
node()
{
    workload=$1 type=$2 check=$3 code=$4
    shift 4
    squall run node.yaml --allow-processes --restart -j1 --recheck 0 --set "system.options.workload=$workload" \
        --set "load.app.workload={type: $type, recordCount: 1}" --set "checks=[{always: $check}]" \
        --set "system.options.command=[python3, -S, ./node.py, \"$code\"]" "$@"
}

# changed TYPE REPLY: code that makes the node answer requests of this type with this expression.
changed()
{
    echo "change = lambda body, reply: body['type'] == '$1' and $2"
}

log()
{
    node kafka log log "$@"
}

for shape in pass 'first = 1' 'gap = 10' 'first = 2**60; gap = 2**40' 'batch = 10' 'first = 5; gap = 3; batch = 1'; do
    expect 0 '100\.0000%' -- log "$shape"
done
expect 0 -- node kafka log '{consistency: linearizable}' 'gap = 10; batch = 3'
polled()
{
    log "${2-pass}; $(changed poll "{**reply, 'msgs': {key: $1 for key, records in reply['msgs'].items()}}")"
}
expect 1 'process.replies: .*(do not increase|before the requested offset)' -- polled '[[7, m] for _, m in records]'
expect 1 'process.replies: .*two offsets: [0-9]+ in send_ok and [0-9]+ in poll_ok' -- \
    polled '[[o + 1, m] for o, m in records]' 'gap = 10'
expect 1 'process.replies: .*a record is not \[offset, message\]' -- polled '[m for _, m in records]'
expect 1 'log: .*did not see it' '!process.replies' -- polled '[r for r in records if r[0] != 30]' 'gap = 10'
expect 1 'process.replies: .*two offsets: 0 in send_ok' -- log "$(changed send "{**reply, 'offset': 0}")"
expect 1 'process.replies: .*it has no offset' -- log "$(changed send "{**reply, 'offset': 0.5}")"
expect 1 'process.replies: .*it has no object msgs' -- log "$(changed poll "{'type': 'poll_ok'}")"

ids()
{
    node unique-ids unique-ids unique-ids "$(changed generate "{**reply, 'id': $1}")"
}
for id in '0.5 ** count' '2 ** 100 + count' '[name, count]'; do
    expect 0 '100\.0000%' -- ids "$id"
done
expect 1 'a duplicate of the ID' -- ids '2 ** 100 + count % 50'
expect 1 'a duplicate of the ID' -- ids "{3: {'a': 1, 'b': 2}, 4: {'b': 2, 'a': 1}}.get(count, count)"

linearizable='{consistency: linearizable}'
empty=$(changed read "{'type': 'read_ok'}")
expect 0 '100\.0000%' -- node lin-kv register "$linearizable" pass
expect 0 '100\.0000%' -- node txn register "$linearizable" pass
expect 1 'process.replies: .*it has no value. Request: \{"type":"read"' -- node lin-kv register process.runs "$empty"
expect 1 'process.replies: .*it has no list of messages' -- node broadcast set process.runs "$empty"
expect 1 'process.replies: .*its value is not a list' -- node g-set set process.runs "$(changed read "{**reply, 'value': 1}")"
expect 1 'process.replies: .*its value is not an integer' -- node g-counter counter process.runs pass
expect 1 'process.replies: .*a value that is not a list' -- node txn list-append process.runs \
    "$(changed txn "{**reply, 'txn': [[f, k, 1] for f, k, _ in body['txn']]}")" --set 'load.app.workload.updateProportion=0%'
expect 1 'process.replies: .*its type is not init_ok' -- node lin-kv register process.runs "$(changed init "{'type': 'ok'}")"

# Error 20 is a definite failure of a transaction. Codes that Maelstrom does not define are indefinite.
expect 0 'Failed requests in all runs: [0-9]+ of' -- node txn rw-register '{consistency: strict-serializable}' \
    'refuse = lambda body: count % 3 == 0 and 20'
applied()
{
    node lin-kv register "$linearizable" "$(changed write "count % 3 == 0 and {'type': 'error', 'code': $1}")"
}
expect 1 'linearizable: ' -- applied 14
for code in 13 32 1000; do
    expect 0 -- applied $code
done

cat >values.yaml <<'END'
squall: 2
name: values
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - name: node
      model: process
      nodes: 1
      options: {protocol: maelstrom, command: [python3, -S, ./node.py, start = check_values], services: store}
      client: {target: store, timeout: 1s}
    - {name: store, model: sqlite-single, nodes: 1}
checks: [{always: process.runs}]
seeds: 1
END
expect 1 'all values are kept' -- squall run values.yaml --allow-processes -j1

broadcast()
{
    node broadcast set set "$@"
}
cut='faults=[{name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 500ms, duration: 500ms}]'
expect 1 'set: .*did not see it' -- broadcast pass --set system.nodes=2 --set "$cut"
expect 0 -- broadcast pass --set system.nodes=2 --set "$cut" --set network.default.transport=tcp
expect 0 -- broadcast pass --set system.nodes=5
expect 1 'set: .*did not see it' -- broadcast 'relays = False' --set system.nodes=5
expect 0 -- broadcast 'relays = False' --set system.nodes=5 --set system.options.topology=total
expect 1 'n1=n2,n4 n2=n1,n3,n5 n3=n2 n4=n1,n5 n5=n2,n4' -- broadcast \
    "$(changed topology "sys.exit(' '.join(n + '=' + ','.join(near) for n, near in topology.items()))")" --set system.nodes=5
broadcast "start = lambda: send('n0', {})" >n0.txt 2>&1
holds 'a message to n0 is explained' grep -q 'sent to .n0., which is not a node or service (node names start at n1)' n0.txt

# ---------------------------------------------------------------------------------------------- RESP
cat >server.py <<'END'
import _socket as net, os, sys
reply = sys.argv[1].replace('|', '\r\n').encode()
listener = net.socket()
listener.bind(('', 6379))
listener.listen()
client = listener._accept()[0]
while os.read(client, 4096):
    os.write(client, reply)
END
cat >server.yaml <<'END'
squall: 2
name: server
time: {warmup: 100ms, limit: 1s}
system: {model: process, nodes: 1, options: {command: [python3], connections: 1, reads: any}}
load: {app: {rate: 10/s}}
checks: [{always: process.runs}]
seeds: 1
END

# server UPDATES REPLY [OPTION...]: the server answers everything with REPLY, in which | is CRLF.
server()
{
    updates=$1 reply=$2
    shift 2
    squall run server.yaml --allow-processes --restart -j1 --recheck 0 --set "load.app.workload.updateProportion=$updates" \
        --set "system.options.command=[python3, -S, ./server.py, '$reply']" "$@"
}
expect 0 '100\.0000%' -- server 100% '+OK|'
expect 0 '100\.0000%' -- server 0% "\$-1|"
expect 0 '100\.0000%' 'does not report its role' -- server 0% "\$-1|\$-1|" --set system.options.reads=primary
expect 1 'process.replies: .*ROLE must return' -- server 0% "*1|:1|\$-1|" --set system.options.reads=primary
expect 1 'process.replies: .*SET must return \+OK. Reply \(not RESP\): ERROR\\r\\n' '!100\.0000%' -- server 100% 'ERROR|'
for reply in '+QUEUED|' ':1|' '|' 'no line end'; do
    expect 1 'process.replies: .*SET must return' -- server 100% "$reply"
done
for reply in '+OK|' "\$2|hi|" "\$1|123|" "\$99999999999999999999|" '*1|*1|:1|'; do
    expect 1 'process.replies: .*GET must return' -- server 0% "$reply"
done
expect 1 'process.replies: .*a reply without a request: \+OK' -- server 100% '+OK|+OK|'
expect 1 'process.replies: .*WAIT must return' -- server 100% '+OK|+OK|' --set system.options.wait=1
expect 1 'process.replies: .*EVAL must return' -- server 100% '*0|' --set load.app.workload.type=set

# This primary becomes a replica without a log line, either 500 ms after its start or after a `tell`.
# As a replica, it returns a value that nobody wrote. It sleeps for DELAY seconds after the first GET without ROLE.
cat >demoted.py <<'END'
import _socket as net, os, select, sys, time
cause, delay = sys.argv[1], float(sys.argv[2])
listener = net.socket()
listener.bind(('', 6379))
listener.listen()
clients, is_primary, was_asked = [], True, False
deadline = time.monotonic() + (0.5 if cause == 'timer' else 60)
while True:
    timeout = max(deadline - time.monotonic(), 0) if is_primary else None
    ready = select.select([listener.fileno()] + clients, [], [], timeout)[0]
    is_primary = is_primary and time.monotonic() < deadline
    if listener.fileno() in ready:
        clients.insert(0, listener._accept()[0])
        continue
    for word in os.read(ready[0], 65536).split() if ready else []:
        if word == b'DEMOTE':
            is_primary = False
            os.write(ready[0], b'+OK\r\n')
        elif word == b'ROLE':
            was_asked = True
            os.write(ready[0], b'*1\r\n$6\r\nmaster\r\n' if is_primary else b'*1\r\n$5\r\nslave\r\n')
        elif word == b'GET':
            if not was_asked and cause == 'omitted':
                sys.exit(3)
            os.write(ready[0], b'$-1\r\n' if is_primary else b'$2\r\n77\r\n')
            if not was_asked and delay > 0:
                time.sleep(delay)
                delay = 0
            was_asked = False
END
# demoted CAUSE DELAY [OPTION...]
demoted()
{
    command="system.options.command=[python3, -S, ./demoted.py, $1, '$2']"
    shift 2
    squall run server.yaml --allow-processes --restart -j1 --recheck 0 --set "$command" --set system.options.reads=primary \
        --set 'load.app={rate: 100/s, workload: {recordCount: 1, updateProportion: 0%}}' --set 'system.options.tell=[DEMOTE]' \
        --set "checks=[{always: process.runs}, {always: $linearizable}]" "$@"
}
tell='faults=[{name: demote, kind: AppChaos, signal: tell, value: 1, at: 500ms}]'
expect 1 'process.runs: ' -- demoted omitted 0
expect 1 'linearizable: ' -- demoted timer 0 --set system.options.reads=any
expect 0 'not-leader' -- demoted timer 0
expect 0 'not-leader' -- demoted tell 0 --set "$tell"
expect 0 'not-leader' -- demoted timer 0.6 --set client.timeout=2s # a GET without ROLE waits across the change

if command -v redis-server >/dev/null; then
    cat >redis.yaml <<'END'
squall: 2
name: redis
time: {warmup: 1s, limit: 5s}
system:
  model: process
  nodes: 2
  options:
    command: [redis-server, --save, "", --protected-mode, "no", --repl-diskless-sync-delay, "0"]
    arguments: {n1: [--min-replicas-to-write, "1", --min-replicas-max-lag, "1"], n2: [--replicaof, n1, "6379"]}
    tell: [REPLICAOF NO ONE]
load:
  reads: {rate: 20/s, workload: {recordCount: 1, updateProportion: 0%}}
client: {route: random, timeout: 500ms}
checks: [{always: process.runs}]
seeds: 1
END
    redis()
    {
        squall run redis.yaml --allow-processes --restart -j1 --recheck 0 "$@"
    }
    for type in register append bank; do
        workload="load.reads.workload={type: $type, recordCount: 2, updateProportion: 0%}"
        expect 0 '100\.0000%' -- redis --set "$workload" --set system.nodes=1 \
            --set 'system.options.arguments={n1: [--min-replicas-to-write, "1"]}'
        expect 0 'not-leader' '!100\.0000%' -- redis --set "$workload"
        expect 0 '100\.0000%' -- redis --set "$workload" --set system.options.reads=any
    done
    expect 0 -- redis --set 'load.reads.workload={type: compare-and-set, recordCount: 2}' \
        --set "checks=[{always: $linearizable}]" --set client.retry.maxAttempts=3
    expect 1 'linearizable: ' -- redis --set "checks=[{always: $linearizable}]" --set client.retry.maxAttempts=3 \
        --set 'load={reads: {rate: 20/s, workload: {recordCount: 1, updateProportion: 0%}},
            writes: {rate: 5/s, startTime: 4s, workload: {recordCount: 1, updateProportion: 100%}}}' \
        --set 'faults=[{name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 1s, duration: 4s},
            {name: promote, kind: AppChaos, signal: tell, value: 1, selector: {node: n2}, at: 3800ms}]'
fi

finish
