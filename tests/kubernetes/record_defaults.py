#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Records the objects that Kubernetes' API server makes of manifests, without storing them.

    record_defaults.py DIRECTORY-OF-PROGRAMS [MANIFESTS OUTPUT]...

By default it records defaults.yaml in defaults.json. The directory has etcd, kubectl and Kubernetes' servers.
The script needs root for a private network namespace."""
import importlib
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent


def objects_of(text: str) -> list[Any]:
    objects = []
    while text.strip():
        value, end = json.JSONDecoder().raw_decode(text.lstrip())
        objects += value['items'] if value['kind'] == 'List' else [value]
        text = text.lstrip()[end:]
    return objects


def create(manifests: str, mode: str) -> list[Any]:
    """kubectl reports the objects that it cannot create, such as custom ones, and prints the others."""
    command = ['kubectl', 'create', f'--dry-run={mode}', '--validate=false', '--output=json', '--recursive',
               '--filename', manifests]
    return objects_of(subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout)


def record(manifests: str, output: str) -> None:
    for namespace in {item['metadata'].get('namespace', 'default') for item in create(manifests, 'client')}:
        subprocess.run(['kubectl', 'create', 'namespace', namespace], capture_output=True, check=False)
    objects = create(manifests, 'server')
    for item in objects:
        item.pop('status', None)
        item['metadata'] = {key: value for key, value in item['metadata'].items()
                            if key not in ('uid', 'creationTimestamp')}
    Path(output).write_text('[\n' + ',\n'.join(json.dumps(item) for item in objects) + '\n]\n')


def main() -> None:
    if sys.argv[1] != '--inside':
        paths = [os.path.abspath(path) for path in sys.argv[1:]]
        os.execvp('unshare', ['unshare', '--net', sys.executable, __file__, '--inside', *paths])
    sys.path.append(str(HERE.parent / 'controllers'))
    paths = sys.argv[3:] or [str(HERE / 'defaults.yaml'), str(HERE / 'defaults.json')]
    with importlib.import_module('record').cluster(sys.argv[2]):
        for manifests, output in zip(paths[::2], paths[1::2]):
            record(manifests, output)


if __name__ == '__main__':
    main()
