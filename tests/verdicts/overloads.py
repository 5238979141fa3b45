# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws a system, a temporary trouble, a client and questions from a number, and writes them as scenarios."""
import dataclasses
import random

from documents import LASTING_DELAY

LONG_S = 400  # the length of the run that gives the truth
KEYS = 10  # few enough for the final reads of a slow server
QUEUES = ('server', 'plugin', 'program')  # these behave alike
STORES = ('sqlite-single', 'primary-backup', 'raft-sqlite')
SYSTEMS = QUEUES + STORES
SPIKES = ('spike', 'stages', 'trace')  # the first is a fault
TROUBLES = SPIKES + ('pause', 'delay', 'loss', 'kill')
QUESTIONS = ('none', 'safety', 'threshold', 'eventually', 'metastability', 'faultMix')
POLICIES = ('none', 'plain', 'backoff', 'preset', 'budget')
PRESETS = ('naive', 'naive', 'naive', 'grpc', 'aws-standard', 'envoy', 'finagle', 'dotnet')
TWISTS = ('relapse', 'lost-follower', 'slow-restart', 'busy')
PLAIN_NUMBER_MAX = 300  # half of the higher numbers have a twist
LOST_FOLLOWER = {'name': 'lost', 'kind': 'NodeChaos', 'action': 'kill', 'selector': {'role': 'follower'},
                 'duration': 'forever'}
EVENTUALLY_SHARE = 0.9
METASTABILITY_SHARE = 0.95  # the default of `metastability.recovered`


@dataclasses.dataclass(frozen=True)
class Draw:
    number: int
    system: str
    service_ms: int
    rate: int
    arrivals: str
    policy: str
    timeout_ms: int
    client: dict
    trouble: str
    strength: int  # a spike's factor, a delay in timeouts, or a loss in percent
    at_s: int
    end_s: int
    edge_s: int  # stages take this long to rise, and to fall
    steady_s: int  # the load is steady from `end_s` to this time
    limit_s: int
    ramps_down: bool  # to zero, from `steady_s` to `limit_s`
    lasting_delay_s: int  # the start of a harmless delay, or None
    questions: tuple
    invariant: str
    success_percent: int
    within_s: int  # the deadline of `eventually`, or None if the run leaves too little time
    has_within: bool  # `metastability` has that deadline too
    twin_system: str
    twist: str = None
    twist_s: int = 0  # the period of the relapses, the time of the loss, or the length of a restart

    def twins(self):
        """The draws that differ only in the implementation of the queue, or in how the same spike is written."""
        twins = [dataclasses.replace(self, system=self.twin_system)] if self.twin_system else []
        if self.trouble in ('spike', 'stages') and not self.edge_s:
            twins.append(dataclasses.replace(self, trouble='stages' if self.trouble == 'spike' else 'spike'))
        return twins

    def deadline_s(self, question):
        is_written = question == 'eventually' or (question == 'metastability' and self.has_within)
        return self.within_s if is_written else None

    def demanded_share(self, question):
        """The share of successes with which a question is explicitly content, or None."""
        return {'threshold': self.success_percent / 100, 'eventually': EVENTUALLY_SHARE,
                'metastability': METASTABILITY_SHARE}.get(question)


def draw_client(rng, policy, timeout_ms):
    client = {'timeout': f'{timeout_ms}ms'}
    if policy == 'preset':
        return {**client, 'retry': {'preset': rng.choice(PRESETS)}}
    retry = {'maxAttempts': 1 if policy == 'none' else rng.randint(3, 5), 'backoff': 'none'}
    if policy == 'backoff':
        retry = {'maxAttempts': rng.randint(3, 7), 'backoff': 'exponential', 'jitter': 'full',
                 'initialBackoff': f'{rng.choice((100, 500, 1000))}ms', 'maxBackoff': '4s'}
    if policy == 'budget':
        retry['budget'] = {'type': rng.choice(('token-bucket', 'grpc'))}
        client['callers'] = 1
    return {**client, 'deadline': 'none', 'retry': retry}


def draw_plain(number):
    rng = random.Random(f'overload {number}')
    system = rng.choice(QUEUES + ('plugin', 'program') + STORES)
    trouble = rng.choice(TROUBLES)
    # A kill empties the queue, so only the retries that wait out a long one can overload the server.
    is_kill = trouble == 'kill'
    policy = rng.choice(POLICIES + (('backoff',) * 5 if is_kill else POLICIES))
    service_ms = rng.choice((40, 50) if system in QUEUES else (20, 25))
    timeout_ms = rng.choice((1000, 1000, 1500, 2000))
    arrivals = rng.choice(('uniform', 'uniform', 'uniform', 'poisson'))
    # With 3 attempts, even the lowest utilization overloads the server, so no backlog drains for many minutes.
    utilization = rng.uniform(0.42, 0.8 if arrivals == 'uniform' else 0.65)
    strength = rng.choice({'delay': (1, 2), 'loss': (50, 90, 100)}.get(trouble, (2, 3, 4)))
    edge_s = rng.choice((0, 0, 1, 2)) if trouble == 'stages' else 0
    at_s = rng.randint(15, 45)
    end_s = at_s + 2 * edge_s + rng.choice((2, 5, 8, 10, 12, 15) if is_kill else (1, 2, 3, 5, 8, 10))
    ramps_down = trouble != 'trace' and rng.random() < (0.4 if trouble == 'stages' else 0.08)
    is_late = not ramps_down and rng.random() < 0.25
    left_s = rng.randint(5, 12) if is_late else rng.randint(20, 60)
    within_s = None if is_late else rng.randint(max(15, left_s // 2), left_s - 2)
    questions = rng.sample([question for question in QUESTIONS[1:] if within_s or question != 'eventually'], 2)
    return Draw(
        number=number, system=system, service_ms=service_ms, rate=round(utilization * 1000 / service_ms),
        arrivals=arrivals, policy=policy, timeout_ms=timeout_ms, client=draw_client(rng, policy, timeout_ms),
        trouble=trouble, strength=strength, at_s=at_s, end_s=end_s, edge_s=edge_s, steady_s=end_s + left_s,
        limit_s=end_s + left_s + (rng.randint(3, 15) if ramps_down else 0), ramps_down=ramps_down,
        lasting_delay_s=rng.choice((0, rng.randint(6, end_s + 3))) if rng.random() < 0.2 else None,
        questions=('none', *sorted(questions, key=QUESTIONS.index)),
        invariant=rng.choice(('no-lost-acked-write', 'linearizable')), success_percent=rng.choice((10, 10, 20, 50)),
        within_s=within_s, has_within=bool(within_s) and rng.random() < 0.5,
        twin_system=rng.choice([other for other in QUEUES if other != system]) if system in QUEUES else None)


def draw(number):
    drawn = draw_plain(number)
    rng = random.Random(f'twist {number}')
    if number <= PLAIN_NUMBER_MAX or rng.random() < 0.5:
        return drawn
    twist = rng.choice(TWISTS)
    no_retries = {'policy': 'none', 'client': draw_client(rng, 'none', drawn.timeout_ms)}
    restarted = {'system': 'program', 'twin_system': None, 'trouble': 'kill', 'edge_s': 0}
    queue, other = rng.sample(QUEUES, 2)
    changes = {
        'relapse': {**restarted, **no_retries, 'twist_s': rng.randint(8, 16)},
        'lost-follower': {'system': 'raft-sqlite', 'twin_system': None, 'twist_s': rng.randint(6, drawn.end_s + 3)},
        'slow-restart': {**restarted, 'twist_s': rng.choice((5, 10, 20, 40))},
        'busy': {**no_retries, 'system': queue, 'twin_system': other,
                 'rate': int(rng.uniform(0.72, 0.96) * 1000 / drawn.service_ms)},
    }[twist]
    return dataclasses.replace(drawn, twist=twist, **changes)


def system_of(drawn):
    restart = [str(drawn.twist_s if drawn.twist == twist else 0) for twist in ('slow-restart', 'relapse')]
    service = f'{drawn.service_ms}ms'
    unbounded = {'queue': {'limit': 1000000}}
    costly = {'cores': 1, 'cpu': {'perOperation': service}}
    return {
        'server': {'model': 'server', 'nodes': 1, 'host': unbounded,
                   'options': {'serviceTime': service, 'serviceLaw': 'deterministic'}},
        'plugin': {'model': '../../tools/queue.so', 'nodes': 1, 'host': {**costly, **unbounded}},
        'program': {'model': 'process', 'nodes': 1,
                    'options': {'command': ['../../tools/queue', str(drawn.service_ms), *restart], 'protocol': 'http',
                                'port': 80, 'ready': {'port': 80}, 'cpuPerRequest': '10us'}},
        'sqlite-single': {'model': 'sqlite-single', 'nodes': 1, 'host': costly},
        'primary-backup': {'model': 'primary-backup', 'nodes': 3, 'host': costly},
        'raft-sqlite': {'model': 'raft-sqlite', 'nodes': 3, 'host': {**costly, 'cores': 2},
                        'options': {'backlog': 500, 'snapshotThreshold': 100000}},
    }[drawn.system]


def access_log(drawn):
    """Returns the trace in the Common Log Format. The program gets only reads, as from its other loads."""
    lines = []
    for second in range(drawn.limit_s):
        for _ in range(drawn.rate * (drawn.strength if drawn.at_s <= second < drawn.end_s else 1)):
            method = 'PUT' if len(lines) % 3 == 0 and drawn.system != 'program' else 'GET'
            lines.append(f'192.0.2.1 - - [01/Jan/2024:00:{second // 60:02}:{second % 60:02} +0000] '
                         f'"{method} /items/{len(lines) % KEYS} HTTP/1.1" 200 2\n')
    return ''.join(lines)


def load_of(drawn, name):
    if drawn.trouble == 'trace':
        return {'replay': {'file': f'{name}.log'}}
    load = {'arrivals': drawn.arrivals}
    if drawn.system != 'program':
        load['workload'] = {'recordCount': KEYS}
    points = [(drawn.steady_s, drawn.rate)]
    if drawn.trouble == 'stages':
        peak = drawn.rate * drawn.strength
        points[:0] = [(drawn.at_s, drawn.rate), (drawn.at_s + drawn.edge_s, peak), (drawn.end_s - drawn.edge_s, peak),
                      (drawn.end_s, drawn.rate)]
    if drawn.limit_s > drawn.steady_s:
        points.append((drawn.limit_s, 0))
    # A constant rate has other arrival times than a stage, so the long run of a ramp keeps its stage.
    if drawn.trouble != 'stages' and not drawn.ramps_down:
        return {**load, 'rate': f'{drawn.rate}/s'}
    stages = [{'duration': f'{end_s - start_s}s', 'target': f'{rate}/s'}
              for (start_s, _), (end_s, rate) in zip([(0, 0), *points], points)]
    return {**load, 'startRate': f'{drawn.rate}/s', 'stages': stages}


def faults_of(drawn):
    network = {'kind': 'NetworkChaos', 'mode': 'all', 'clients': True}
    node = {'kind': 'NodeChaos', **({'selector': {'role': 'leader'}} if system_of(drawn)['nodes'] > 1 else {})}
    fault = {'spike': {'kind': 'LoadChaos', 'factor': f'{100 * drawn.strength}%'},
             'pause': {**node, 'action': 'pause'},
             'kill': {**node, 'action': 'kill'},
             'delay': {**network, 'action': 'delay', 'delay': f'{drawn.strength * drawn.timeout_ms}ms'},
             'loss': {**network, 'action': 'loss', 'loss': f'{drawn.strength}%'}}.get(drawn.trouble)
    faults = []
    if fault:
        faults.append({'name': 'trouble', **fault, 'at': f'{drawn.at_s}s', 'duration': f'{drawn.end_s - drawn.at_s}s'})
    if drawn.lasting_delay_s is not None:
        faults.append({**LASTING_DELAY, 'at': f'{drawn.lasting_delay_s}s'})
    if drawn.twist == 'lost-follower':
        faults.append({**LOST_FOLLOWER, 'at': f'{drawn.twist_s}s'})
    return faults


def question_keys(drawn, question):
    within = {'within': f'{drawn.within_s}s'} if drawn.deadline_s(question) else {}
    trigger = {} if drawn.trouble in ('stages', 'trace') else {'trigger': 'trouble'}
    # The mix's faults end at the same time in a run of any length, so the long run draws the same ones. Random options
    # could overload the system without any fault.
    mix = {'quiet': f'{drawn.limit_s - drawn.end_s}s', 'skip': ['options']}
    # One seed may draw no fault that applies to the system, or one that hides the trouble, as a kill hides a loss.
    idle = ('mix', *trigger.values())
    return {
        'none': {},
        'safety': {'checks': [{'always': 'process.runs' if drawn.system == 'program' else drawn.invariant}]},
        'threshold': {'thresholds': {'success': [f'rate > {drawn.success_percent}%']}},
        'eventually': {'checks': [{'eventually': {'predicate': f'goodput >= {EVENTUALLY_SHARE} * baseline',
                                                  **within}}]},
        'metastability': {'metastability': {**trigger, **within}},
        'faultMix': {'faultMix': mix, 'accept': [f'untested-fault: {name}' for name in idle]},
    }[question]


def scenario(drawn, question, name):
    faults = faults_of(drawn)
    return {'squall': 2, 'name': name.lower(), 'time': {'limit': f'{drawn.limit_s}s'}, 'system': system_of(drawn),
            'load': {'users': load_of(drawn, name)}, 'client': drawn.client, **({'faults': faults} if faults else {}),
            **question_keys(drawn, question), 'seeds': f'{drawn.number}..{drawn.number}'}


def changes_run(drawn, question):
    """The mix adds faults, and a check of the data adds reads after a kill."""
    return question == 'faultMix' or (question, drawn.trouble) == ('safety', 'kill')


def prolonged(drawn):
    """The same draw, with its last steady rate held for the long run."""
    return dataclasses.replace(drawn, steady_s=LONG_S, limit_s=LONG_S)


def lengthened(drawn, added_s):
    return dataclasses.replace(drawn, steady_s=drawn.steady_s + added_s, limit_s=drawn.limit_s + added_s)


def untroubled(drawn):
    """The same draw without its trouble."""
    if drawn.trouble in ('stages', 'trace'):
        return dataclasses.replace(drawn, strength=1)
    return dataclasses.replace(drawn, trouble=None)
