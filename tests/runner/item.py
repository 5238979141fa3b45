# SPDX-License-Identifier: GPL-3.0-or-later
"""An item is one command that reports cases. This module runs an item and reads its cases."""
import contextlib
import functools
import hashlib
import os
import re
import resource
import shutil
import signal
import subprocess
import tempfile
import time
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SYSTEM_PATH = '/usr/bin:/bin:/usr/sbin:/sbin:/usr/local/bin:/usr/local/sbin'
# These come from the caller's PATH, because the system's versions can be too old.
TOOLCHAIN = ('cc', 'gcc', 'c++', 'g++', 'gcov', 'node', 'npm')
# These let micromamba and npm reach their registries.
NETWORK_VARIABLES = (r'(CONDA|MAMBA)\w*|SSL_CERT_\w+|\w+_CA_BUNDLE|\w+_(proxy|PROXY)|NODE_EXTRA_CA_CERTS|'
                     r'(npm_config|NPM_CONFIG)_\w+')
# Tests inherit only these variables.
INHERITED = re.compile(r'HOME|USER|LOGNAME|TMPDIR|XDG_CACHE_HOME|CCACHE_DIR|CC|EMULATED|SQUALL_UPDATE_SNAPSHOTS|KINDS|'
                       f'MIRROR|MACHINES_LOG|{NETWORK_VARIABLES}')
GRACE_S = 5  # between SIGTERM, which lets a script remove its files, and SIGKILL


@dataclass(frozen=True)
class Item:
    name: str
    command: tuple
    tier: str = 'check'
    targets: tuple = ('all',)  # of make
    source: str = ''  # the file that selects this item
    seconds: float = 0  # of CPU time, as last measured
    reports_cases: bool = True  # if not, the exit status is the only case
    is_alone: bool = False  # nothing runs beside it, as when it measures real CPU time
    is_smoke: bool = False  # it belongs to `smoke`, as all of the tier `quick` does
    is_too_long: bool = False  # it belongs to `soak-too-long`
    is_reworded: bool = False  # it belongs to `reworded`
    is_deferred: bool = False  # `release` omits it, because it is the turn of other items
    repeats: str = ''  # it is that item with more or fewer seeds, so `release` omits it
    reads_records: bool = False  # it judges the results of other items, so no pass is kept
    reads: tuple = ()  # inputs that inputs.py cannot find, because no script names them
    keeps_runs: bool = False  # it has a store (stores.py)
    covers: tuple = ()  # of squall's code, only these paths can discard its pass; () means all (covered.py)
    line: int = 0  # only the case at this line of the source counts

    def home(self) -> str:
        """Returns the file whose directory gives the areas. Pages lie all over the tree, so their script counts."""
        if self.source and not self.source.endswith('.md'):
            return self.source
        return next((word for word in self.command if word.startswith('tests/')), '')

    def cases(self) -> object:
        """Returns what selects the cases, apart from the command."""
        return self.line, self.reports_cases

    def resolve(self):
        """Returns the command, and the skips that are known before it runs."""
        return self.command, []


@dataclass
class Result:
    name: str
    key: str = ''  # the fingerprint of what was tested
    passed: int = 0
    failures: list = field(default_factory=list)  # "FILE:LINE: text"
    skips: list = field(default_factory=list)  # "text: reason"
    notes: list = field(default_factory=list)
    cpu_s: float = 0
    wall_s: float = 0
    is_resumed: bool = False


@functools.cache
def toolchain():
    """Returns a directory with links to the tools. Its name follows from the links, so they never change."""
    links = {name: os.path.realpath(path) for name in TOOLCHAIN if (path := shutil.which(name))}
    directory = ROOT / 'build/toolchains' / hashlib.sha256(repr(links).encode()).hexdigest()[:16]
    directory.mkdir(parents=True, exist_ok=True)
    for name, target in links.items():
        with contextlib.suppress(FileExistsError):
            (directory / name).symlink_to(target)
    return directory


def environment():
    inherited = {name: value for name, value in os.environ.items() if INHERITED.fullmatch(name)}
    return {**inherited, 'PATH': f'{toolchain()}:{SYSTEM_PATH}:{ROOT}/build/servers/bin', 'LC_ALL': 'C.UTF-8',
            'TZ': 'UTC', 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONNOUSERSITE': '1',
            'DOCKER_HOST': 'unix:///dev/null'}  # an unknown image name must not reach the developer's daemon


def session_members(session):
    """Returns the live processes of a session. Unlike a process group, it includes what runs under `timeout`."""
    members = []
    for pid in (int(name) for name in os.listdir('/proc') if name.isdigit()):
        with contextlib.suppress(OSError):
            if os.getsid(pid) == session and Path(f'/proc/{pid}/stat').read_bytes().rsplit(b') ', 1)[1][:1] != b'Z':
                members.append(pid)
    return members


def end_session(process):
    """Ends an item's command and all that it has left running."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        deadline = time.monotonic() + GRACE_S
        signalled = set()
        while (members := session_members(process.pid)) and time.monotonic() < deadline:
            # Processes that start after SIGTERM belong to a script's cleanup.
            for pid in members if number == signal.SIGKILL or not signalled else ():
                with contextlib.suppress(OSError):
                    os.kill(pid, number)
            signalled.update(members)
            time.sleep(0.02)
        if not members:
            break
    process.wait()


def call(command, variables, log, timeout_s):
    """Returns the exit status, or None after a timeout."""
    with open(log, 'wb') as output:
        process = subprocess.Popen(command, cwd=ROOT, env={**environment(), **variables}, stdin=subprocess.DEVNULL,
                                   stdout=output, stderr=subprocess.STDOUT, start_new_session=True)
    try:
        return process.wait(timeout_s)
    except subprocess.TimeoutExpired:
        return None
    finally:
        end_session(process)


def statement_lines(script, line):
    """Returns the first line of the command at this line, and the last line of the top-level statement around it."""
    lines = (ROOT / script).read_text().splitlines(keepends=True)
    first = last = min(line, len(lines))
    while first > 1 and lines[first - 2].endswith('\\\n'):
        first -= 1
    while last < len(lines) and (lines[last - 1].endswith('\\\n') or subprocess.run(
            ['bash', '-n'], input=''.join(lines[:last]), text=True, capture_output=True, check=False).stderr):
        last += 1
    return first, last


def cases_at(cases, first, last):
    """Bash assigns a command of several lines to one of them, so this takes the first line that has cases."""
    lines = [int(place.rpartition(':')[2]) for _, place, _ in cases]
    wanted = min((line for line in lines if first <= line <= last), default=None)
    return [case for case, line in zip(cases, lines) if line == wanted]


def run_cases(item, store, command, log, timeout_s):
    """Returns the result, place and text of each case. A command that did not end properly adds a failed case."""
    with tempfile.NamedTemporaryFile('r', prefix='cases.', encoding='utf-8', errors='replace', newline='\n') as file:
        variables = {'SQUALL_TEST_CASES': file.name, 'SQUALL_TEST_STORE': str(store or '')}
        if item.line:
            first, last = statement_lines(item.source, item.line)
            variables['SQUALL_TEST_LAST_LINE'] = str(last)
        status = call(command, variables, log, timeout_s)
        rows = [(line.rstrip('\n').split('\t', 2) + ['', ''])[:3] for line in file]
    cases = [row for row in rows if row[0] != 'end']
    has_failure = any(row[0] == 'fail' for row in cases)
    after = f', after the case at {cases[-1][1]}' if cases and cases[-1][1].rstrip(':0') else ''
    if item.line:
        cases = cases_at(cases, first, last)
    if status is None:
        problem = f'timeout after {timeout_s:g} s{after}'
    elif not item.reports_cases:
        cases, problem = ([], f'exit status {status}') if status else ([['pass', '', '']], '')
    elif not rows or rows[-1][0] != 'end':
        problem = f'ended early with exit status {status}{after}'
    elif not cases:
        problem = 'reported no case'
    else:
        problem = f'exit status {status}' if status and not has_failure else ''
    return cases + [['fail', item.source or command[0], problem]] * bool(problem)


def children_cpu_s():
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run(item, key, store, log, timeout_s):
    cpu_s, wall_s = children_cpu_s(), time.monotonic()
    command, skips = item.resolve()
    result = Result(item.name, key, skips=skips)
    log.write_text('')
    for outcome, place, text in run_cases(item, store, command, log, timeout_s) if command else []:
        if outcome == 'pass':
            result.passed += 1
        elif outcome == 'skip':
            result.skips.append(text)
        elif outcome == 'note':
            result.notes.append(text)
        else:
            result.failures.append(f'{place}: {text}')
    result.cpu_s, result.wall_s = children_cpu_s() - cpu_s, time.monotonic() - wall_s
    return result
