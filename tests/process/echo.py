#!/usr/bin/env python3
"""An echo node in Maelstrom's protocol. With MUMBLE set, it does not echo every request."""

import json
import os
import sys

name = ''
for line in sys.stdin:
    message = json.loads(line)
    body = message['body']
    answer = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    if body['type'] == 'init':
        name = body['node_id']
    else:
        is_clear = 'MUMBLE' not in os.environ or body['msg_id'] % 7 != 0
        answer['echo'] = body['echo'] if is_clear else 'Please'
    print(json.dumps({'src': name, 'dest': message['src'], 'body': answer}), flush=True)
