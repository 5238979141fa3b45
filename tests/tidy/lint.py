"""Lints: clang-tidy, shellcheck, flake8 and mypy --strict read every file that exempt.txt does not name.
Tests and the scripts of scenarios need no type annotations, so mypy skips them.

exempt.txt holds the files that are older than the lints. It only shrinks: where one of them has moved or gone, its line
is changed or removed, and no new file is added.

A clean file gets a stamp in the user's cache, which all clones share. The stamp's name is a hash of the command, the
tool's version, the rules, the file and all that it includes."""

import concurrent.futures
import contextlib
import functools
import hashlib
import os
import re
import shutil
import subprocess
import sysconfig
import tempfile
import time
from pathlib import Path

EXEMPT = 'tests/tidy/exempt.txt'
RULES = ['.clang-tidy', 'tests/tidy/lint.py']
TOPS = ['.ci', 'analysis', 'docs', 'models', 'reports', 'scenarios', 'sim', 'tests']
SUFFIXES = {'.c': 'c', '.h': 'c', '.sh': 'shell', '.py': 'python'}
STAMPS = Path(os.environ.get('XDG_CACHE_HOME') or Path.home() / '.cache', 'squall-lint')
STAMP_AGE_S_MAX = 30 * 86400  # since its last use
BATCH_FILES = 20
TOPIC_LIBRARY = 'tests/cli/lib.sh'
# With this limit of nodes the analyzer is ten times as quick.
C_FLAGS = ['-std=c23', '-xc', '-D_GNU_SOURCE=', '-DHAVE_RAFT', '-DRAFT_VERSION=""', '-DHAVE_DQLITE',
           '-DDQLITE_VERSION=""', '-DSQUALL_COMMIT=""',
           '-DSQUALL_FLAGS=""', '-iquote', '.', '-Isim/include', '-Wreserved-identifier',
           '-Xclang', '-analyzer-config', '-Xclang', 'max-nodes=12000']
# Code for arm64 is read with the cross compiler's headers. Other libraries have the same headers for every CPU.
ARM64_FLAGS = ['--target=aarch64-linux-gnu', '-fsigned-char', '-isystem', '/usr/aarch64-linux-gnu/include',
               '-idirafter', '/usr/include']
# How a file names another one, the suffix of that name, and where it is searched after the file's own directory.
INCLUDES = {
    'c': (r'^\s*#\s*include\s*["<]([^">]+)', '', ['.', 'sim/include', '/usr/local/include', '/usr/include',
                                                  f'/usr/include/{sysconfig.get_config_var("MULTIARCH")}']),
    'shell': (r'(?:source=|^\s*\. )([\w./-]+)', '', ['.']),
    'python': (r'^\s*(?:from|import) (\w+)', '.py', []),
}
# PLACE: TEXT; explanations of clang-tidy, which have no name of a rule behind them, are left out.
COMPLAINT = re.compile(r'(?!.*: note: .*[^]]$)[^ ].*: ')

Command = tuple[str, ...]  # the word FILES stands for the files


def read(path: str) -> bytes:
    with open(path, 'rb') as file:
        return file.read()


def language(path: str) -> str:
    """'c', 'shell', 'python', or '' for what no lint reads."""
    suffix = os.path.splitext(path)[1]
    if suffix:
        return SUFFIXES.get(suffix, '')
    first = read(path).split(b'\n')[0]
    return '' if not first.startswith(b'#!') else 'python' if b'python' in first else 'shell'


def commands(path: str, build: str) -> list[Command]:
    """The lints of one file."""
    kind = language(path)
    if kind == 'c':
        return [('clang-tidy-22', '--quiet', 'FILES', '--', *C_FLAGS, *(ARM64_FLAGS if 'aarch64' in path else []))]
    if kind == 'shell':
        return [('shellcheck', '--external-sources', '--format=gcc', 'FILES')]
    style = ('flake8', '--isolated', '--jobs=1', '--max-line-length=120', 'FILES')
    types = ('mypy', '--strict', '--ignore-missing-imports', '--disable-error-code=import', '--follow-imports=silent',
             '--no-error-summary', f'--cache-dir={build}/lint/mypy', 'FILES')
    return [style] if path.startswith(('tests/', 'scenarios/')) else [style, types]


@functools.cache
def scan(path: str, kind: str) -> tuple[bytes, list[str]]:
    """The hash of a file, and every file that one of its includes can mean."""
    pattern, suffix, directories = INCLUDES[kind]
    text = read(path)
    candidates = [os.path.normpath(os.path.join(directory, name.decode() + suffix))
                  for name in re.findall(pattern.encode(), text, re.M)
                  for directory in (os.path.dirname(path), *directories)]
    return hashlib.sha256(path.encode() + b'\0' + text).digest(), [*filter(os.path.isfile, candidates)]


@functools.cache
def rules_of(command: Command) -> bytes:
    version = subprocess.run([command[0], '--version'], capture_output=True, check=True).stdout
    return hashlib.sha256(repr((command, version, [*map(read, RULES)])).encode()).digest()


def stamp_of(command: Command, path: str) -> Path:
    kind, hashes, pending = language(path), {}, [path]
    while pending:
        if (name := pending.pop()) not in hashes:
            hashes[name], included = scan(name, kind)
            pending += included
    return STAMPS / hashlib.sha256(rules_of(command) + b''.join(hashes.values())).hexdigest()


def outline(script: str) -> str:
    """Only the variables that a script sets and reads. shellcheck takes over a second for the whole of TOPIC_LIBRARY,
    in each topic that sources it."""
    assigned = set(re.findall(r'^\s*(?:export )?(\w+)=', script, re.M))
    used = set(re.findall(r'\$\{?([a-zA-Z_]\w*)', script))
    return ''.join([*(f'{name}=$(:)\n' for name in sorted(assigned)), *(f': "${name}"\n' for name in sorted(used))])


def complaints(command: Command, stamps: dict[str, Path]) -> list[str]:
    """What one lint says of some files. If it says nothing, they get their stamps."""
    place = command.index('FILES')
    words = [*command[:place], *map(os.path.abspath, stamps), *command[place + 1:]]
    with tempfile.TemporaryDirectory() as outlines:
        if is_shell := command[0] == 'shellcheck':  # it searches its working directory first
            Path(outlines, TOPIC_LIBRARY).parent.mkdir(parents=True)
            Path(outlines, TOPIC_LIBRARY).write_text(outline((read('tests/lib.sh') + read(TOPIC_LIBRARY)).decode()))
            words.append(f'--source-path={os.getcwd()}')
        done = subprocess.run(words, cwd=outlines if is_shell else None, capture_output=True, text=True)
    if done.returncode == 0:
        for stamp in stamps.values():
            stamp.touch()
        return []
    found = [line.replace(os.getcwd() + '/', '') for line in done.stdout.split('\n') if COMPLAINT.match(line)]
    return found or [f'{command[0]} {" ".join(stamps)}: exit {done.returncode}: {done.stderr.strip()}']


def run(lints: list[tuple[Command, str]]) -> list[str]:
    """Runs each command on its file, unless the pair has a stamp."""
    STAMPS.mkdir(parents=True, exist_ok=True)
    if missing := [tool for tool in {command[0] for command, _ in lints} if not shutil.which(tool)]:
        return [f'{tool} is not installed: make deps-extra' for tool in missing]
    batches: dict[tuple[Command, object], dict[str, Path]] = {}
    for index, (command, path) in enumerate(lints):
        if (stamp := stamp_of(command, path)).exists():
            stamp.touch()
        else:
            # In a second file, clang-tidy's analyzer misses va_start. mypy refuses two modules of one name.
            is_single = path.endswith('.c') or b'va_start' in read(path) or command[0] == 'mypy'
            batches.setdefault((command, path if is_single else index // BATCH_FILES), {})[path] = stamp
    for stamp in STAMPS.iterdir():
        with contextlib.suppress(FileNotFoundError):
            if stamp.stat().st_mtime < time.time() - STAMP_AGE_S_MAX:
                stamp.unlink()
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        jobs = [pool.submit(complaints, command, batch) for (command, _), batch in batches.items()]
    return [line for job in jobs for line in job.result()]


def offences(build: str) -> list[str]:
    """All complaints, and the lines of exempt.txt that are out of date."""
    exempt = set(read(EXEMPT).decode().split())
    listed = subprocess.run(['git', 'ls-files', '-co', '--exclude-standard', *TOPS], capture_output=True, text=True,
                            check=True).stdout.splitlines()
    young = [path for path in listed if path not in exempt and os.path.isfile(path) and language(path)]
    young.sort(key=lambda path: os.path.splitext(path)[1])
    return run([(command, path) for path in young for command in commands(path, build)]) + [
        f'{EXEMPT}: {path} is gone: remove its line, or write where the file is now'
        for path in sorted(exempt) if not os.path.exists(path)]
