#!/usr/bin/env python3
"""A proxy for Maelstrom's register service (lin-kv): it forwards each request and its response.
Values are wrapped, so the service has to store more than numbers."""

import json
import sys
from typing import Any

name = ''
waiting: dict[int, tuple[str, int]] = {}


def send(dest: str, body: dict[str, Any]) -> None:
    sys.stdout.write(json.dumps({'src': name, 'dest': dest, 'body': body}) + '\n')
    sys.stdout.flush()


for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    if body['type'] == 'init':
        name = body['node_id']
        send(message['src'], {'type': 'init_ok', 'in_reply_to': body['msg_id']})
    elif 'in_reply_to' in body:
        source, number = waiting.pop(body['in_reply_to'])
        if 'value' in body:
            body['value'] = body['value']['is']
        send(source, body | {'in_reply_to': number})
    else:
        waiting[len(waiting) + 1000 * body['msg_id']] = (message['src'], body['msg_id'])
        wrapped = {key: {'is': body[key]} for key in ('value', 'from', 'to') if key in body}
        send('lin-kv', body | wrapped | {'msg_id': len(waiting) - 1 + 1000 * body['msg_id']})
