# SPDX-License-Identifier: GPL-3.0-or-later
"""The pytest plugin behind tests/run. Each item of runner/suites.py is one pytest item, and xdist runs them.

pytest counts items. The last line counts their cases: `N passed, N failed`, and `, N skipped` if there are any."""
import contextlib
import dataclasses
import fcntl
import functools
import os
import re
import signal
import subprocess
import threading

import psutil
import pytest
from xdist.scheduler import LoadScheduling

from runner import item as items
from runner import fingerprint, records, selection, skips, stores, suites

RELEASE = 'build/release'
LOG_LINES = 120  # of a failed item
SKIPS_SHOWN = 5  # of one item
CPU_COUNT = len(os.sched_getaffinity(0))


def pytest_addoption(parser):
    add = parser.getgroup('squall').addoption
    add('--select', action='append', default=[], metavar='SELECTION',
        help=f'{", ".join([*selection.SETS, *selection.CHANGE_SETS, *selection.AREAS])}, a name, a pattern, FILE or '
             'FILE:LINE; default: check')
    add('--without', action='append', default=[], metavar='SELECTION', help='leave these items out')
    add('--list', action='store_true', help='print the name, tier and CPU seconds of each selected item')
    add('--failed', action='store_true', help='run only the items that failed when they last ran')
    add('--resume', action='store_true', help='keep each earlier pass whose programs and inputs are unchanged')
    add('--recorded', action='store_true', help='run nothing, and count the latest results of the selected items')
    add('--forget', action='store_true', help='run nothing, and delete the results of the selected items')
    add('--shard', default='1/1', metavar='I/N', help='run only the Ith of N parts')
    add('--timeout', type=float, metavar='SECONDS',
        help='per item; default: 600 s plus 10 times its CPU time, and 12 hours in the tier soak')
    add('--strict-skips', action='store_true', help='fail a skip whose reason is not in tests/runner/skips.py')
    add('--build', metavar='DIRECTORY', help=f'test this build as it is; default: make and test {RELEASE}')
    add('--records', default=str(items.ROOT / 'build/tests'), metavar='DIRECTORY', help='for results and logs')
    add('--save-times', action='store_true', help='write the measured times to tests/runner/times.txt')


class Plan:
    """The selected items and their records. The main process and each xdist worker have one."""

    def __init__(self, option):
        self.option = option
        self.build = os.path.relpath(option.build, items.ROOT) if option.build else RELEASE
        self.records = records.Records(option.records)
        self.make_jobs = option.numprocesses or 1
        self.fingerprints = None  # they are taken after the build
        self.known = known = suites.items(self.build)
        shard = re.fullmatch(r'(\d+)/(\d+)', option.shard)
        if not shard or not 1 <= int(shard[1]) <= int(shard[2]):
            raise pytest.UsageError('--shard must be I/N, with I from 1 to N')
        try:
            if option.failed and not option.select:
                chosen = known + selection.singles(known, self.records.failed_names())
            else:
                chosen = selection.select(known, option.select or ['check'])
            omitted = {item.name for item in selection.select(known, option.without)}
        except LookupError as error:
            raise pytest.UsageError(str(error)) from error
        chosen = [item for item in chosen if item.name not in omitted]
        self.items = selection.in_order(selection.shard(chosen, int(shard[1]), int(shard[2])))

    def keep(self, names):
        self.items = [item for item in self.items if item.name in names]

    def fingerprint_of(self, item):
        if self.fingerprints is None or self.fingerprints.is_outdated(item):
            self.fingerprints = fingerprint.Fingerprints(self.known, self.build, self.records.directory / 'hashes')
        return self.fingerprints.of(item)

    def unexpected_skips(self, result):
        return [skip for skip in result.skips if self.option.strict_skips and not skips.is_expected(skip, self.build)]

    def is_pass(self, result):
        return result.passed > 0 and not result.failures and not self.unexpected_skips(result)

    def make(self):
        """Returns whether the build succeeded."""
        targets = sorted({target for item in self.items for target in item.targets})
        command = ['make', '-s', f'-j{self.make_jobs}', 'WERROR=1', *targets]
        return self.option.build or not targets or subprocess.run(command, cwd=items.ROOT, check=False).returncode == 0

    def run(self, item):
        key = self.fingerprint_of(item)
        earlier = self.records.load(item.name) if self.option.resume and not item.reads_records else None
        if earlier and earlier.key == key and self.is_pass(earlier):
            return dataclasses.replace(earlier, is_resumed=True)
        self.records.save(items.Result(item.name, key, failures=['interrupted']))
        # The recorded time of the lints holds only with their stamps.
        is_open_ended = item.tier == 'soak' or item.name == 'tidy/lints'
        timeout_s = self.option.timeout or (12 * 3600 if is_open_ended else 600 + 10 * item.seconds)
        store = stores.prepare(item.name, self.fingerprints.of_runs(item)) if item.keeps_runs else None
        with open(self.records.directory / 'lock', 'w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX if item.is_alone else fcntl.LOCK_SH)
            result = items.run(item, key, store, self.records.path(item.name, '.log'), timeout_s)
        unexpected = self.unexpected_skips(result)
        result.failures += [f'{item.source or item.name}: unexpected skip: {skip}' for skip in unexpected]
        result.skips = [skip for skip in result.skips if skip not in unexpected]
        if self.fingerprints.is_outdated(item):
            result.key = ''  # it is unknown which contents the item has read
        if store:
            stores.close(store, self.is_pass(result), is_outdated=not result.key)
        self.records.save(result)
        return result


@functools.cache
def plan_of(config):
    plan = Plan(config.option)
    # The main process decides, because records change while the workers start.
    if hasattr(config, 'workerinput'):
        plan.keep(set(config.workerinput['names']))
    elif config.option.failed:
        plan.keep({item.name for item in plan.items if plan.records.has_failed(item.name)})
    return plan


class CasesFailed(Exception):
    pass


class CommandItem(pytest.Item):
    def __init__(self, *, item, **fields):
        super().__init__(**fields)
        self.item = item

    def runtest(self):
        result = plan_of(self.config).run(self.item)
        self.user_properties.append(('result', dataclasses.asdict(result)))
        if result.failures:
            raise CasesFailed(*result.failures)
        if not result.passed:
            pytest.skip('; '.join(result.skips))

    def repr_failure(self, excinfo, style=None):
        if not isinstance(excinfo.value, CasesFailed):
            return super().repr_failure(excinfo, style)
        log = plan_of(self.config).records.path(self.name, '.log')
        lines = log.read_text(errors='replace').splitlines()[-LOG_LINES:]
        shown = {line.partition(': ')[0] for line in lines}
        others = [failure for failure in excinfo.value.args if failure.partition(': ')[0] not in shown]
        return '\n'.join([*lines, *others[:LOG_LINES], f'(the whole output is in {os.path.relpath(log)})'])

    def reportinfo(self):
        return self.path, 0, self.name


class Suites(pytest.File):
    def collect(self):
        return [CommandItem.from_parent(self, name=item.name, item=item) for item in plan_of(self.config).items]


class OneQueue(LoadScheduling):
    """Hands out one item at a time, in order. xdist's own scheduler gives each worker a long batch."""

    def schedule(self):
        if self.collection is None:
            if not self._check_nodes_have_same_collection():
                return
            self.collection = next(iter(self.node2collection.values()))
            self.pending[:] = range(len(self.collection))
            for node in self.nodes:
                self._send_tests(node, 1)
        for node in self.nodes:
            self.check_schedule(node)

    def check_schedule(self, node, duration=0):
        # A worker starts an item only when it knows the next one, or that there is none.
        if not node.shutting_down:
            self._send_tests(node, max(2 - len(self.node2pending[node]), 0))
            if not self.pending:
                node.shutdown()


class Summary:
    """The plugin of the main process. It prints a line for each item, and the counts at the end."""

    def __init__(self, config):
        self.config = config
        self.results = []
        self.status = None

    def write(self, line):
        self.config.pluginmanager.get_plugin('terminalreporter').write_line(line)

    @pytest.hookimpl(tryfirst=True)
    def pytest_report_teststatus(self, report):
        return (report.outcome if report.when == 'call' or report.failed else ''), '', ''

    def pytest_runtest_logreport(self, report):
        if report.when != 'call' and not report.failed:
            return
        fields = dict(report.user_properties).get('result')
        name = report.nodeid.partition('::')[2]
        result = items.Result(**fields) if fields else items.Result(name, failures=['the runner failed'])
        self.results.append(result)
        word = 'FAIL' if result.failures else 'ok' if result.passed else 'skip'
        time = 'resumed' if result.is_resumed else f'{result.wall_s:.1f} s, {result.cpu_s:.1f} s CPU'
        self.write(f'{word:5} {name}: {counts([result])} ({time})')
        for failure in result.failures[:LOG_LINES]:
            self.write(f'      {failure[:200]}')

    def pytest_keyboard_interrupt(self):
        # xdist would wait for the workers and then kill them, which leaves their items running.
        # Never ask a worker for its pid: execnet may then run pytest outside the main thread, without signal handlers.
        for worker in psutil.Process().children():
            with contextlib.suppress(psutil.NoSuchProcess):
                worker.terminate()

    def pytest_sessionfinish(self, exitstatus):
        self.status = exitstatus

    def pytest_unconfigure(self):
        if self.config.option.collectonly or self.config.option.help:
            return
        for result in sorted(self.results, key=lambda result: result.name):
            for note in result.notes:
                print(f'note in {result.name}: {note}')
            for skip in result.skips[:SKIPS_SHOWN]:
                print(f'skipped in {result.name}: {skip}')
            if len(result.skips) > SKIPS_SHOWN:
                print(f'skipped in {result.name}: {len(result.skips) - SKIPS_SHOWN} more')
        if self.config.option.save_times:
            suites.save_times(self.results, plan_of(self.config).records)
        failed = [result.name for result in self.results if result.failures]
        if failed:
            print(f'failed items: {" ".join(sorted(failed))}\nrun them again with: tests/run --failed')
        if self.status == pytest.ExitCode.INTERRUPTED:
            print('interrupted; add --resume to continue')
        cpu_s = sum(result.cpu_s for result in self.results if not result.is_resumed)
        print(f'items: {len(self.results)} of {len(plan_of(self.config).items)}, CPU time: {cpu_s:.0f} s')
        # A run that did not finish is never reported as clean.
        unfinished = [items.Result('', failures=['unfinished'])] if self.status != 0 and not failed else []
        print(counts(self.results + unfinished), flush=True)


def counts(results):
    skipped = sum(len(result.skips) for result in results)
    return (f'{sum(result.passed for result in results)} passed, '
            f'{sum(len(result.failures) for result in results)} failed' + (f', {skipped} skipped' if skipped else ''))


def pytest_xdist_auto_num_workers(config):
    """One worker more than CPUs, because some items wait for daemons or disks. A single item needs no worker."""
    if config.option.help:
        return 0
    plan = plan_of(config)
    plan.make_jobs = CPU_COUNT
    return min(CPU_COUNT + 1, len(plan.items)) if len(plan.items) > 1 else 0


def pytest_xdist_make_scheduler(config, log):
    return OneQueue(config, log)


def pytest_configure_node(node):
    node.workerinput['names'] = [item.name for item in plan_of(node.config).items]


def pytest_cmdline_main(config):
    if config.option.list:
        for item in sorted(plan_of(config).items, key=lambda item: item.name):
            print(f'{item.name}\t{item.tier}\t{selection.seconds_of(item):g}')
        return 0
    if config.option.forget:
        for item in plan_of(config).items:
            plan_of(config).records.path(item.name, '.json').unlink(missing_ok=True)
        return 0
    if config.option.recorded:
        plan, summary = plan_of(config), Summary(config)
        summary.results = [result for item in plan.items if (result := plan.records.load(item.name))]
        summary.status = int(len(summary.results) < len(plan.items) or any(one.failures for one in summary.results))
        summary.pytest_unconfigure()
        return summary.status
    if config.option.failed and not hasattr(config, 'workerinput') and not plan_of(config).items:
        print('no item failed when it last ran')
        return 0
    return None


def pytest_configure(config):
    # Items have sessions of their own, so signals do not reach them. The exception makes the runner end them.
    if threading.current_thread() is threading.main_thread():
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            if number == signal.SIGINT or signal.getsignal(number) != signal.SIG_IGN:
                signal.signal(number, interrupt)
    if not hasattr(config, 'workerinput') and not config.option.help:
        plan_of(config)
        config.pluginmanager.register(Summary(config))


def interrupt(*_):
    """Raises only once, so that a second signal cannot stop the cleanup."""
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: None)
    raise KeyboardInterrupt


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session):
    config = session.config
    if not hasattr(config, 'workerinput') and not config.option.collectonly and not plan_of(config).make():
        pytest.exit('the build failed', returncode=1)


def pytest_collect_file(parent, file_path):
    return Suites.from_parent(parent, path=file_path) if file_path == items.ROOT / 'tests/run' else None
