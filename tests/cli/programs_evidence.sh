#!/bin/sh
# A PASS of `model: process` rests on evidence: replies, refused calls, reuse of stored runs, and host errors.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- Maelstrom replies
cat >store.py <<'END'
import json, sys
bug, data = sys.argv[1], {}
def transact(steps):
    done = []
    for function, key, value in steps:
        if function == 'append':
            data.setdefault(key, []).append(value)
        done.append([function, key, list(data.get(key, [])) if function == 'r' else value])
    last = done[-1]
    wrong = {'key': [last[0], last[1] + 1, last[2]], 'function': ['w', *last[1:]], 'value': [*last[:2], 0]}
    return {'short': done[:-1], 'long': done + [last]}.get(bug, done[:-1] + [wrong.get(bug, last)])
def handle(body):
    kind, key = body['type'], body.get('key')
    if kind == 'txn':
        return {'txn': transact(body['txn'])}
    if kind == 'write' and bug.startswith('write'):
        return {'type': 'error', 'code': int(bug[5:])}
    if kind == 'read':
        return {'value': data[key]} if key in data else {'type': 'error', 'code': 20}
    if kind == 'cas' and (bug == 'cas' or data.get(key) != body['from']):
        return {'type': 'error', 'code': 22}
    if kind in ('write', 'cas'):
        data[key] = body.get('to', body.get('value'))
    return {'type': 'read_ok'} if bug == 'type' and kind == 'write' else {}
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id'], **handle(body)}
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
END
cat >store.yaml <<'END'
squall: 2
name: store
time: {warmup: 200ms, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: maelstrom, command: [python3, -S, ./store.py, none]}}
load: {app: {rate: 50/s, workload: {type: compare-and-set, recordCount: 2}}}
checks: [{always: {consistency: linearizable}}]
seeds: 1
END

# store BUG [OPTION...]
store()
{
    bug=$1
    shift
    squall run store.yaml --allow-processes --restart -j1 \
        --set "system.options.command=[python3, -S, ./store.py, $bug]" "$@"
}

transactions()
{
    store "$1" --set system.options.workload=txn --set 'load.app.workload={type: list-append}'
}

expect 0 '100\.0000%' -- store none
expect 1 'linearizable: .*change key . from [0-9]+ to [0-9]+ \(rejected: value differs\)' -- store cas
expect 1 'process.replies: .*its type is not write_ok. Request: \{"type":"write".* Reply: \{"type": "read_ok"' -- \
    store type
for code in 20 22 -1; do
    store "write$code" >refused.txt 2>&1
    holds "a write that gets error $code is not ok" grep -Eq 'not answered: [0-9]+ of' refused.txt
done
expect 0 '100\.0000%' -- transactions none
for part in key function value; do
    expect 1 "process.replies: .*step [0-9] has another $part. Request: .*\"txn\":.* Reply: .*txn_ok" -- \
        transactions $part
done
expect 1 'process.replies: .*too few steps' -- transactions short
expect 1 'process.replies: .*too many steps' -- transactions long
expect 1 'process.replies: .*it has no id' -- \
    store none --set system.options.workload=unique-ids --set 'load.app.workload={type: unique-ids}' \
    --set 'checks=[{always: unique-ids}]'

finish
