"""Lints: clang-tidy, shellcheck, flake8 and mypy --strict read every file that exempt.txt does not name.
Tests need no type annotations, so mypy skips them.

exempt.txt holds the files that are older than the lints. It only shrinks: where one of them has moved or gone, its line
is changed or removed, and no new file is added.

BUILD/lint has a stamp for each file that was found clean, so a file is read once after each change of it or of the
rules. A header that spoils a file that includes it is therefore found in a new build folder only."""

import concurrent.futures
import hashlib
import os
import re
import subprocess

EXEMPT = 'tests/tidy/exempt.txt'
RULES = ['.clang-tidy', 'tests/tidy/lint.py']
TOPS = ['.ci', 'analysis', 'docs', 'models', 'reports', 'sim', 'tests']
SUFFIXES = {'.c': 'c', '.h': 'c', '.sh': 'shell', '.py': 'python'}
# With this limit of nodes the analyzer is ten times as quick.
C_FLAGS = ['-std=c17', '-xc', '-D_GNU_SOURCE=', '-DHAVE_RAFT', '-DRAFT_VERSION=""', '-DHAVE_DQLITE',
           '-DDQLITE_VERSION=""', '-DSQUALL_COMMIT=""',
           '-DSQUALL_FLAGS=""', '-iquote', '.', '-Isim/include', '-Wreserved-identifier',
           '-Xclang', '-analyzer-config', '-Xclang', 'max-nodes=12000']
# PLACE: TEXT; explanations of clang-tidy, which have no name of a rule behind them, are left out.
COMPLAINT = re.compile(r'(?!.*: note: .*[^]]$)[^ ].*: ')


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


def commands(path: str, build: str) -> list[list[str]]:
    """The lints of one file."""
    kind = language(path)
    if kind == 'c':
        return [['clang-tidy', '--quiet', path, '--', *C_FLAGS]]
    if kind == 'shell':
        return [['shellcheck', '--external-sources', '--format=gcc', path]]
    style = ['flake8', '--isolated', '--max-line-length=120', path]
    types = ['mypy', '--strict', '--ignore-missing-imports', '--disable-error-code=import', '--follow-imports=silent',
             '--no-error-summary', f'--cache-dir={build}/lint/mypy', path]
    return [style] if path.startswith('tests/') else [style, types]


def complaints(command: list[str]) -> list[str]:
    """What one lint says of one file; nothing when it is clean."""
    try:
        done = subprocess.run(command, capture_output=True, text=True)
    except FileNotFoundError:
        return [f'{command[0]} is not installed: make deps-extra']
    if done.returncode == 0:
        return []
    found = [line.replace(os.getcwd() + '/', '') for line in done.stdout.split('\n') if COMPLAINT.match(line)]
    return found or [f'{" ".join(command)}: exit {done.returncode}: {done.stderr.strip()}']


def lint(path: str, rules: bytes, build: str) -> list[str]:
    """Reads one file unless its stamp is fresh; stamps it when it is clean."""
    stamp = os.path.join(build, 'lint', path.replace('/', '+'))
    digest = hashlib.sha256(rules + read(path)).hexdigest()
    if os.path.exists(stamp) and read(stamp) == digest.encode():
        return []
    found = [line for command in commands(path, build) for line in complaints(command)]
    if not found:
        with open(stamp, 'w', encoding='ascii') as file:
            file.write(digest)
    return found


def offences(build: str) -> list[str]:
    """All complaints, and the lines of exempt.txt that are out of date."""
    exempt = set(read(EXEMPT).decode().split())
    rules = b''.join(read(name) for name in RULES)
    files = [os.path.join(root, name) for top in TOPS for root, _, names in os.walk(top) for name in names]
    young = sorted(path for path in files if path not in exempt and language(path))
    os.makedirs(os.path.join(build, 'lint'), exist_ok=True)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        found = [line for lines in pool.map(lambda path: lint(path, rules, build), young) for line in lines]
    return found + [f'{EXEMPT}: {path} is gone: remove its line, or write where the file is now'
                    for path in sorted(exempt) if not os.path.exists(path)]
