# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the programs that a test may run, so that a test that has passed runs again when one of them changes.

They are the binaries that make builds for the test, the servers in build/servers, the commands in PATH that the test
names, and some installed Debian packages. A package counts if it is essential, if it is named like a library, if the
build files name it, or if such a package depends on it.

For example, after an upgrade of libsqlite3-0 or jq, `tests/run --resume` runs all tests again. After an upgrade of only
an editor, it still skips those that have passed."""
import os
import re
import subprocess
from pathlib import Path

from runner.item import ROOT, Item, environment

PACKAGE_DATABASE = Path(os.environ.get('DPKG_ADMINDIR', '/var/lib/dpkg'), 'status')
PACKAGE_LISTS = ('Makefile', 'tests/*.mk', '.ci/servers.sh')
# A program may load these, although its package does not depend on them.
LIBRARY_PREFIXES = ('lib', 'zlib', 'python3', 'golang')
# Each conda package has a list of its files with their hashes, which spares reading gigabytes.
SERVERS = ('bin/*', 'root/**/*', '*/conda-meta/*.json')
BUILD_ID = re.compile(rb'\x04\0\0\0\x14\0\0\0\x03\0\0\0GNU\0.{20}', re.S)
COMMIT = re.compile(rb'\0([0-9a-f]{12})(?=\0)')


def built(item: Item, build: str) -> set[str]:
    """Returns the files of the item's make targets. A target that is not listed here is a file."""
    def main(directory: str) -> list[str]:
        names = ('squall', 'squall-load', 'libvoidstar.so', 'mine.so', '../share/squall/scenario.schema.json')
        return [f'{directory}/{name}' for name in names]

    def matching(*patterns: str) -> list[str]:
        return [f'{build}/{path.name}' for pattern in patterns for path in (ROOT / build).glob(pattern)]

    files = {
        'all': lambda: main(build),
        f'{build}/unit': lambda: [f'{build}/unit', *main(build)],
        'planted': lambda: matching('planted-*.so'),
        'matrix-programs': lambda: matching('broken-*.so', 'matrix-*'),
        'build-debug': lambda: main('build/debug'),
        'build-clang': lambda: main('build/clang/release'),
        'build-plain': lambda: main('build/plain'),
        'build-parent': lambda: main('build/parent/build/release'),
    }
    found = {word for word in item.command if word.startswith(('build/', f'{build}/'))}
    for target in item.targets:
        assert target in files or '/' in target, f'list the files of the make target {target} here'
        found.update(files[target]() if target in files else [target])
    return found


def git(*arguments: str) -> str:
    """Returns '' if the command fails, as it does outside a repository."""
    return subprocess.run(['git', *arguments], cwd=ROOT, capture_output=True, text=True, check=False).stdout


def without_commit(binary: bytes) -> bytes:
    """squall embeds its commit, which also changes the linker's build ID. Neither changes what squall does."""
    def blank(found: re.Match[bytes]) -> bytes:
        return b'\0COMMIT' if git('cat-file', '-t', found[1].decode()) == 'commit\n' else found[0]

    return COMMIT.sub(blank, BUILD_ID.sub(b'', binary, count=1))


def servers() -> list[str]:
    paths = (str(path) for pattern in SERVERS for path in (ROOT / 'build/servers').glob(pattern))
    return [path for path in paths if '/__pycache__' not in path]


def in_path() -> dict[str, str]:
    """Returns the file of each command that a test can call by its name."""
    directories = filter(os.path.isdir, reversed(environment()['PATH'].split(':')))
    return {name: f'{directory}/{name}' for directory in directories for name in os.listdir(directory)}


def packages() -> list[str]:
    """Returns the name and version of each installed package that counts."""
    def names(package: dict[str, str], *fields: str) -> set[str]:
        return {name for field in fields for name in re.findall(r'(?:^|[,|] )([\w.+-]+)', package.get(field, ''))}

    text = PACKAGE_DATABASE.read_text(errors='replace') if PACKAGE_DATABASE.exists() else ''
    entries = (dict(re.findall(r'^([\w-]+): (.*)', entry, re.M)) for entry in text.split('\n\n'))
    others = [package for package in entries if package.get('Status', '').endswith(' installed')]
    wanted = {word for pattern in PACKAGE_LISTS for path in ROOT.glob(pattern)
              for word in re.findall(r'[\w.+-]+', path.read_text())}
    wanted.update(package['Package'] for package in others
                  if package.get('Essential') == 'yes' or package['Package'].startswith(LIBRARY_PREFIXES))
    counted: list[dict[str, str]] = []
    while found := [package for package in others if names(package, 'Package', 'Provides') & wanted]:
        others = [package for package in others if not names(package, 'Package', 'Provides') & wanted]
        counted += found
        wanted.update(name for package in found for name in names(package, 'Depends', 'Pre-Depends'))
    return sorted(f'{package["Package"]} {package["Version"]}' for package in counted)
