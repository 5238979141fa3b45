"""A client for `protocol: client` that is its own store: the workloads watch and lock, in memory.

With the argument `skip-deletes`, its watches omit deletes. With `bare-events`, its polls are malformed.
With `stall`, the watches of the first second deliver nothing. With `single-events`, a poll returns at most one event.
"""

import json
import sys
import time

STARTED = time.monotonic()
changes = []  # (revision, key, value or None)
watches = {}  # ID -> [key, next revision, waiting events, is stalled]
leases = {}  # ID -> [TTL, expiry], in ms
locks = {}  # key -> [lease, token, resource]
state = {'revision': 1, 'compacted': 0}


class Refused(Exception):
    pass


def require(condition):
    if not condition:
        raise Refused


def lookup(key, revision):
    found = next((change for change in reversed(changes) if change[1] == key and change[0] <= revision), None)
    return [found[2], found[0]] if found and found[2] else None


def transact(steps):
    before = state['revision']
    require(all(name != 'get' or (value or before) >= state['compacted'] for name, _, value in steps))
    results = []
    for name, key, value in steps:
        found = lookup(key, value if name == 'get' and value else before)
        results.append({'get': found, 'put': None, 'delete': found is not None}[name])
        if name == 'put' or (name == 'delete' and found):
            state['revision'] = before + 1
            changes.append((before + 1, key, value))
    return [state['revision'], *results]


def poll(watch, wants_progress):
    key, start, waiting, is_stalled = watch
    if is_stalled:
        return []
    if waiting:
        return [waiting.pop(0)]
    if start < state['compacted']:
        return [['compacted', state['compacted']]]
    events = [['put', *change] if change[2] else ['delete', *change[:2]] for change in changes
              if change[0] >= start and key in (None, change[1]) and (change[2] or 'skip-deletes' not in sys.argv)]
    watch[1] = max(start, state['revision'] + 1)
    if wants_progress and watch[1] == state['revision'] + 1:
        events.append(['progress', state['revision']])
    if 'single-events' in sys.argv:
        events, watch[2] = events[:1], events[1:]
    return [event[1:] for event in events] if 'bare-events' in sys.argv else events


def use_lease(name, lease, lock, value):
    now = time.monotonic() * 1000
    for expired in [other for other, (_, expiry) in leases.items() if expiry <= now]:
        del leases[expired]
    if name == 'grant':
        leases[lease] = [value, now + value]
        return value
    if name == 'revoke':
        return leases.pop(lease, None)
    if name == 'swap':
        require(value in (None, lock[1]))
        old, lock[2] = lock[2], lease
        return old
    require(lease in leases)
    if name == 'renew':
        leases[lease][1] = now + leases[lease][0]
        return None
    require(lock[0] not in leases or lock[0] == lease)
    lock[:2] = lease, lock[1] + (lock[0] != lease)
    return lock[1]


def run(request):
    name, value = request['f'], request['value']
    if name == 'mvcc':
        return transact(value)
    if name == 'compact':
        require(value > state['compacted'])
        state['compacted'] = value
        return None
    if name == 'watch':
        is_stalled = 'stall' in sys.argv and time.monotonic() < STARTED + 1
        watches[request['watch']] = [request['key'], value or state['revision'] + 1, [], is_stalled]
        return state['revision']
    if name == 'poll':
        return poll(watches[request['watch']], request['progress'])
    if name == 'cancel':
        return watches.pop(request['watch'], None)
    return use_lease(name, request['lease'], locks.setdefault(request['key'], [None, 0, None]), value)


for line in sys.stdin:
    request = json.loads(line)
    try:
        response = {'type': 'ok', 'value': run(request)}
    except Refused:
        response = {'type': 'fail', 'error': 'precondition-failed'}
    print(json.dumps({'id': request['id'], **response}), flush=True)
