#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""The known bugs of a search must not hide a lost write.

    planted_loss.py SQUALL SEARCH

Late in a run, a command erases the store through its own interface. The seeds have some of the faults that the known
bugs need, such as a failover. One of them must fail."""
import json
import os
import re
import sys
import tempfile
from pathlib import Path

from breaks import Lab, groups_of

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

PURGE = r'''bash -c 'exec 3<>/dev/tcp/127.0.0.1/4222
  printf "CONNECT {}\r\nSUB reply 1\r\nPUB \$JS.API.STREAM.PURGE.KV reply 0\r\n\r\n" >&3
  timeout 1 grep -qm1 success <&3' '''
# search: time, command, seeds
PLANTS = {
    'etcd': ('11500ms', "env -i etcdctl del --from-key ''", (13, 15)),
    'nats': ('59s', PURGE, (10, 6)),
    'postgres': ('5800ms', "psql -c 'TRUNCATE kv'", (2, 8)),
    'redis-cluster': ('23500ms', 'redis-cli flushall', (10, 2, 8)),
    'redis-sentinel': ('23500ms', 'redis-cli flushall', (10, 8)),
}


def plant(scenario, time, command):
    store = groups_of(scenario)[0]
    selector = {'role': 'leader', **({'group': store['name']} if 'groups' in scenario['system'] else {})}
    store['options']['commands']['erase'] = command
    scenario['faults'].append(
        {'name': 'erase', 'kind': 'AppChaos', 'signal': 'erase', 'at': time, 'mode': 'all', 'selector': selector})


def finds_loss(lab, count='fail'):
    checks = json.loads((lab.directory / 'form.json').read_text())['outcomes'][0]['checks']
    return any(check['name'] == 'no-lost-acked-write' and check[count] > 0 for check in checks)


def test_stale_read(lab, search):
    """The entry for a deposed leader's reads accepts those, without the help of the other entries."""
    known = [entry for entry in search['knownDefects'] if entry.get('after') == 'leader.deposed-at-failure']
    scenario = lab.load(f'{report.ROOT}/scenarios/servers/nats-stale-read.yaml')
    scenario.update(checks=[{'always': {'invariant': 'no-lost-acked-write'}}], knownDefects=known, thresholds={})
    scenario['faults'] = [{'name': 'isolated', 'kind': 'NetworkChaos', 'action': 'partition',
                           'selector': {'role': 'leader'}, 'at': '6s', 'duration': '20s'}]
    for lab.seed in range(1, 11):
        status, output = lab.run(scenario)
        if finds_loss(lab, 'known') or finds_loss(lab):
            break
    report.check(finds_loss(lab, 'known') and not finds_loss(lab), f'a stale read: exit status {status}\n{output}')


def test(lab, search):
    time, command, seeds = PLANTS[search]
    scenario = lab.load(f'{report.ROOT}/scenarios/servers/{search}-find-bugs.yaml')
    plant(scenario, time, command)
    for lab.seed in seeds:
        status, output = lab.run(scenario)
        if program := lab.missing_program():
            report.skip(search, f'{program} is not installed')
            return
        if status != 0:
            break
    print(f'{search}: seed {lab.seed}: {status}')
    report.check(status == 1 and finds_loss(lab), f'{search}: the lost writes gave the exit status {status}\n{output}')
    if search == 'nats':
        test_stale_read(lab, scenario)


def main():
    with tempfile.TemporaryDirectory() as directory:
        lab = Lab(os.path.abspath(sys.argv[1]), Path(directory))
        if re.search('^process ', lab.call('list', 'models').stdout, re.M):
            test(lab, sys.argv[2])
        else:
            report.skip(sys.argv[2], 'the build omits the model process')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
