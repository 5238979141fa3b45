#!/bin/bash
# `protocol: maelstrom` follows Maelstrom's rules and defaults.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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
    expect 0 ' 100% ' -- log "$shape"
done
expect 0 -- node kafka log '{consistency: linearizable}' 'gap = 10; batch = 3'
polled()
{
    log "${2-pass}; $(changed poll "{**reply, 'msgs': {key: $1 for key, records in reply['msgs'].items()}}")"
}
bad_reply equal-offsets -- polled '[[7, m] for _, m in records]'
bad_reply two-offsets '[0-9]+ .* send_ok .* [0-9]+ .* poll_ok' -- \
    polled '[[o + 1, m] for o, m in records]' 'gap = 10'
bad_reply bad-record -- polled '[m for _, m in records]'
expect 1 '✗ always +log ' '!process.replies' -- polled '[r for r in records if r[0] != 30]' 'gap = 10'
snapshot unseen-record cause log
bad_reply constant-offset ' 0 .* send_ok' -- log "$(changed send "{**reply, 'offset': 0}")"
bad_reply no-offset -- log "$(changed send "{**reply, 'offset': 0.5}")"
bad_reply no-msgs -- log "$(changed poll "{'type': 'poll_ok'}")"

ids()
{
    node unique-ids unique-ids unique-ids "$(changed generate "{**reply, 'id': $1}")"
}
for id in '0.5 ** count' '2 ** 100 + count' '[name, count]'; do
    expect 0 ' 100% ' -- ids "$id"
done
expect 1 '✗ always +unique-ids ' '!process.replies' -- ids '2 ** 100 + count % 50'
expect 1 '✗ always +unique-ids ' '!process.replies' -- ids "{3: {'a': 1, 'b': 2}, 4: {'b': 2, 'a': 1}}.get(count, count)"

# A long reply is recorded to its end.
long="change = lambda body, reply: body['type'] == 'read' and {**reply, 'value': list(range(1000000, 1070000))}"
expect 0 -- node g-set set process.runs "$long" --set load.app.rate=2/s --out long
expect 0 '\b1069999\b' -- squall history long --allow-processes --seed 1

linearizable='{consistency: linearizable}'
empty=$(changed read "{'type': 'read_ok'}")
expect 0 ' 100% ' -- node lin-kv register "$linearizable" pass
expect 0 ' 100% ' -- node txn register "$linearizable" pass
bad_reply no-value '\{"type":"read"' -- node lin-kv register process.runs "$empty"
bad_reply no-messages -- node broadcast set process.runs "$empty"
bad_reply set-value -- node g-set set process.runs "$(changed read "{**reply, 'value': 1}")"
bad_reply counter-value -- node g-counter counter process.runs pass
bad_reply list-value -- node txn list-append process.runs \
    "$(changed txn "{**reply, 'txn': [[f, k, 1] for f, k, _ in body['txn']]}")" --set 'load.app.workload.updateProportion=0%'
bad_reply init init_ok -- node lin-kv register process.runs "$(changed init "{'type': 'ok'}")"

# Error 20 is a definite failure of a transaction. Codes that Maelstrom does not define are indefinite.
expect_outcome 0 '.cells[0] | .ok < .offered' -- node txn rw-register '{consistency: strict-serializable}' \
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
expect 1 '✗ always +set ' '!process.replies' -- broadcast pass --set system.nodes=2 --set "$cut"
expect 0 -- broadcast pass --set system.nodes=2 --set "$cut" --set network.default.transport=tcp
expect 0 -- broadcast pass --set system.nodes=5
expect 1 '✗ always +set ' '!process.replies' -- broadcast 'relays = False' --set system.nodes=5
expect 0 -- broadcast 'relays = False' --set system.nodes=5 --set system.options.topology=total
expect 1 'n1=n2,n4 n2=n1,n3,n5 n3=n2 n4=n1,n5 n5=n2,n4' -- broadcast \
    "$(changed topology "sys.exit(' '.join(n + '=' + ','.join(near) for n, near in topology.items()))")" --set system.nodes=5
expect 3 'refused-lookup: n0' -- broadcast "start = lambda: send('n0', {})"
snapshot message-to-n0 grep -m1 '^ *n1: .*n0'

finish
