#!/usr/bin/env python3
"""A grow-only set in Maelstrom's protocol (broadcast). Each node forwards every value to all others
until they acknowledge it. A thread of asyncio's pool reads the lines. With FORGET set, a value is
sent only once."""

import asyncio
import json
import os
import sys
from typing import Any


class Node:
    def __init__(self) -> None:
        self.name = ''
        self.others: list[str] = []
        self.seen: set[int] = set()
        self.missing: dict[str, set[int]] = {}

    def send(self, dest: str, body: dict[str, Any]) -> None:
        sys.stdout.write(json.dumps({'src': self.name, 'dest': dest, 'body': body}) + '\n')
        sys.stdout.flush()

    def learn(self, values: list[int], source: str) -> None:
        for other in self.others:
            if other != source:
                self.missing[other] |= {value for value in values if value not in self.seen}
        self.seen |= set(values)

    def handle(self, source: str, body: dict[str, Any]) -> None:
        kind = body['type']
        answer: dict[str, Any] = {'type': kind + '_ok', 'in_reply_to': body.get('msg_id')}
        if kind == 'init':
            self.name = body['node_id']
            self.others = [name for name in body['node_ids'] if name != self.name]
            self.missing = {name: set() for name in self.others}
        elif kind == 'broadcast':
            self.learn([body['message']], source)
        elif kind == 'read':
            answer['messages'] = sorted(self.seen)
        elif kind == 'gossip':
            self.learn(body['values'], source)
            answer = {'type': 'has', 'values': body['values']}
        elif kind == 'has':
            self.missing[source] -= set(body['values'])
            return
        self.send(source, answer)

    async def gossip(self) -> None:
        while True:
            await asyncio.sleep(0.1)
            for other, values in self.missing.items():
                if values:
                    self.send(other, {'type': 'gossip', 'values': sorted(values)})
                    if 'FORGET' in os.environ:
                        values.clear()

    async def run(self) -> None:
        asyncio.create_task(self.gossip())
        loop = asyncio.get_running_loop()
        while line := await loop.run_in_executor(None, sys.stdin.readline):
            message = json.loads(line)
            self.handle(message['src'], message['body'])


asyncio.run(Node().run())
