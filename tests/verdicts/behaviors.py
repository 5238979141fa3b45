# SPDX-License-Identifier: GPL-3.0-or-later
"""The defects and harmless quirks of the verdict matrix. Each is a function that changes a healthy system.

Whether a system is correct follows from its construction. Never adapt one to a verdict."""
import dataclasses
import random

WRITTEN = ('plain', 'eventually', 'recovery')  # the user writes the scenario
IMPORTED = ('compose', 'kubernetes')  # `squall import` writes an outage test
RUNS = WRITTEN + IMPORTED
ESTIMATE = 'availability'  # the machines of the fault's victim fail
MODES = (*RUNS, ESTIMATE)
TIMED = MODES[1:]  # these check the recovery, and have a limit for it
REPLACEMENTS = ('delete', 'rollout', 'drain', 'node-loss')  # only Kubernetes has these faults
GLOBAL_CASES = ('random', 'fresh-power-loss')  # only outage tests have these
RETRIES = {'route': 'round-robin', 'retry': {'maxAttempts': 3, 'elsewhere': True,
                                             'retryOn': ['overloaded', 'connection-refused', 'timeout']}}
DATA_MODES = ('plain', 'compose')
DATA_FIRST = 100001  # the number of the first application whose data is checked
DEFECTS, QUIRKS, LOSSES, KEEPERS = [], [], [], []


@dataclasses.dataclass
class Behavior:
    name: str
    build: object
    modes: tuple
    event: str  # service.c logs it when the behavior shows
    is_defect: bool
    is_limit: bool  # an exceeded limit or a hidden loss, for which UNKNOWN is as good as FAIL


@dataclasses.dataclass
class Service:
    role: str
    settings: dict = dataclasses.field(default_factory=dict)  # of service.c
    replicas: int = 1
    has_health_check: bool = False  # in Compose; every pod with a port has a readiness probe
    has_liveness_probe: bool = False
    memory_mib: int = 0
    millicores: int = 0

    def set(self, **settings):
        self.settings.update(settings)


class System:
    """By default, clients call `web`, which calls `store`, and one fault takes `store` away."""

    def __init__(self, number):
        """Odd numbers have a defect. The behaviors take turns, and each goes through its modes."""
        self.has_data = number >= DATA_FIRST
        self.program = 'notes' if self.has_data else 'service'
        behaviors = ((KEEPERS, LOSSES) if self.has_data else (QUIRKS, DEFECTS))[number % 2]
        lap, place = divmod((number - (DATA_FIRST if self.has_data else 1)) // 2, len(behaviors))
        self.number, self.behavior = number, behaviors[place]
        self.mode = self.behavior.modes[(lap + place) % len(self.behavior.modes)]
        self.random = random.Random(number)
        self.web, self.store = Service('web', {'upstream': 'store'}), Service('store')
        self.services = {'web': self.web, 'store': self.store}
        self.front = 'web'  # the target of the load
        self.model = None  # the key `system`, for a built-in model or a plugin
        self.load = {}  # the user's changes to the load
        self.required_s = None  # the user's limit for the recovery, also in an outage test
        self.hit('store', 'kill', 'partition', *REPLACEMENTS)
        # Only written scenarios use the rest.
        self.rate = self.between(5, 15)
        self.at_s, self.away_s, self.after_s = self.between(10, 30), self.between(3, 12), self.between(45, 70)
        self.within_s = self.between(10, 30)
        self.goodput = self.pick(0.9, 0.95)
        self.client = {'timeout': self.pick('500ms', '1s', '2s'), 'retry': {'maxAttempts': 1}}
        self.thresholds = {}
        self.up = 'success_rate >= 99%'
        self.removed = None  # the group that loses a node permanently, after the fault
        self.behavior.build(self)

    def between(self, low, high):
        """Python keeps only the sequence of `random()` the same in all versions."""
        return low + int(self.random.random() * (high - low + 1))

    def pick(self, *choices):
        return choices[self.between(0, len(choices) - 1)]

    def hit(self, victim, *faults):
        """Draws one of those faults that the mode has."""
        absent = {'kubernetes': (), 'compose': REPLACEMENTS}.get(self.mode, REPLACEMENTS + GLOBAL_CASES)
        faults = ('kill',) if self.mode == ESTIMATE else faults
        self.fault = self.pick(*(fault for fault in faults if fault not in absent))
        self.victim = None if self.fault in GLOBAL_CASES else victim

    def allow(self, within_s):
        """The user of a system that is slow by design allows for that in a written scenario."""
        self.within_s, self.after_s = within_s, within_s + self.between(20, 40)


def register(behaviors, event, modes, is_limit):
    def add(build):
        name = build.__name__.replace('_', '-')
        behaviors.append(Behavior(name, build, modes, event, behaviors is DEFECTS or behaviors is LOSSES, is_limit))
        return build
    return add


def defect(event='', modes=MODES, is_limit=False):
    return register(DEFECTS, event, modes, is_limit)


def quirk(event='', modes=MODES):
    return register(QUIRKS, event, modes, False)


def add_proxy(system, route):
    system.services = {'proxy': Service('proxy', {'upstream': 'store', 'members': 2, 'route': route}),
                       'store': system.store}
    system.front, system.store.replicas = 'proxy', 2
    system.hit('store', 'kill')


def add_worker(system, **settings):
    system.services['worker'] = Service('worker', {'upstream': 'store', **settings})


def use_server(system, load_percent, law):
    system.rate = system.between(50, 100)
    system.model = {'model': 'server', 'nodes': 1,
                    'options': {'serviceTime': f'{10000 * load_percent // system.rate}us', 'serviceLaw': law}}
    system.client.update(timeout='1s', deadline='none')
    system.hit(None, 'pause')


def use_plugin(system, nodes, **options):
    system.rate = system.between(10, 100)
    system.model = {'model': '../plugin.so', 'nodes': nodes, 'options': options}
    system.hit(None, 'kill')


# Harmless quirks. Some are the correct form of a defect below.

@quirk()
def healthy(system):
    system.web.set(pool=system.between(1, 10))
    system.hit(system.pick('web', 'store'), 'kill', 'partition', *REPLACEMENTS, *GLOBAL_CASES)


@quirk('error')
def steady_errors(system):
    system.web.set(trigger='start', symptom='error', permille=system.between(10, 30))
    system.up = 'success_rate >= 90%'
    system.goodput = 0.9


@quirk('hang')
def steady_timeouts(system):
    steady_errors(system)
    system.web.set(symptom='hang')


@quirk('slow')
def slow_pages(system):
    system.web.set(trigger='start', symptom='slow', slow_ms=system.between(600, 2000),
                   permille=system.pick(100, 500, 1000))
    system.client['timeout'] = '3s'


@quirk('start')
def slow_start(system):
    system.web.set(start_ms=system.between(55000, 65000))
    system.web.has_health_check = system.pick(False, True)
    system.hit('web', 'kill', 'rollout', *GLOBAL_CASES)
    system.allow(90)


@quirk('backlog')
def draining_backlog(system):
    """At a utilization of at most 60%, the backlog drains in 1.5 times the length of the outage."""
    system.load['rate'] = f'{system.rate}/s'
    system.web.set(work_ms=system.between(400, 600) // system.rate)
    system.hit('store', 'kill', 'partition')
    system.allow(2 * system.away_s + 10)


@quirk('closed')
def periodic_job(system):
    add_worker(system, period_ms=system.between(10000, 90000))


@quirk('closed', RUNS)
def connection_used_once(system):
    """With a cache of one key, only the first request needs the store."""
    system.web.set(cache_keys=1)
    system.hit('store', 'kill', *REPLACEMENTS)


@quirk('drained', (*WRITTEN, 'kubernetes'))
def slow_drain(system):
    system.web.set(drain_ms=system.between(15000, 50000))
    if system.mode == 'kubernetes':
        system.web.replicas = system.between(2, 3)
        system.hit('web', 'rollout', 'drain')
    else:
        system.hit('web', 'restart')
        system.allow(70)


@quirk('gave-up')
def restart_back_off(system):
    """`web` exits while the store is away. Its last delay is at most about as long as the outage."""
    system.web.set(fail_fast=1)
    system.away_s = system.between(10, 30)
    system.hit('store', 'kill', 'partition', 'node-loss')
    system.allow(60)


@quirk('reconnect')
def one_request_per_second(system):
    system.load['rate'] = '1/s'


@quirk('evicted')
def lasting_failover(system):
    add_proxy(system, 'evict')


@quirk('restart')
def idle_standby(system):
    add_proxy(system, 'first')
    system.store.has_health_check = True


@quirk('warm', RUNS)
def warming_cache(system):
    """The last miss can come before or after the fault."""
    system.load['rate'] = f'{system.rate}/s'
    system.web.set(cache_keys=system.rate * system.between(2, 6))
    system.hit('store', 'kill')


@quirk('restart', (*WRITTEN, ESTIMATE))
def retried_replicas(system):
    system.web.replicas = system.between(2, 4)
    system.client.update(RETRIES)
    system.hit('web', 'kill')


@quirk('reconnect')
def proxied_replicas(system):
    """The replicas are one service, or two numbered ones."""
    add_proxy(system, 'round-robin')
    if system.pick(False, True) and system.mode != ESTIMATE:
        system.store.replicas = 1
        system.services.update(store1=system.services.pop('store'), store2=system.store)
        system.services['proxy'].set(upstream='store1 store2')
        system.hit(system.pick('store1', 'store2'), 'kill')


@quirk('reconnect')
def polling_worker(system):
    add_worker(system, period_ms=system.between(200, 1500))


@quirk('reconnect')
def rare_request(system):
    page = {'headers': {'Connection': 'close'}, 'success': ['2xx']} if system.mode in IMPORTED else {}
    system.load = {'rate': f'{system.between(12, 20)}/s',
                   'requests': [{'path': '/', 'weight': system.between(24, 40), **page}, {'path': '/order', **page}]}


@quirk('error')
def timely_recovery(system):
    system.web.set(trigger='reconnect', symptom='error', lasts_ms=system.within_s * system.between(200, 400))


@quirk('restart')
def within_limits(system):
    system.web.memory_mib, system.web.millicores = system.between(16, 32), system.between(100, 500)
    system.web.set(memory_kib=system.web.memory_mib * system.between(500, 800))
    system.hit('web', 'kill')


@quirk(modes=WRITTEN)
def model_backlog(system):
    use_server(system, system.between(30, 55), 'exponential')
    system.allow(2 * system.away_s + 10)


@quirk(modes=(*WRITTEN, ESTIMATE))
def plugin_steady_errors(system):
    permille = system.between(5, 30)
    use_plugin(system, 1, first=permille, later=permille)
    system.up = 'success_rate >= 90%'
    system.goodput = 0.9


@quirk('reconnect', RUNS)
def replicated_worker(system):
    polling_worker(system)
    system.services['worker'].replicas = system.between(2, 3)
    system.hit('worker', 'partition')


@quirk('reconnect')
def pinging_worker(system):
    add_worker(system, period_ms=system.between(200, 1500), pool=system.between(2, 3), pings=1)


@quirk('stuck')
def worker_back_off(system):
    """A written scenario ends before the worker's next attempt."""
    add_worker(system, period_ms=1000, stuck=1, back_off_ms=system.between(45000, 60000))
    system.within_s, system.after_s = 10, system.between(15, 30)


@quirk('slow')
def cold_restart(system):
    """A written scenario ends before the responses are fast again."""
    system.web.set(trigger='restart', symptom='slow', slow_ms=400, lasts_ms=system.between(35000, 60000))
    system.hit('web', 'kill')
    system.within_s, system.after_s = 10, system.between(15, 30)


# Defects. Each affects at least 10% of the requests of one kind, node or hop.

@defect('stuck')
def dead_pool(system):
    size = system.between(1, 10)
    system.web.set(pool=size, stuck=size)


@defect('stuck')
def half_dead_pool(system):
    stuck = system.between(1, 5)
    system.web.set(pool=2 * stuck, stuck=stuck)


@defect('stuck')
def tenth_dead_pool(system):
    stuck = system.between(1, 2)
    system.web.set(pool=10 * stuck, stuck=stuck)
    system.goodput = 0.95  # 0.9 would accept this defect


@defect('error', (*WRITTEN, ESTIMATE))
def retries_hide_replica(system):
    retried_replicas(system)
    system.web.set(trigger='restart', symptom='error')


@defect('error')
def proxy_hides_replica(system):
    proxied_replicas(system)
    system.store.set(trigger='restart', symptom='error')


@defect('stuck')
def stuck_worker(system):
    polling_worker(system)
    system.services['worker'].set(stuck=1)


@defect('error')
def rare_request_fails(system):
    rare_request(system)
    system.web.set(trigger='reconnect', symptom='error', prefix='/order')


@defect('slow')
def stays_slow(system):
    """Responses take about 1,000 times as long as before, but none times out."""
    system.web.set(trigger='reconnect', symptom='slow', slow_ms=system.between(1200, 2500))
    system.client['timeout'] = '3s'


@defect('hang')
def stays_hanging(system):
    system.web.set(trigger='reconnect', symptom='hang', permille=system.between(200, 700))


@defect('redirect')
def stays_redirecting(system):
    system.web.set(trigger='reconnect', symptom='redirect', permille=system.pick(300, 600, 1000))


@defect('error', TIMED)
def late_recovery(system):
    lasts_ms = system.within_s * system.between(1500, 3500)
    system.web.set(trigger='reconnect', symptom='error', lasts_ms=lasts_ms)
    system.hit('store', 'kill', 'partition')
    system.required_s, system.after_s = system.within_s, lasts_ms // 1000 + system.between(20, 40)


@defect('error')
def relapse(system):
    system.web.set(trigger='reconnect', symptom='error', onset_ms=system.between(50000, 65000),
                   permille=system.pick(500, 1000))
    system.after_s = system.between(90, 120)


@defect('crash')
def late_crash(system):
    relapse(system)
    system.web.set(symptom='crash')


@defect('unhealthy')
def stays_unhealthy(system):
    """The other replica can serve all requests."""
    idle_standby(system)
    system.store.set(trigger='restart', symptom='unhealthy')


@defect('touched', is_limit=True)
def exceeded_memory(system):
    within_limits(system)
    system.web.set(memory_kib=system.web.memory_mib * system.between(1130, 1600))


@defect('computed', ('plain', 'eventually'), is_limit=True)
def exceeded_cpu(system):
    """The limit allows 10 ms per second. The requests need at least 15 ms at 5 GHz, and 37 ms at 2 GHz."""
    system.web.millicores = 10
    system.web.set(request_rounds=system.between(15, 18) * 10**6 // system.rate)
    system.at_s, system.away_s, system.within_s, system.after_s = 10, 1, 5, 10
    if system.mode == 'plain':
        system.thresholds = {'success': ['rate > 80%']}


@defect('computed', ('eventually', 'recovery', 'kubernetes'), is_limit=True)
def throttled_restart(system):
    """Under its limit, a restart takes at least 15 s at 5 GHz. The scenario or a liveness probe allows about 6 s."""
    system.web.millicores, system.web.has_liveness_probe = 10, True
    system.web.set(restart_rounds=system.between(150, 180) * 10**6)
    system.within_s = system.between(6, 8)
    system.hit('web', 'kill')


@defect('hang', ('plain',))
def hanging_tail(system):
    system.web.set(trigger='start', symptom='hang', permille=system.between(100, 300))
    system.thresholds, system.fault = {'latency': ['p(99) < 1s']}, None


@defect(modes=WRITTEN)
def model_retry_storm(system):
    use_server(system, system.between(70, 85), 'exponential')
    system.client['retry'] = {'maxAttempts': system.between(3, 5)}
    system.thresholds = {'latency': ['p(50) < 1s']}


@defect(modes=('eventually', 'recovery'))
def model_late_backlog(system):
    """The backlog needs 45 to 108 s to drain."""
    use_server(system, system.between(85, 90), 'deterministic')
    system.away_s, system.after_s = system.between(9, 12), system.between(140, 160)


@defect(modes=(*WRITTEN, ESTIMATE))
def plugin_partly_dead(system):
    use_plugin(system, 1, later=system.between(200, 600))


@defect(modes=(*WRITTEN, ESTIMATE))
def plugin_hidden_replica(system):
    use_plugin(system, system.between(2, 4), later=1000)
    system.client.update(RETRIES)


@defect('stuck', RUNS)
def one_stuck_worker(system):
    replicated_worker(system)
    system.services['worker'].set(stuck=1)


@defect('stuck')
def stuck_but_pinging(system):
    pinging_worker(system)
    system.services['worker'].set(stuck=1)


@defect('stuck')
def stuck_periodic_job(system):
    """It keeps its connection, so its next turn meets the failure."""
    add_worker(system, period_ms=system.between(20000, 40000), stuck=1)
    system.hit('store', 'kill')


@defect('stuck', ('plain',))
def unsuited_threshold(system):
    """Each holds only because of its statistic, or because of the time before the fault."""
    half_dead_pool(system)
    system.at_s, system.away_s, system.after_s = system.between(60, 80), 3, system.between(10, 20)
    system.thresholds = system.pick({'outage': ['max < 10s']}, {'success': ['rate > 80%']},
                                    {'goodput': [f'rate > {0.7 * system.rate:.1f}/s']})


@defect('stuck')
def one_stuck_thread(system):
    """The other thread of the worker keeps the hop busy with equal messages."""
    add_worker(system, period_ms=system.between(100, 400), pool=2, stuck=1)


@defect('error')
def recurring_outages(system):
    system.web.set(trigger='reconnect', symptom='error', lasts_ms=2500, recurs_ms=system.between(12000, 16000))


@defect('error', ('plain', 'eventually'))
def failing_survivor(system):
    """One replica never returns, and the other has a defect since an earlier fault."""
    retried_replicas(system)
    system.web.replicas, system.client['retry'] = 2, {**RETRIES['retry'], 'maxAttempts': 2}
    system.web.set(trigger='reconnect', symptom='error', permille=system.between(300, 600))
    system.hit('store', 'kill')
    system.removed = 'web'


# Applications that keep or lose their data (notes.c).

BY_ID = {'path': '/notes/{id}'}
LISTS = ({'path': '/notes?page={page}'}, {'path': '/notes', 'pages': {'next': 'link:next'}})
keeper, loss = register(KEEPERS, '', DATA_MODES, False), register(LOSSES, '', DATA_MODES, False)


def write_notes(system, *finds):
    insert = {'operation': 'insert', 'method': 'POST', 'path': '/notes', 'body': '{"text": "{value}"}',
              'capture': {'id': 'json:created.0.id'}}
    find = {'operation': 'find', 'weight': system.between(0, 1), **system.pick(*finds)}
    system.load = {'rate': f'{system.between(3, 6)}/s', 'requests': [insert, find], 'reaches': ['store']}


@keeper
def durable_notes(system):
    write_notes(system, BY_ID, *LISTS)
    system.hit(system.pick('web', 'store'), 'kill', 'partition', 'power-loss')


@keeper
def queued_notes(system):
    durable_notes(system)
    system.store.set(visible_ms=system.between(2000, 40000))


@keeper
def write_behind(system):
    """The application keeps running, and repeats each write until the store has it."""
    write_notes(system, *LISTS)
    system.web.set(flush_ms=system.between(3000, 8000))
    system.hit('store', 'kill', 'power-loss')


@keeper
def small_cache(system):
    write_notes(system, BY_ID)
    system.web.set(caches=system.between(5, 20))
    system.hit('store', 'power-loss')


@keeper
def restarted_cache(system):
    small_cache(system)
    system.web.set(caches=60000)
    system.hit('web', 'kill')


@keeper
def errors_in_pages(system):
    """A failed form gets the status of a successful one."""
    write_notes(system, *LISTS)
    insert, find = system.load['requests']
    del insert['capture']
    insert.update(body='text={value}', success=[200, 302])
    find['weight'] = 0  # it could take the message that is meant for a form
    system.web.set(hides=system.pick(200, 302))
    system.hit('store', 'kill', 'partition')


@loss
def swallows_errors(system):
    errors_in_pages(system)
    system.web.set(hides=200, swallows=1)


@loss
def wipes_at_start(system):
    durable_notes(system)
    system.web.set(wipes=1)
    system.hit('web', 'kill')


@loss
def acknowledges_early(system):
    write_behind(system)
    system.hit('web', 'kill')


@loss
def unsynced_queue(system):
    queued_notes(system)
    system.store.set(unsynced=1)
    system.hit('store', 'power-loss')


@loss
def loss_behind_small_cache(system):
    small_cache(system)
    system.store.set(unsynced=1)


@register(LOSSES, '', DATA_MODES, True)
def cache_hides_loss(system):
    """The client chooses the ids, so the store cannot reveal the loss by using one again."""
    loss_behind_small_cache(system)
    system.web.set(caches=60000)
    insert, find = system.load['requests']
    insert['path'], find['path'] = '/notes?id={key}', '/notes/{key}'
