# SPDX-License-Identifier: GPL-3.0-or-later
"""Reports the cases of a Python test to the runner, as tests/lib.sh does for shell tests.

A script calls `check` or `skip` for each case, and exits with the result of `finish`."""
import collections
import contextlib
import os
import shutil
import sys
import tempfile
from pathlib import Path

ROOT = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
# A test that this script starts must not report to the same file.
CASE_FILE = os.environ.pop('SQUALL_TEST_CASES', '')
# A place for results files, whose fsync calls take no time there. It may forbid execution.
MEMORY = '/dev/shm' if os.access('/dev/shm', os.W_OK) else None
# Only a long simulation has a store (tests/runner/stores.py).
STORE = os.environ.pop('SQUALL_TEST_STORE', '')
HAS_PASSED_WITH_STORE = bool(STORE) and os.path.exists(f'{STORE}/passed')
PART = os.environ.pop('SQUALL_TEST_PART', '1/1')
counts = collections.Counter()


@contextlib.contextmanager
def workspace(kept=None, parent=None):
    """Yields the directory for a test's runs: `kept`, or else the store, or else a temporary one in `parent`."""
    with tempfile.TemporaryDirectory(dir=parent) as temporary:
        directory = Path(kept or STORE or temporary).resolve()
        directory.mkdir(parents=True, exist_ok=True)
        yield directory


def clear(directory):
    """Makes an empty directory for one case. In a store, it keeps the runs that are there."""
    if not STORE:
        shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(parents=True, exist_ok=True)


def part_of(cases):
    """Returns the cases that this release runs (tests/runner/turns.py)."""
    index, count = map(int, PART.split('/'))
    return cases[len(cases) * (index - 1) // count:len(cases) * index // count]


def record(result, place, text):
    counts[result] += 1
    if CASE_FILE:
        with open(CASE_FILE, 'a', encoding='utf-8', errors='replace') as file:
            file.write(f'{result}\t{place}\t{" ".join(text.split())}\n')


def caller():
    frame = sys._getframe(2)
    return f'{os.path.relpath(frame.f_code.co_filename, ROOT)}:{frame.f_lineno}'


def check(is_ok, text='', place=None):
    """Reports one case, and prints its text if it failed. The default place is the caller's FILE:LINE."""
    if is_ok:
        record('pass', place or '', '')
    else:
        place = place or caller()
        record('fail', place, text.split('\n')[0])
        print(f'{place}: FAIL {text}', flush=True)


def check_each(subjects, failures):
    """Reports one case for each subject. The first word of a failure's text is its subject, which may be a new one."""
    texts = {subject: [] for subject in subjects}
    for failure in failures:
        texts.setdefault(failure.split()[0].rstrip(',:'), []).append(failure)
    for own in texts.values():
        check(not own, '\n'.join(own), caller())


def measured(is_ok, text):
    """Reports a case whose text has figures, which are also printed if it passed."""
    check(is_ok, text, caller())
    if is_ok:
        print(f'ok {text}', flush=True)


def skip(text, reason):
    """CI accepts only the reasons in tests/runner/skips.py."""
    record('skip', caller(), f'{text}: {reason}')
    print(f'{text}: skipped: {reason}', flush=True)


def note(text):
    """The runner prints a note, but counts it as no case."""
    record('note', caller(), text)
    print(f'note: {text}', flush=True)


def finish():
    """Returns the exit status: 0 if there was a case and none failed. Without the runner, it prints the counts."""
    if CASE_FILE:
        record('end', '', '')
    else:
        skips = f', {counts["skip"]} skipped' if counts['skip'] else ''
        print(f'{counts["pass"]} passed, {counts["fail"]} failed{skips}')
    return int(counts['fail'] > 0 or counts['pass'] + counts['skip'] == 0)
