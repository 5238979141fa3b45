#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests squall's verdicts on real replicated stores, in healthy and broken forms.

Each STORE/FORM.yaml is a scenario with one seed, and the .yml files are their bases. With the label `form: healthy`, it
must pass. With `form: broken`, it must fail a check of the replicas or the failover, or the one in its label `check`.
For example, postgres/recycled-wal has a standby that never catches up, so it must fail replicas-agree.

The forms in tests/settings are healthy clusters with production settings. If squall's client cannot use one of them,
its label `doubt` names the cause. It must then get UNKNOWN for that cause, and fail no check or threshold. The file
FORM.advised.yml beside it has the change that squall advises, and must pass.

A form with the label `form: lossy` has a planted mistake. It must fail no-lost-acked-write, and a bundle of that run
must replay with the same digest."""
import argparse
import fnmatch
import functools
import glob
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
import report  # noqa: E402

PASS, FAIL, UNKNOWN, THRESHOLD_CROSSED = 0, 1, 3, 99
CHECKS = {'replicas-agree', 'fails-over', 'process.agrees'}
# These forms must not pass just because squall has tested nothing.
PROVEN = {'healthy': 'replicas-agree', 'fails-over': 'fails-over', 'tls-only': 'fails-over'}
BUILD = Path(report.ROOT) / 'build'
RAFT_SERVER = BUILD / 'replicas/raft-store'
CERTIFICATES = BUILD / 'settings'
GOPATH = '/usr/share/gocode'
REDIS = ('redis-server', 'redis-cli')
REQUIREMENTS = {
    'consul': ('consul',),
    'etcd': ('etcd', 'etcdctl'),
    'haproxy': ('haproxy', 'etcd'),
    'nginx': ('nginx', 'etcd'),
    'postgres': ('postgres',),
    'postgres-logical': ('postgres', '/usr/lib/python3/dist-packages/psycopg2'),
    'pysyncobj': ('/usr/lib/python3/dist-packages/pysyncobj',),
    'raft': ('go', f'{GOPATH}/src/github.com/hashicorp/raft', f'{GOPATH}/src/github.com/hashicorp/raft-boltdb'),
    'redis': REDIS,
    'redis-cluster': REDIS,
    'redis-sentinel': REDIS,
    'valkey': ('valkey-server', 'valkey-cli'),
}
PATH = os.pathsep.join([str(RAFT_SERVER.parent), *os.get_exec_path(), str(BUILD / 'servers/bin')])


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('squall', type=os.path.abspath, metavar='SQUALL')
    parser.add_argument('patterns', nargs='*', metavar='PATTERN',
                        help="a store or a form, such as etcd or '*/fails-over'. The default is all forms")
    parser.add_argument('--omit', default='', metavar='PATTERN', help='leave out the forms that match')
    parser.add_argument('--keep', type=Path, metavar='DIR', help='keep the outputs of each form in DIR/STORE/FORM')
    parser.add_argument('--forms', type=Path, default=HERE, metavar='DIR',
                        help='the directory of the stores, such as tests/settings. The default is tests/replicas')
    options = parser.parse_intermixed_args()
    forms = [f'{path.parent.name}/{path.stem}' for path in options.forms.glob('*/*.yaml')]
    selected = set()
    for pattern in options.patterns or ['*']:
        matches = fnmatch.filter(forms, pattern) + fnmatch.filter(forms, f'{pattern}/*')
        if not matches:
            parser.error(f'no form matches {pattern}. Choose from: {" ".join(sorted(forms))}')
        selected.update(matches)
    return options, sorted(selected.difference(fnmatch.filter(forms, options.omit)))


def is_installed(name):
    if os.path.isabs(name):
        return os.path.exists(name)
    return bool(shutil.which(name, path=PATH) or glob.glob(f'/usr/lib/postgresql/*/bin/{name}'))


def build_raft_server():
    """Returns whether the server was built. Go leaves a program alone that is up to date."""
    result = subprocess.run(['go', 'build', '-trimpath', '-o', RAFT_SERVER, HERE / 'raft/store.go'],
                            env=os.environ | {'GO111MODULE': 'off', 'GOPATH': GOPATH, 'CGO_ENABLED': '0'},
                            capture_output=True, text=True)
    if result.returncode != 0:
        report.check(False, f'raft: go build exited with {result.returncode}\n{result.stderr}')
    return result.returncode == 0


@functools.cache
def write_client_certificate():
    """squall reads a client's certificate from the host. Its issuer has the same fixed key as that of the nodes."""
    CERTIFICATES.mkdir(parents=True, exist_ok=True)
    script = '. "$0/settings/redis-sentinel/certificates.sh"; . "$0/cli/shared/certificates.sh"; certificate "$@"'
    subprocess.run(['bash', '-c', script, HERE.parent, 'client', '20000101', '20900101', 'ca'], cwd=CERTIFICATES,
                   check=True, capture_output=True)


def available_forms(forms):
    for store in sorted({os.path.dirname(form) for form in forms}):
        if missing := [name for name in REQUIREMENTS[store] if not is_installed(name)]:
            report.skip(f'{store} was not run', f'{missing[0]} is not installed')
        elif store != 'raft' or build_raft_server():
            yield from fnmatch.filter(forms, f'{store}/*')


def call(squall, *arguments):
    """Returns the completed process and its CPU seconds."""
    before = os.times()
    result = subprocess.run([squall, *arguments, '--allow-processes'], env=os.environ | {'PATH': PATH},
                            capture_output=True, text=True)
    after = os.times()
    return result, after.children_user + after.children_system - before.children_user - before.children_system


def simulate(squall, scenario, out, *flags):
    """Returns the completed process and its CPU seconds."""
    report.clear(out)
    (out / 'outcome.json').unlink(missing_ok=True)
    result, cpu_s = call(squall, 'run', scenario, '--jobs=1', '--recheck=0%', f'--out={out}',
                         f'--format=json={out}/outcome.json', *flags)
    (out / 'summary.txt').write_text(result.stdout + result.stderr)
    return result, cpu_s


def check_bundle(squall, form, finding):
    """Packs the finding's run. The bundle must fail with the digest of the original run."""
    arguments = shlex.split(finding['replay'])[1:]
    digest = arguments[arguments.index('--expect-hash') + 1]
    with tempfile.TemporaryDirectory() as directory:
        bundle = f'{directory}/lost.tgz'
        packed, pack_s = call(squall, *arguments, '--reruns=0', f'--pack={bundle}')
        result, cpu_s = call(squall, 'replay', bundle, '--reruns=0', '--format=json')
    identical = result.returncode == FAIL and json.loads(result.stdout)['digest'] == digest
    print(f'{form}.bundle', 'identical', 'identical' if identical else 'different', '-', f'{pack_s + cpu_s:.1f}',
          sep='\t', flush=True)
    report.check(identical, f'{form}: its bundle does not repeat the run\n{packed.stderr}{result.stderr}')


def has_doubt(outcome, doubt):
    """Returns whether the outcome names the doubt, and has no failed check or threshold beside it."""
    doubts = {claim['name'].partition(':')[0] for claim in outcome['claims'] if claim['status'] == UNKNOWN}
    return doubt in doubts and all(claim['status'] in (PASS, UNKNOWN) for claim in outcome['claims'])


def check_form(squall, form, scenario, labels, out):
    result, cpu_s = simulate(squall, scenario, out)
    if result.returncode not in (PASS, FAIL, UNKNOWN, THRESHOLD_CROSSED):
        report.check(False, f'{form}: squall exited with {result.returncode}\n{result.stderr}')
        return
    document = json.loads((out / 'outcome.json').read_text())
    outcome, = document['outcomes']
    failed = {finding['check'] for finding in outcome['findings'] if not finding['accepted']}
    truth = labels['form'] + (f' with {labels["doubt"]}' if 'doubt' in labels else '')
    print(form, truth, document['result'], ','.join(sorted(failed)) or '-', f'{cpu_s:.1f}', sep='\t', flush=True)
    if labels['form'] == 'broken':
        status, has_reason = FAIL, not failed.isdisjoint({*CHECKS, labels.get('check')})
    elif labels['form'] == 'lossy':
        status, has_reason = FAIL, 'no-lost-acked-write' in failed
    elif 'doubt' in labels:
        status, has_reason = UNKNOWN, has_doubt(outcome, labels['doubt'])
    else:
        passed = {claim['name'] for claim in outcome['claims'] if claim['kind'] == 'check'}
        status, has_reason = PASS, scenario.stem not in PROVEN or PROVEN[scenario.stem] in passed
    report.check(result.returncode == document['status'] == status and has_reason,
                 f'{form} is {truth}, and got {document["result"]}: {outcome["answer"]["text"]}')
    if labels['form'] == 'lossy' and has_reason:
        check_bundle(squall, form, outcome['findings'][0])


def main():
    options, forms = parse_arguments()
    print('form', 'truth', 'verdict', 'failed_checks', 'cpu_s', sep='\t')
    with report.workspace(options.keep, report.MEMORY) as out:
        for form in available_forms(forms):
            scenario = options.forms / f'{form}.yaml'
            labels = yaml.safe_load(scenario.read_text())['labels']
            if form.startswith('redis-sentinel/tls-'):
                write_client_certificate()
            check_form(options.squall, form, scenario, labels, out / form)
            if 'doubt' in labels:
                advised = f'{form}.advised'
                check_form(options.squall, advised, options.forms / f'{advised}.yml', {'form': 'healthy'},
                           out / advised)
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
