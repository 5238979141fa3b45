#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares squall's reading of manifests with the objects that Kubernetes' API server has made of them.

    tests/kubernetes/read.py COMPOSE-PRINT [MANIFESTS RECORDING]...

By default it compares defaults.yaml, also in other encodings and layouts, with defaults.json. record_defaults.py
makes recordings."""
import base64
import json
import re
import subprocess
import sys
import tempfile
from fractions import Fraction
from pathlib import Path
from typing import Any, Iterator

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
from report import check, finish  # noqa: E402

APPLIED = {'Deployment', 'StatefulSet', 'Job', 'Pod', 'Service', 'ConfigMap', 'Secret', 'PersistentVolumeClaim',
           'PodDisruptionBudget'}
# The API server adds these, and they change nothing in a simulation.
UNREAD = re.compile(r'''(^|\.)(generation|finalizers|imagePullPolicy|terminationMessage\w+|schedulerName|divisor
    |revisionHistoryLimit|progressDeadlineSeconds|persistentVolumeClaimRetentionPolicy|clusterIPs?|ipFamil\w+|nodePort
    |\w+TrafficPolicy|allocateLoadBalancer\w+|serviceAccount|priority|preemptionPolicy|manualSelector
    |podReplacementPolicy|volumeClaimTemplates\.\d+\.(apiVersion|kind|status))(\.|$)''', re.VERBOSE)
OMITTED = re.compile(r'''(initialDelaySeconds|minReadySeconds|nodePort)=0$
    |(hostNetwork|hostIPC|hostPID|readOnly|publishNotReadyAddresses)=false$''', re.VERBOSE)
UNREAD_BY_KIND = {'Job': r'labels\.|spec\.selector', 'Pod': r'tolerations|enableServiceLinks|requests',
                  'Secret': '^type$'}
UNITS = {'': 1, 'm': Fraction(1, 1000), 'k': 10**3, 'M': 10**6, 'G': 10**9, 'Ki': 2**10, 'Mi': 2**20, 'Gi': 2**30,
         'Ti': 2**40}


def read(path: Path) -> Any:
    result = subprocess.run([sys.argv[1], '--manifests', '-f', str(path)], capture_output=True, text=True, check=True)
    return json.loads(result.stdout)['project']


def leaves(value: Any, path: str = '') -> Iterator[tuple[str, str]]:
    """Leaves out the values that the API server does not tell from absent ones."""
    if isinstance(value, (dict, list)):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from leaves(item, f'{path}.{key}' if path else key)
        return
    text = value if isinstance(value, str) else json.dumps(value)
    quantity = re.fullmatch(r'([\d.]+(?:e-?\d+)?)(\D*)', text)
    if quantity and re.search(r'\.(limits|requests)\.|sizeLimit', path):
        yield path, str(Fraction(quantity[1]) * UNITS[quantity[2]])
    elif value is not None and text != '' and not OMITTED.search(f'{path}={text}'):
        yield path, text


def by_name(objects: list[Any]) -> dict[str, dict[str, str]]:
    """The API server moves a Secret's stringData to its data."""
    for item in objects:
        for key, text in (item.pop('stringData', None) or {}).items():
            item.setdefault('data', {})[key] = base64.b64encode(text.encode()).decode()
    return {f'{item["kind"]} {item["metadata"]["namespace"]}/{item["metadata"]["name"]}': dict(leaves(item))
            for item in objects if item['kind'] in APPLIED}


def is_skipped_hook(fields: dict[str, str]) -> bool:
    return 'install' not in fields.get('metadata.annotations.helm.sh/hook', 'install')


def compare(manifests: Path, recording: Path) -> None:
    ours = by_name(read(manifests) or [])
    theirs = {name: fields for name, fields in by_name(json.loads(recording.read_text())).items()
              if not is_skipped_hook(fields)}
    check(ours.keys() == theirs.keys(), f'{manifests}: only one side has {ours.keys() ^ theirs.keys()}')
    for name in sorted(ours.keys() & theirs.keys()):
        own, real = ours[name], theirs[name]
        unread = UNREAD_BY_KIND.get(name.split()[0], '^$')
        wrong = [f'{path}: {own.get(path)!r} instead of {real.get(path)!r}' for path in sorted(own.keys() | real.keys())
                 if own.get(path) != real.get(path) and
                 (path in own or not (UNREAD.search(path) or re.search(unread, path)))]
        check(not wrong, f'{manifests}: {name}: {wrong}')


def compare_forms(directory: Path) -> None:
    text = (HERE / 'defaults.yaml').read_text()
    wanted = read(HERE / 'defaults.yaml')
    forms = {'bom': text.encode('utf-8-sig'), 'utf-16': text.replace('\n', '\r\n').encode('utf-16'),
             'empty-documents': ('---\n# none\n---\n' + text + '---\n...\n').encode(),
             'twice': (text + '---\n' + text).encode()}
    forms['several-boms'] = text.replace('---\n', '---\n\ufeff').encode('utf-8-sig')
    for name, content in forms.items():
        (directory / name).write_bytes(content)
        check(read(directory / name) == wanted, name)
    for number, document in enumerate(text.split('---\n')):
        path = directory / 'tree' / f'part{number}' / f'object.{("yaml", "YML", "yml")[number]}'
        path.parent.mkdir(parents=True)
        path.write_text(document)
    (directory / 'tree/scenario.yaml').write_text('squall: 2\n')
    (directory / 'tree/README.md').write_text('{{ no manifest\n')
    check(read(directory / 'tree') == wanted, 'a directory')
    # The output of `kubectl get -o json`
    recorded = json.loads((HERE / 'defaults.json').read_text())
    (directory / 'list.json').write_text(json.dumps({'apiVersion': 'v1', 'kind': 'List', 'items': recorded},
                                                    indent='\t'))
    compare(directory / 'list.json', HERE / 'defaults.json')


def main() -> None:
    paths = [Path(path) for path in sys.argv[2:]] or [HERE / 'defaults.yaml', HERE / 'defaults.json']
    for manifests, recording in zip(paths[::2], paths[1::2]):
        compare(manifests, recording)
    with tempfile.TemporaryDirectory() as directory:
        compare_forms(Path(directory))
    sys.exit(finish())


if __name__ == '__main__':
    main()
