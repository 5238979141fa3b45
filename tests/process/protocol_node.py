"""A Maelstrom node for tests/cli/engine/protocols_maelstrom.sh.

The argument is Python code that changes its variables."""
import json
import sys
from typing import Any

first, gap, batch = 0, 1, 1000  # of a log: the first offset, the distance of offsets, and the records per poll
relays = True  # a broadcast node forwards the values that it hears from other nodes
topology: dict[str, list[str]] = {}
data: dict[Any, Any] = {}
name = ''
count = 0


def change(body: dict[str, Any], reply: dict[str, Any]) -> Any:
    """Returns the reply to send instead of the correct one, or None."""
    return None


def refuse(body: dict[str, Any]) -> Any:
    """Returns an error code with which to reject the request, or None."""
    return None


def start() -> None:
    """Runs on `init`."""


def send(to: str, body: dict[str, Any]) -> None:
    print(json.dumps({'src': name, 'dest': to, 'body': body}), flush=True)


def service(members: str) -> Any:
    """Calls lin-kv. The members are JSON text, which keeps their spelling."""
    print(f'{{"src": "{name}", "dest": "lin-kv", "body": {{"msg_id": 1, {members}}}}}', flush=True)
    return json.loads(sys.stdin.readline())['body']


def check_values() -> None:
    for text in ['2.5', '2.0', '-1', '-2', '0', 'null', 'false', str(2**100), '1e-7', '"a\\nb"', '[{}, [], "]"]']:
        service(f'"type": "write", "key": "k", "value": {text}')
        value = service('"type": "read", "key": "k"')['value']
        assert repr(value) == repr(json.loads(text)), f'{text} was read as {value}'
    for stored, expected, is_equal in [
            ('{"a": 1, "b": {"c": [], "d": 2}}', '{"b":{"d":2,"c":[ ]},"a":1}', True), ('2.50', '2.5', True),
            ('"\\u00e9\\ud83d\\ude00\\/\\u000a"', '"\u00e9\U0001f600/\\n"', True), ('[1, 2]', '[2, 1]', False),
            ('2.5', '2.25', False), ('-1', '-2', False), ('1', '"1"', False), ('{"a": 1}', '{"a": 2}', False)]:
        service(f'"type": "write", "key": [1, 2], "value": {stored}')
        reply = service(f'"type": "cas", "key": [1,2], "from": {expected}, "to": 0')
        assert reply.get('code') == (None if is_equal else 22), f'cas of {stored} from {expected}: {reply}'
    sys.exit('all values are kept')


def handle(body: dict[str, Any]) -> dict[str, Any]:
    kind = body['type']
    if kind == 'topology':
        topology.update(body['topology'])
    elif kind in ('broadcast', 'gossip', 'add'):
        value = body.get('message', body.get('element'))
        for neighbor in topology.get(name, []) if value not in data and (relays or kind == 'broadcast') else []:
            send(neighbor, {'type': 'gossip', 'message': value})
        data[value] = True
    elif kind == 'write':
        data[body['key']] = body['value']
    elif kind == 'read':
        return {'value': data.get(body['key'])} if 'key' in body else {'messages': list(data), 'value': list(data)}
    elif kind == 'generate':
        return {'id': count}
    elif kind == 'send':
        log = data.setdefault(body['key'], [])
        log.append([first + gap * len(log), body['msg']])
        return {'offset': log[-1][0]}
    elif kind == 'poll':
        return {'msgs': {key: [record for record in data.get(key, []) if record[0] >= offset][:batch]
                         for key, offset in body['offsets'].items()}}
    elif kind == 'txn':
        for step in body['txn']:
            if step[0] == 'w':
                data[step[1]] = step[2]
            step[2] = data.get(step[1])
        return {'txn': body['txn']}
    return {}


exec(sys.argv[1])
while line := sys.stdin.readline():
    message = json.loads(line)
    request = message['body']
    count += 1
    if request['type'] == 'init':
        name = request['node_id']
        start()
    code = refuse(request) if count > 1 else None
    result = {'type': 'error', 'code': code} if code else {'type': request['type'] + '_ok', **handle(request)}
    if 'msg_id' in request:
        send(message['src'], {**(change(request, result) or result), 'in_reply_to': request['msg_id']})
