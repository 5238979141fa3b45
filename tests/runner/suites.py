# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists every item of the test suite. A new topic, scenario, page, unit test or planted bug joins by itself.

extra.txt moves items from the tier `check` to `extra`, and sample.txt from either to `sample`. times.txt has the CPU
seconds of the longer items, and long.txt says how much of the longest ones a release runs."""
import dataclasses
import re
import statistics
from collections.abc import Iterator
from pathlib import Path

from runner import areas, releases, selection, turns, units
from runner.covered import RUNS
from runner.inputs import source_files
from runner.item import ROOT, Item
from runner.records import Records

TIMES = ROOT / 'tests/runner/times.txt'
RATIOS_MIN = 20  # items from which the speed of this host is taken
# Percentiles of long tails need a million trials, and shares of split votes a thousand seeds.
SOAK_ONLY = {'downtime-by-replica-count', 'pbs-disk', 'pbs-ymmr', 'pbs-wan', 'election-timeouts'}
# Only `make servers-all` provides these. The names of their scenarios begin with theirs.
HEAVY_SERVERS = ('beanstalkd', 'chroma', 'duckdb', 'galera', 'garage', 'kvrocks', 'litestream', 'mongodb', 'mysql',
                 'openldap', 'rabbitmq', 'seaweedfs', 'valkey')
# Heavy servers, and long scenarios whose features shorter ones have too. `make release-check` runs them.
TOO_LONG = {
    *(f'servers/{path.stem}' for name in HEAVY_SERVERS for path in ROOT.glob(f'scenarios/servers/{name}*.yaml')),
    'servers/consul-find-bugs', 'servers/consul-corrupt-raft-log',
    'servers/alertmanager-silences', 'servers/corosync-quorum', 'servers/aspnet-power-loss',
    'servers/cold-cache', 'servers/jvm-gc-spiral', 'servers/liveness-restart-loop',
    'servers/redis-cluster-torn-config', 'servers/redis-cluster-interrupted-migration',
    'servers/patroni-frozen-primary',
    'servers/patroni-failover', 'servers/zookeeper-2332-empty-log', 'servers/zookeeper-4409-log-gap',
    'servers/zookeeper-4643', 'metastable/election-storm', 'metastable/policies-by-store', 'storage/every-crash-raft',
    'talk/region-partition-eight-stores', 'availability/any-replica-downtime', 'availability/eleven-nines',
    'availability/availability-of-1-3-5-7-replicas', 'availability/pbs-ssd', 'availability/rack-and-power',
    'availability/weibull-lifetimes', 'kubernetes/etcd-replicas', 'kubernetes/etcd-shared-probe',
    'kubernetes/postgres-permissions', 'kubernetes/redis-prestop-failover',
}
# The recipes of `squall new`, and a Compose deployment. CI forks two seeds of some, a release 5 seeds of the
# others, and `make soak` 20 seeds of all.
FORKED = {name: f'scenarios/servers/{name}.yaml' for name in (
    'consul', 'etcd', 'galera', 'http-service', 'mongodb', 'nats', 'patroni', 'postgres', 'rabbitmq', 'redis-cluster',
    'redis-sentinel', 'storage-server', 'web-stack', 'zookeeper')} | {'shop': 'scenarios/compose/shop/shop.yml'}
FORKED_IN_CI = ('etcd', 'postgres', 'shop', 'zookeeper')
# CI breaks these, and the templates without programs. `soak/breaks` also breaks the passing server scenarios.
BROKEN_IN_CI = {'redis-fork-fails', 'workload'}
LONG_SCENARIO_S = 2  # a scenario with this time in times.txt is in the tier `extra`; cli/check validates it
SAMPLED_KEYS = ('time.*', 'outages.*', 'metastability.*')
SAMPLED_REPLICAS = ('redis', 'postgres/healthy', 'postgres/paused-replay', 'redis-sentinel/fails-over',
                    'redis-cluster/healthy', 'etcd/fails-over', 'consul/healthy')
# A collapse and a recovery of each system, trouble and question.
SAMPLED_COLLAPSES = '1,3,5,6,12,13,14,16,24,28,45,48,53,97,247,253,270,311,381'
SAMPLED_LIBRARIES = ('redis-py-idle', 'requests-token')
# The fresh draws of each generated test, and the scenarios of each half of the comparison, in `change`
DRAWS = {'verdicts': 40, 'data': 8, 'collapses': 24, 'commands': 15}
COMPARED = 16
BUILD_FILES = ('Makefile', 'models/raft/library.mk', 'tests/tests.mk', '.ci/', '.debian/', 'tests/platform/')
STATISTICS = ('analysis/statistics/', 'analysis/fleet/', 'sim/fault/fleet', 'sim/base/dist', 'sim/base/rng')
EPISODES = (*STATISTICS, 'sim/worker/episode/', 'analysis/figures/decompositions', 'analysis/figures/downtime')
# Of these items, `reworded` has the tier `check`, and those whose script has changed since the last release.
WORDED = ('unit', 'cli', 'docs', 'import', 'scenario', 'golden/release')
REWORDED_CHANGED_S = 300  # the shortest of the changed ones fill this time
REWORDED_PARTS = 4  # an interruption loses only the parts that are running
REWORDING_S = 35  # a part takes this long to make its copy, and then as long as its items
# How the name of a soak item begins, and that of the same test with fewer seeds.
REPETITIONS = (('^soak/', 'scenario/'), ('^soak/(servers|kubernetes)/', 'server/'), ('^soak/(forks|image)/', r'\1/'),
               ('^soak/', 'rotation/'))
SLOW_TIDY = {'headers', 'lints'}
# Pods, rollouts, and the readers of images, Compose files, manifests, bundles and HTTP also run as sanitized/NAME.
SANITIZED = {'compose/read', 'kubernetes/read', 'kubernetes/fields', 'cli/pods', 'cli/controllers',
             'image/sources', 'cli/compose', 'cli/http', 'cli/programs_bundles'}
# A finding gets an exit status that no test expects.
SANITIZER_OPTIONS = ('env', 'ASAN_OPTIONS=exitcode=97', 'UBSAN_OPTIONS=exitcode=97')


def rows(path):
    return [line.split() for line in path.read_text().splitlines() if line and not line.startswith('#')]


def files(*patterns):
    """Yields the relative path and the stem of each file."""
    for pattern in patterns:
        yield from ((str(path.relative_to(ROOT)), path.stem) for path in sorted(ROOT.glob(pattern)))


def script(name, *command, **fields):
    """An item that is selected by the path of its script."""
    interpreter = ('python3',) if command[0].endswith('.py') else ()
    return Item(name, (*interpreter, *command), **{'source': command[0], **fields})


def simulation(name, *command, **fields):
    """A long item that keeps its runs in a store, for which it needs the build squall-kept."""
    kept = {word: f'{word}-kept' for word in command if word.endswith('/squall')}
    return script(name, *(kept.get(word, word) for word in command), keeps_runs=True, targets=('all', *kept.values()),
                  **fields)


def scenario_items(squall):
    for path, stem in files('scenarios/*/*.yaml', 'tests/process/*.yaml'):
        group, text = Path(path).parent.name, (ROOT / path).read_text()
        name = f'{group}/{stem}'
        if path.startswith('scenarios/'):
            yield simulation(f'soak/{name}', 'tests/scenarios/soak.sh', squall, path, tier='soak', source=path,
                             is_too_long=name in TOO_LONG)
        if name in TOO_LONG:
            continue
        if group == 'servers':
            yield script(f'server/{stem}', 'tests/scenarios/servers.sh', squall, path, tier='extra', source=path)
        elif not re.search(r'^labels:.*tier: soak', text, re.M):
            if stem not in SOAK_ONLY:
                yield script(f'scenario/{name}', 'tests/scenarios/scenarios.sh', squall, path, source=path)
            # A scenario may inherit its sweep.
            has_sweep = re.search(r'^(sweep|extends):', text, re.M)
            if has_sweep and group != 'process' and stem != 'downtime-by-replica-count':
                yield script(f'replay/{name}', 'tests/scenarios/replays.py', squall, path, tier='extra', source='')


def kubernetes_items(squall):
    for _, name in files('scenarios/kubernetes/*'):
        path = f'scenarios/kubernetes/{name}/{name}.yml'
        is_too_long = f'kubernetes/{name}' in TOO_LONG
        yield simulation(f'soak/kubernetes/{name}', 'tests/scenarios/soak.sh', squall, path, tier='soak', source=path,
                         is_too_long=is_too_long)
        if not is_too_long:
            yield script(f'server/{name}', 'tests/scenarios/servers.sh', squall, path, tier='extra', source=path)


def break_items(squall):
    table = (ROOT / 'sim/cli/new/templates.def').read_text()
    built_in = re.findall(r'^TEMPLATE\(.*?\.name = "(.*?)"', table, re.M)
    subjects = {name: name for name in built_in + re.findall(r'^(?:RECIPE|FAMILY)\("(.*?)"', table, re.M)}
    for path, stem in files('scenarios/*/*.yaml', 'tests/scenarios/*.yaml'):
        text = (ROOT / path).read_text()
        has_programs = path.startswith('scenarios/servers/') or 'model: process' in text
        if has_programs and not re.search('^expect:', text, re.M):
            subjects.setdefault(stem, path)
    for name, subject in subjects.items():
        if name in built_in or name in BROKEN_IN_CI:
            yield script(f'breaks/{name}', 'tests/scenarios/breaks.py', squall, subject, tier='extra')
        else:
            yield simulation(f'soak/breaks/{name}', 'tests/scenarios/breaks.py', squall, subject, tier='soak',
                             reads=() if subject.endswith('.yaml') else ('scenarios/servers',))
    for name in ('etcd', 'nats', 'postgres', 'redis-cluster', 'redis-sentinel'):
        yield script(f'breaks-known/{name}', 'tests/scenarios/planted_loss.py', squall, name, tier='extra')


def tidy_items(build):
    table = re.search(r'^ *checks = \{$(.*?)^ *\}', (ROOT / 'tests/tidy/tidy.py').read_text(), re.M | re.S)[1]
    for check in re.findall(r"^ +'([\w-]+)':", table, re.M):
        yield script(f'tidy/{check}', 'tests/tidy/tidy.sh', build, check, source='tests/tidy/tidy.py',
                     tier='extra' if check in SLOW_TIDY else 'quick', is_smoke=True,
                     targets=('all',) * (check in ('symbols', 'cycles', 'runs')))
    yield script('tidy/patterns', 'tests/wording/patterns.py', tier='quick', targets=())
    yield script('tidy/format', 'tests/tidy/format.sh', tier='extra', is_smoke=True, targets=())


def check_items(build, squall):
    yield script('golden/release', 'tests/golden/golden.sh', 'check', squall, tier='quick')
    yield script('import', 'tests/import/import.py', squall)
    yield script('compose/read', 'tests/compose/read.py', f'{build}/compose-print', tier='quick',
                 targets=(f'{build}/compose-print',))
    yield script('kubernetes/read', 'tests/kubernetes/read.py', f'{build}/compose-print', tier='quick',
                 targets=(f'{build}/compose-print',))
    yield script('kubernetes/fields', 'tests/kubernetes/fields.py', squall)
    yield script('compose-keys', 'tests/import/compose_keys.py', squall)
    yield script('guesses', 'tests/keys/guesses.py', squall)
    yield script('image/sources', 'tests/image/sources.py', squall)
    yield script('runner', 'tests/runner/test.sh', targets=())
    yield script('budgets', 'tests/runner/budgets.py', targets=())
    yield script('membership', 'tests/runner/membership.py', targets=())
    yield script('excerpt', 'tests/docs/excerpt_test.py', targets=())
    for path, topic in files(*(f'tests/cli/{area}/*.sh' for area in areas.DIRECTORIES)):
        if topic == 'programs_calibrate':
            yield Item(f'cli/{topic}', ('bash', path, f'{squall}-recorded', f'{build}/mine.so'), source=path,
                       targets=('all', f'{squall}-recorded'))
        else:
            yield Item(f'cli/{topic}', ('bash', path, squall, f'{build}/mine.so'), source=path)
    for page in (path for path in source_files() if path.endswith('.md')):
        yield script(f'docs/{page.removeprefix("docs/").removesuffix(".md")}' if page != 'docs/README.md'
                     else 'docs/index', 'tests/docs/docs.py', squall, page, source=page)


def extra_items(build, squall, extra):
    bugs = {'targets': ('all', 'planted')}
    for path, stem in files('tests/bugs/*.yaml'):
        yield script(f'bugs/{stem}', 'tests/bugs/bugs.sh', squall, path, source=path, **bugs)
    for path, stem in files('tests/bugs/verdicts/*.yaml'):
        yield script(f'bugs/verdicts/{stem}', 'tests/bugs/bugs.sh', squall, path, source=path)
    for part in ('plugins', 'checks'):
        yield script(f'bugs/{part}', 'tests/bugs/bugs.sh', squall, part, source='', **bugs)
    yield from units.sanitized_items(extra)
    yield from (dataclasses.replace(item, name=f'sanitized/{item.name}', command=(*SANITIZER_OPTIONS, *item.command),
                                    source='', targets=('build-debug',))
                for item in check_items('build/debug', 'build/debug/squall') if item.name in SANITIZED)
    yield script('golden/other-builds', 'tests/golden/golden.sh', 'check', 'build/clang/release/squall',
                 'build/debug/squall', source='', targets=('build-clang', 'build-debug'), is_smoke=True)
    yield script('fuzz', 'build/debug/fuzz', '600', '1', 'scenarios', source='tests/fuzz/fuzz_scenario.c',
                 targets=('build-debug',), reports_cases=False)
    yield script('image/layers', 'tests/image/layers.py', squall, '1', '80')
    for name in FORKED_IN_CI:
        yield script(f'forks/{name}', 'tests/forks/forks.sh', squall, '1..2', FORKED[name])
    for name, path in (('compose', 'compose/site/compose.yml'), ('pods', 'kubernetes/etcd-replicas/manifests.yml')):
        yield script(f'forks/outages-{name}', 'tests/forks/forks.sh', squall, '1..1', f'scenarios/{path}')
    yield script('docker', 'tests/docker/differential.py', squall)
    yield script('disk', 'tests/disk/compare.py', squall)
    yield script('controllers', 'tests/controllers/differential.py', squall)
    bounded = {'targets': ('all', f'{squall}-bounded')}
    yield script('keys', 'tests/keys/keys.py', f'{squall}-bounded', covers=(RUNS,), **bounded)
    yield script('matrix', 'tests/matrix/matrix.py', squall, targets=('all', 'matrix-programs'), covers=(RUNS,))
    yield script('sample/keys', 'tests/keys/keys.py', f'{squall}-bounded', *SAMPLED_KEYS, source='', **bounded)
    yield script('sample/matrix', 'tests/matrix/matrix.py', squall, 'register', 'queue', source='',
                 targets=('all', 'matrix-programs'))
    yield script('verdicts/sample', 'tests/verdicts/verdicts.py', squall, '1..100,165,51854')
    yield simulation('verdicts/all', 'tests/verdicts/verdicts.py', squall, '1..300', source='')
    yield script('verdicts/delayed', 'tests/verdicts/verdicts.py', squall, '1..10,12,63', '--lasting-delay', source='')
    yield script('verdicts/data', 'tests/verdicts/verdicts.py', squall, '100001..100024', source='')
    yield script('collapses/sample', 'tests/verdicts/collapses.py', squall, SAMPLED_COLLAPSES)
    yield simulation('collapses/all', 'tests/verdicts/collapses.py', squall, '1..400', source='')
    for kind in ('model', 'plugin', 'program'):
        yield script(f'shrunk/{kind}s', 'tests/bugs/shrunk.py', squall, f'{kind}/*', targets=('all', 'planted'),
                     covers=(RUNS, 'sim/search/', 'sim/cli/cmd_shrink', 'analysis/doubt/regression'))
    yield script('verdicts/defaults', 'tests/verdicts/defaults.py', squall, '1..24')
    yield script('printed-commands', 'tests/verdicts/printed_commands.py', squall, '1..30')
    yield script('verdicts/objectives', 'tests/theory/objectives.py', squall)
    yield script('verdicts/estimates', 'tests/verdicts/estimates.py', squall, 'balanced-3', 'overloaded-3', 'raft-5')
    yield simulation('verdicts/all-estimates', 'tests/verdicts/estimates.py', squall, source='')
    yield script('replicas/sample', 'tests/replicas/replicas.py', squall, *SAMPLED_REPLICAS)
    yield script('loops/slow', 'tests/loops/slow.py', squall)
    yield simulation('replicas/all', 'tests/replicas/replicas.py', squall, source='')
    settings = ('tests/replicas/replicas.py', squall, '--forms', 'tests/settings')
    yield simulation('settings/all', *settings, '--omit', '*/tls-lost-write', source='')
    yield simulation('settings/lost-writes', *settings, '*/tls-lost-write', source='')
    yield script('libraries/sample', 'tests/libraries/libraries.py', '--squall', squall, *SAMPLED_LIBRARIES)
    yield script('machines', 'tests/platform/machines.sh', squall, covers=('sim/campaign/', 'sim/cli/cmd_plan'))
    yield script('guests', 'tests/platform/guests.sh', squall, f'{build}/mine.so')
    yield script('package', 'tests/platform/package.sh', squall)
    yield script('build', 'tests/platform/build.sh', build)
    # Nothing else in CI compiles the benchmarks.
    yield script('omitted', 'tests/platform/omitted.sh', build, targets=('all', f'{build}/bench'))
    for name in ('collapse', 'baseline'):
        yield script(f'theory/{name}', f'tests/theory/{name}.py', squall, 'light')
    yield script('records', 'tests/runner/records_test.py', targets=())
    yield script('suites', 'tests/runner/suites_test.py', targets=())
    yield script('check-change', 'tests/change/change_test.py', squall)
    # An item that runs alone starts last.
    yield script('budgets/records', 'tests/runner/budgets.py', 'build/tests', source='', targets=(), is_alone=True,
                 reads_records=True)
    yield script('calibration/tipping', 'tests/calibration/tipping.py', 'compare', targets=())
    yield script('calibration/partition', 'tests/calibration/check.py', squall)
    for name in ('failover', 'saturation', 'resync', 'transport'):
        yield script(f'calibration/{name}', f'tests/calibration/{name}.py', 'check', squall)


def soak_items(build, squall):
    subjects = {'collapse': ('models/server/', 'sim/client/', 'sim/core/'), 'decomposition': EPISODES,
                'intervals': EPISODES, 'baseline': ('analysis/statistics/', 'analysis/figures/baseline',
                                                    'analysis/figures/compare', 'analysis/claims/changes',
                                                    'analysis/claims/pairs')}
    for name, covers in subjects.items():
        yield script(f'soak/theory/{name}', f'tests/theory/{name}.py', squall, covers=covers)
    yield script('soak/calibration/costs', 'bash', 'tests/cli/kernel/programs_calibrate.sh', squall,
                 f'{build}/mine.so', source='', is_alone=True)
    yield script('soak/calibration/storm', 'tests/calibration/storm.py', 'check', squall, covers=(RUNS,))
    yield script('soak/calibration/zookeeper', 'tests/calibration/failover.py', 'check', squall, 'zookeeper',
                 covers=(RUNS,))
    # `coverage` counts how often the estimators' intervals hold the exact answer. `judged-linear` compares the
    # linearizability checker with a search of every order.
    for name, covers in (('coverage', STATISTICS), ('judged-linear', ('analysis/history/',))):
        yield script(f'soak/{name}', f'{build}/bench', name, source='tests/bench/bench.c',
                     covers=(*covers, 'tests/bench/'), targets=(f'{build}/bench',), reports_cases=False)
    yield script('soak/image/layers', 'tests/image/layers.py', squall, '1000', '3000', source='')
    yield script('soak/traffic/mariadb', 'tests/cli/verdicts/traffic_servers.sh', squall, f'{build}/mine.so',
                 'mariadbd', source='')
    for name, path in FORKED.items():
        yield script(f'soak/forks/{name}', 'tests/forks/forks.sh', squall, '1..20', path, source='', covers=(RUNS,))
    minio = 'scenarios/compose/minio/minio.yml'
    yield simulation('soak/compose-minio', 'tests/scenarios/soak.sh', squall, minio, source=minio, is_too_long=True)
    # The modules that these scripts share have no hyphen in their names.
    for path, stem in files('tests/native/*-*.py'):
        yield script(f'soak/native/{stem}', path, targets=())
    yield script('soak/guests', 'tests/platform/guests.sh', squall, f'{build}/mine.so', 'all', source='',
                 covers=('sim/process/', 'sim/host/program/', 'sim/image/'))
    yield simulation('soak/libraries', 'tests/libraries/libraries.py', '--squall', squall, source='')
    yield simulation('soak/loops', 'tests/loops/loops.py', squall)
    yield script('soak/sensitive', 'tests/process/sensitive_sites.py', f'--bytes-max={2 << 20}', targets=())
    yield script('soak/image/large', 'tests/image/large.py', squall)
    yield script('soak/golden', 'tests/golden/golden.sh', 'check', 'build/plain/squall',
                 targets=('all', 'build-plain'), covers=(RUNS,))
    yield script('soak/compose', 'tests/compose/compare.py', f'{build}/compose-print',
                 targets=(f'{build}/compose-print',))
    # The item `package` also builds in build/deb.
    yield script('soak/package', 'tests/platform/package.sh', squall, 'whole', is_alone=True, covers=BUILD_FILES)
    yield script('soak/fresh/13', 'tests/platform/fresh_root.sh', '13', targets=(), reports_cases=False,
                 covers=BUILD_FILES)


def rotation_items(squall: str, release: releases.Release) -> Iterator[Item]:
    """Each of these runs some seeds of a soak item. The release chooses them."""
    yield simulation('rotation/replication/intact-quorum', 'tests/scenarios/soak.sh', squall,
                     'scenarios/replication/intact-quorum.yaml', release.seeds(500, 10000), source='')
    for name, path in FORKED.items():
        if name not in FORKED_IN_CI:
            yield script(f'rotation/forks/{name}', 'tests/forks/forks.sh', squall, release.seeds(5, 20), path,
                         source='', covers=(RUNS,))


def change_items(squall: str) -> Iterator[Item]:
    builds, targets = (squall, 'build/parent/build/release/squall'), ('all', 'build-parent')
    for kind, count in DRAWS.items():
        yield script(f'change/draws/{kind}', 'tests/change/draws.py', *builds, kind, str(count), targets=targets)
    for part in '12':
        yield script(f'change/compare/{part}', 'tests/change/compare.py', *builds, str(COMPARED), part, targets=targets)


def reworded_items(build: str, others: list[Item]) -> Iterator[Item]:
    """Their times are not in times.txt, because they grow with the changes since the last release."""
    reworded = selection.select(others, ['reworded'])
    scripts = ('tests/wording/', *(item.source for item in reworded if item.source.endswith(('.sh', '.py', '.c'))))
    for part in range(1, REWORDED_PARTS + 1):
        seconds = REWORDING_S + sum(map(selection.seconds_of, selection.shard(reworded, part, REWORDED_PARTS)))
        yield script(f'soak/reworded/{part}', 'tests/wording/reworded.sh', build, f'--shard={part}/{REWORDED_PARTS}',
                     '-n0', tier='soak', seconds=round(seconds), covers=scripts,
                     targets=('all', f'{build}/unit', f'{build}/squall-recorded'))


def repeated_by(item: Item, shorter: set[str]) -> str:
    """Returns the item of `shorter` that a soak item repeats with more seeds, or ''."""
    names = (re.sub(pattern, name, item.name) for pattern, name in REPETITIONS if re.match(pattern, item.name))
    return next((name for name in names if name in shorter), '')


def items(build, release=None):
    release = release or releases.current()
    squall = f'{build}/squall'
    extra = {row[0] for row in rows(ROOT / 'tests/runner/extra.txt')}
    seconds = {name: float(value) for value, name in rows(TIMES)}
    extra |= {name for name, value in seconds.items() if name.startswith('scenario/') and value >= LONG_SCENARIO_S}
    tiers = {
        '': [*units.release_items(build, extra), *tidy_items(build), *scenario_items(squall), *break_items(squall),
             *kubernetes_items(squall), *check_items(build, squall)],
        'extra': extra_items(build, squall, extra),
        'soak': [*soak_items(build, squall), *rotation_items(squall, release)],
        'change': change_items(squall),
    }
    placed = [(item, tier or ('extra' if item.name in extra else item.tier))
              for tier, members in tiers.items() for item in members]
    words = [row[0] for row in rows(ROOT / 'tests/runner/sample.txt')]
    sample = {item.name for item in selection.select([item for item, _ in placed], words)}
    shorter = {item.name for item, _ in placed if not item.name.startswith('soak/')}
    found = [dataclasses.replace(item, tier='sample' if item.name in sample else tier,
                                 is_smoke=item.is_smoke or tier == 'quick', repeats=repeated_by(item, shorter))
             for item, tier in placed]
    found = [dataclasses.replace(item, seconds=seconds.get(item.name, 0))
             for item in turns.apply(found, release.number)]
    worded = selection.select(found, WORDED)
    short = [item for item in worded if selection.SETS['check'](item)]
    changed = [item for item in worded
               if not selection.SETS['check'](item) and release.has_changed(item.source, *item.command)]
    changed.sort(key=selection.seconds_of)
    reworded = {item.name for item in short + selection.within(changed, REWORDED_CHANGED_S)}
    found = [dataclasses.replace(item, is_reworded=True) if item.name in reworded else item for item in found]
    return [*found, *reworded_items(build, found)]


def host_scale(records: Records) -> float | None:
    """Returns the factor from this host's CPU times to those of times.txt, or None if too few items have passed here.

    The budgets must not depend on the speed of this host. The factor is the median ratio over all listed items."""
    ratios = [float(value) / result.cpu_s for value, name in rows(TIMES)
              if (result := records.load(name)) and result.passed and not result.failures]
    return statistics.median(ratios) if len(ratios) >= RATIOS_MIN else None


def save_times(results, records):
    """Updates times.txt. Items that take under 2 seconds are left out, except in the tier `soak`."""
    tiers = {item.name: item.tier for item in items('build/release') if not item.name.startswith('soak/reworded/')}
    seconds = {name: float(value) for value, name in rows(TIMES)}
    scale = host_scale(records)
    if scale is None:
        print(f'times.txt is unchanged: at least {RATIOS_MIN} of its items must have passed here. Run "make check"')
        return
    seconds.update((result.name, scale * result.cpu_s) for result in results if result.passed and not result.failures)
    lines = [f'{max(value, 1):.0f} {name}\n' for name, value in sorted(seconds.items())
             if name in tiers and (value >= 2 or tiers[name] == 'soak')]
    TIMES.write_text(TIMES.read_text().splitlines(keepends=True)[0] + ''.join(lines))
