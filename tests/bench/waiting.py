#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the wait for an outage table: `import` and `run`, with empty caches and default settings.

    waiting.py SQUALL [OLD_SQUALL] [--only NAME]...

CPU time is that of the whole process tree. squall's progress goes to a pseudo-terminal, where the first row appears.
With OLD_SQUALL, the two tables must have the same findings. `services` compares 10 similar services with 3."""
import argparse
import contextlib
import ctypes
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from search import PR_SET_CHILD_SUBREAPER, ROOT, reap_orphans, reaped_cpu_s

FINDINGS = ('service', 'role', 'kill', 'partition', 'recovery', 'data', 'lost_in')
MAKE_IMAGE = ROOT / 'scenarios/compose/make-image.sh'


def shop(directory):
    shutil.copytree(ROOT / 'tests/bench/waiting/shop', directory, dirs_exist_ok=True)
    subprocess.run([directory / 'build.sh', ROOT], check=True)
    return 'compose.yml'


def etcd(directory):
    shutil.copy(ROOT / 'scenarios/kubernetes/etcd-replicas/manifests.yml', directory)
    subprocess.run([MAKE_IMAGE, '-c', '"Entrypoint": ["etcd"]', directory / 'images', 'etcd', 'etcd'], check=True)
    return 'manifests.yml'


def services(directory, count):
    """Web servers with health checks. The first gets the load."""
    subprocess.run([MAKE_IMAGE, directory / 'images', 'box', 'busybox'], check=True)
    web = {'image': 'box', 'restart': 'always', 'command': ['sh', '-c', 'echo ok >/index.html; exec httpd -f -h /'],
           'healthcheck': {'test': ['CMD', 'wget', '-qO-', 'http://127.0.0.1/'], 'interval': '10s'}}
    members = {name: web for name in 'abcdefghij'[:count]} | {'a': web | {'ports': ['80:80']}}
    (directory / 'compose.yml').write_text(json.dumps({'name': 'services', 'services': members}))
    return 'compose.yml'


def run_on_terminal(command, directory):
    """Returns the time of the first row. A build without early rows shows it at the end."""
    terminal, device = os.openpty()
    first_row, shown = None, b''
    with open(directory / 'summary.txt', 'w') as out, subprocess.Popen(command, cwd=directory, stdout=out,
                                                                       stderr=device):
        os.close(device)
        with contextlib.suppress(OSError):  # the terminal has no writer left
            while chunk := os.read(terminal, 4096):
                shown = shown[-100:] + chunk
                first_row = first_row or (time.monotonic() if b'while killed' in shown else None)
    os.close(terminal)
    return first_row or time.monotonic()


def measure_smoke(title, squall, directory):
    """The caches are warm, as after an edit."""
    before_s = reaped_cpu_s()
    subprocess.run([squall, 'run', 'test.yaml', '--allow-processes', '--restart', '--smoke'], cwd=directory,
                   capture_output=True)
    reap_orphans()
    print(f'{title} with --smoke: {reaped_cpu_s() - before_s:.1f} CPU s')


def measure(title, squall, directory, source, has_smoke=False):
    """Returns the CPU seconds and the findings."""
    with tempfile.TemporaryDirectory() as os.environ['XDG_CACHE_HOME']:
        before_s, began = reaped_cpu_s(), time.monotonic()
        imported = subprocess.run([squall, 'import', source, '--image-path', 'images', '--allow-processes'],
                                  cwd=directory, capture_output=True, check=True)
        (directory / 'test.yaml').write_bytes(imported.stdout)
        import_s = reaped_cpu_s() - before_s
        first_row = run_on_terminal([squall, 'run', 'test.yaml', '--allow-processes', '--restart', '--details',
                                     '--format', 'json=outcome.json'], directory)
        reap_orphans()
        cpu_s, wall_s = reaped_cpu_s() - before_s, time.monotonic() - began
        if has_smoke:
            measure_smoke(title, squall, directory)
    outcome = json.loads((directory / 'outcome.json').read_text())['outcomes'][0]
    findings = [[row[key] for key in FINDINGS] for row in outcome['outages']]
    print(f'{title}: {cpu_s:.1f} CPU s, of which import {import_s:.1f}; first row after {first_row - began:.0f} s, '
          f'end after {wall_s:.0f} s')
    costs = [line for line in (directory / 'summary.txt').read_text().splitlines() if line.startswith('  CPU time ')]
    print(*costs, *(f'  {" ".join(row)}' for row in findings), sep='\n', flush=True)
    return cpu_s, findings


def compare_builds(arguments, name, directory):
    source = {'shop': shop, 'etcd': etcd}[name](directory)
    new_s, new = measure(name, arguments.squall, directory, source, has_smoke=True)
    if not arguments.old_squall:
        return bool(new)
    old_s, old = measure(f'{name}, old build', arguments.old_squall, directory, source)
    print(f'{name}: gain {old_s / new_s:.2f}, {"equal" if old == new else "DIFFERENT"} findings')
    return bool(new) and old == new


def compare_sizes(arguments, _name, directory):
    (few_s, _), (many_s, rows) = (measure(f'{count} services', arguments.squall, directory, services(directory, count))
                                  for count in (3, 10))
    print(f'services: 10 cost {many_s / few_s:.1f} times as much as 3')
    return len(rows) == 10


def main():
    table = {'shop': compare_builds, 'etcd': compare_builds, 'services': compare_sizes}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('squall', type=os.path.abspath)
    parser.add_argument('old_squall', nargs='?', type=os.path.abspath)
    parser.add_argument('--only', action='append', choices=table)
    arguments = parser.parse_args()
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.environ.update(PATH=f'{os.environ["PATH"]}:{ROOT}/build/servers/bin', TERM='xterm')
    os.environ.pop('CI', None)
    is_fine = True
    for name in arguments.only or table:
        with tempfile.TemporaryDirectory() as directory:
            is_fine &= table[name](arguments, name, Path(directory))
    return 0 if is_fine else 1


if __name__ == '__main__':
    sys.exit(main())
