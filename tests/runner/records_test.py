#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests which changes discard a recorded pass, that `make release-check` resumes, and that `membership` can fail.

The runner works on a copy of itself, in a small tree whose tests note each of their runs."""
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path[0] = str(Path(__file__).resolve().parents[1])
import report  # noqa: E402
from runner import inputs, suites  # noqa: E402
from runner.item import ROOT  # noqa: E402

ALL = 'first second scenario'
SUITES = '''from runner.item import Item
ITEMS = [Item('first', ('bash', 'tests/cli/engine/first.sh'), seconds=3),
         Item('second', ('bash', 'tests/cli/engine/second.sh'), seconds=2),
         Item('scenario', ('bash', 'tests/scenarios/run.sh', 'scenarios/a/top.yaml'), 'soak', seconds=1)]
def items(build): return ITEMS
'''
FILES = {
    'Makefile': 'PACKAGES := jq\nOUT := build/release\nall deps-extra servers-all:;\ninclude tests/tests.mk\n',
    '.ci/deps.sh': '#!/bin/sh\n',
    '.gitignore': 'build\n',
    'README.md': '',
    'sim/main.c': 'int puts(const char *); int main(void) { puts("commit"); puts(COMMIT); return STATUS; }\n',
    'tests/runner/suites.py': SUITES,
    'tests/cli/lib.sh': '. tests/lib.sh\nbasename "$0" .sh >>build/runs\n',
    'tests/cli/engine/first.sh': '. "$(dirname "$0")/../lib.sh"\ncat tests/process/app.c tests/data/*\ngood\nfinish\n',
    'tests/cli/engine/second.sh': '. "$(dirname "$0")/../lib.sh"\n. build/hook\ngood\nfinish\n',
    'tests/cli/snapshots/second.txt': '',
    'tests/process/app.c': '#include "sim/app.h"\n',
    'sim/app.h': '',
    'tests/data/one': '',
    'tests/scenarios/run.sh': '. tests/lib.sh\necho scenario >>build/runs\ngood\nfinish\n',
    'scenarios/a/top.yaml': 'extends: ../b/base.yaml\n',
    'scenarios/b/base.yaml': '',
    'scenarios/c/other.yaml': '',
    'build/hook': '',
    'build/servers/bin/etcd': '',
    'build/servers/root/lib/module.so': '',
}
# A changed or new file, and the tests that must run again.
CHANGES = {
    'README.md': '', 'sim/main.c': '', 'tests/keys/new.yaml': '',
    'tests/cli/engine/first.sh': 'first', 'tests/cli/snapshots/second.txt': 'second', 'sim/app.h': 'first',
    'tests/data/new': 'first', 'tests/cli/lib.sh': 'first second', 'tests/scenarios/fixture': 'scenario',
    'scenarios/c/other.yaml': 'first second', 'scenarios/b/base.yaml': ALL, 'build/release/squall-load': ALL,
    'build/servers/bin/etcd': ALL, 'build/servers/root/lib/module.so': ALL,
}
STORE_SUITES = '''from runner.item import Item
def items(build):
    return [Item('long', ('bash', 'tests/scenarios/long.sh'), seconds=2, keeps_runs=True),
            Item('statistical', ('bash', 'tests/theory/test.sh'), seconds=1, covers=('analysis/statistics/',))]
'''
SOURCES = {
    'analysis/answer/headline.c': 'const char *headline = "recovered";\n',
    'analysis/recovery/rule.c': '#include "sim/spec/limit.h"\nint limit = LIMIT; /* seconds */\n',
    'analysis/statistics/interval.c': 'int percent = 95;\n',
}
STORE_FILES = {
    'sim/spec/limit.h': '#define LIMIT 75\n',
    'sim/spec/verdict.h': '#define SHARE 10\n',
    'tests/scenarios/long.sh': '. tests/lib.sh\necho evaluated >>build/runs\n'
                               '[ -e "$SQUALL_TEST_STORE/passed" ] || echo simulated >>build/runs\ngood\nfinish\n',
    'tests/theory/test.sh': '. tests/lib.sh\necho statistical >>build/runs\ngood\nfinish\n',
}
# A file, a replacement in it, and what must happen again.
STORE_CHANGES = {
    'analysis/answer/headline.c': ('recovered', 'came back', 'evaluated'),
    'analysis/recovery/rule.c': ('/* seconds */', '\n\n/* in seconds */', 'evaluated'),
    'sim/spec/limit.h': ('75', '76', 'evaluated simulated'),
    'sim/spec/verdict.h': ('10', '20', 'evaluated simulated'),
    'analysis/statistics/interval.c': ('95', '99', 'evaluated simulated statistical'),
    'tests/scenarios/long.sh': ('good', 'good # edited', 'evaluated simulated'),
}
# Items of the real tree: a file that each reads indirectly, and one that it does not read.
REAL_INPUTS = (
    ('cli/usage', 'tests/cli/snapshots/usage.txt', 'tests/cli/commands/run.sh'),
    ('cli/reference', 'docs/reference/scenario.md', 'docs/tutorial.md'),
    ('cli/plugins', 'sim/include/squall.h', 'CHANGELOG.md'),
    ('unit/formats', 'docs/reference/output-formats.md', 'docs/tutorial.md'),
    ('soak/servers/galera', 'scenarios/servers/failure-rates.yml', 'tests/process/udp.py'),
    ('soak/theory/intervals', 'tests/plugins/failover.c', 'docs/validation.md'),
    ('forks/shop', 'scenarios/start/hello-raft.yaml', 'README.md'),
    ('verdicts/sample', 'sim/include/squall.h', 'README.md'),
    ('keys', 'tests/keys/cases.yaml', 'README.md'),
)
WORDED_FILES = ('analysis/answer/answer.c', 'reports/junit.c', 'tests/cli/snapshots/usage.txt', 'README.md',
                'CHANGELOG.md')
RELEASE_CHECK = ('make', 'release-check', 'RUN=-n0')


def append(path, text='\n'):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    with open(path, 'a') as file:
        file.write(text)


def install(**upgrades):
    versions = {'jq': 1, 'jqdata': 1, 'editor': 1, **upgrades}
    Path('build/status').write_text(''.join(
        f'Package: {name}\nStatus: install ok installed\nVersion: {version}\n' + 'Depends: jqdata\n' * (name == 'jq')
        + '\n' for name, version in versions.items()))


def commit_and_build(status):
    subprocess.run(f'''git init -q && git add -A && git -c user.name=a -c user.email=a@b commit -qm a --allow-empty &&
        mkdir -p build/release && cc -DSTATUS={status} -DCOMMIT=\\"$(git rev-parse --short=12 HEAD)\\" \\
        -o build/release/squall sim/main.c''', shell=True, check=True)


def reruns(wanted, after, count=3):
    Path('build/runs').write_text('')
    done = subprocess.run(RELEASE_CHECK, capture_output=True, text=True)
    ran = Path('build/runs').read_text().split()
    has_passed = done.returncode == 0 and done.stdout.endswith(f'{count} passed, 0 failed\n')
    report.check(ran == wanted.split() and has_passed,
                 f'after {after}, {ran} ran instead of [{wanted}]\n{done.stdout}{done.stderr}')


def test_interruption():
    append('build/hook', 'touch build/waits; sleep 600')
    with subprocess.Popen(RELEASE_CHECK, start_new_session=True, stdout=subprocess.PIPE) as make:
        while not os.path.exists('build/waits') and make.poll() is None:
            time.sleep(0.05)
        os.killpg(make.pid, signal.SIGINT)
        report.check(make.communicate()[0].endswith(b'1 passed, 1 failed\n'), 'an interruption is a failure')
    Path('build/hook').write_text('')
    reruns('second scenario', 'an interruption')


def test_changes():
    for path in FILES:
        Path(path).touch()
    commit_and_build(0)
    install(editor=2, game=1)
    reruns('', 'touching all files, a new commit and unrelated packages')
    for path, wanted in CHANGES.items():
        append(path)
        reruns(wanted, f'a change of {path}')
    commit_and_build(1)
    reruns(ALL, 'a change of the code')
    install(jqdata=2)
    reruns(ALL, 'the upgrade of a dependency')
    os.remove('tests/data/one')
    reruns('first', 'the removal of a fixture')


def test_edit_during_run():
    snapshot = 'tests/cli/snapshots/second.txt'
    append(snapshot)
    append('build/hook', f'cp {snapshot} build/kept; echo >>{snapshot}; cp build/kept {snapshot}; : >build/hook')
    reruns('second', 'a change of the snapshot')
    reruns('second', 'an edit that was undone during the test')


def test_stores():
    """`long` simulates only if its store lacks the runs. `statistical` covers one directory of squall."""
    def compile_all():
        for name in SOURCES:
            Path(f'build/release/{name}').parent.mkdir(parents=True, exist_ok=True)
            subprocess.run(['cc', '-g', '-I.', '-c', name, '-o', f'build/release/{name[:-1]}o'], check=True)
        append('build/release/squall')

    for file_and_text in {**SOURCES, **STORE_FILES}.items():
        append(*file_and_text)
    suite = Path('tests/runner/suites.py')
    suite.write_text(STORE_SUITES)
    compile_all()
    reruns('evaluated simulated statistical', 'the first build', count=2)
    for path, (old, new, wanted) in STORE_CHANGES.items():
        Path(path).write_text(Path(path).read_text().replace(old, new))
        compile_all()
        reruns(wanted, f'a change of {path}', count=2)
    suite.write_text(SUITES)
    for path in STORE_FILES:
        os.remove(path)


def test_membership():
    def blamed():
        done = subprocess.run(['tests/runner/membership.py'], capture_output=True, text=True)
        return done.returncode, {line.split()[2] for line in done.stdout.splitlines() if ' FAIL ' in line}

    append('tests/runner/suites.py', '''ITEMS += [Item('membership', ('tests/runner/membership.py',)),
        Item('longer', ('tests/scenarios/run.sh',), 'soak', repeats='first')]\n''')
    report.check(blamed() == (0, set()), 'a complete suite passes')
    strays = {'tests/cli/stray.sh': 'finish\n', 'tests/keys/stray.py': 'sys.exit(report.finish())\n',
              'tests/unit/deep/test_stray.c': 'TEST(a, b)\n', 'scenarios/a/deep/stray.yaml': 'squall: 2\n'}
    for path, text in strays.items():
        append(path, text)
    append('tests/runner/suites.py', '''ITEMS += [Item('homeless', ('tests/new/test.sh',)),
        Item('unselected', ('tests/scenarios/run.sh',), 'soak', repeats='longer')]\n''')
    report.check(blamed() == (1, {*strays, 'homeless', 'unselected'}), f'membership blames {blamed()}')


def test_real_inputs():
    items = {item.name: item for item in suites.items('build/release')}
    tree = inputs.Tree(items.values())
    for name, read, unread in REAL_INPUTS:
        report.check(read in tree.inputs(items[name]), f'{name} lacks the input {read}')
        report.check(unread in tree.files - tree.inputs(items[name]), f'{name} has the input {unread}')
    # A reworded message changes such files, so no long simulation or check of a platform may depend on them.
    for item in (item for item in items.values() if item.keeps_runs or item.covers):
        report.check(tree.inputs(item).isdisjoint(WORDED_FILES), f'{item.name} depends on the wording')


with tempfile.TemporaryDirectory() as work:
    os.chdir(work)
    os.environ['DPKG_ADMINDIR'] = f'{work}/build'
    shutil.copytree(ROOT / 'tests/runner', 'tests/runner', ignore=shutil.ignore_patterns('*test*', 'suites*', 'budg*'))
    shutil.copytree(ROOT / 'tests/tidy', 'tests/tidy', ignore=shutil.ignore_patterns('tidy*', '*.sh'))
    for copied in ('run', 'conftest.py', 'pytest.ini', 'lib.sh', 'report.py', 'tests.mk'):
        shutil.copy(ROOT / 'tests' / copied, 'tests')
    for file_and_text in FILES.items():
        append(*file_and_text)
    os.chmod('.ci/deps.sh', 0o755)
    install()
    commit_and_build(0)
    for test in (test_interruption, test_changes, test_edit_during_run, test_stores, test_membership, test_real_inputs):
        test()
sys.exit(report.finish())
