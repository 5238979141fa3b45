"""Runs the pods of a Kubernetes that has no nodes: the command of each, with its environment, but no container.

Ends with the only job that there is: with status 0 when it is complete, and 1 when it has failed."""

import json
import os
import re
import subprocess
import sys
import time
from typing import Any


def kubectl(*arguments: str) -> str:
    return subprocess.run(['kubectl', *arguments], capture_output=True, text=True, check=True).stdout


def items(kind: str) -> list[dict[str, Any]]:
    found: list[dict[str, Any]] = json.loads(kubectl('get', kind, '-o', 'json'))['items']
    return found


def environment(pod: dict[str, Any]) -> dict[str, str]:
    """Of its container: values, and labels or annotations of the pod."""
    variables = dict(os.environ)
    for entry in pod['spec']['containers'][0].get('env', []):
        source = entry.get('valueFrom', {}).get('fieldRef', {}).get('fieldPath', '')
        field = re.fullmatch(r"metadata\.(labels|annotations)\['(.*)'\]", source)
        variables[entry['name']] = pod['metadata'][field[1]][field[2]] if field else entry['value']
    return variables


def tell(pod: dict[str, Any], status: int) -> None:
    """How its container has ended."""
    container = pod['spec']['containers'][0]
    state = {'name': container['name'], 'image': container['image'], 'imageID': '', 'ready': False, 'restartCount': 0,
             'state': {'terminated': {'exitCode': status if status >= 0 else 128 - status}}}
    told = {'status': {'phase': 'Failed' if status else 'Succeeded', 'containerStatuses': [state]}}
    kubectl('patch', 'pod', pod['metadata']['name'], '--subresource=status', '--type=merge', '-p', json.dumps(told))


def main() -> int:
    running: dict[str, tuple[dict[str, Any], subprocess.Popen[bytes]]] = {}
    while True:
        for pod in items('pods'):
            name = pod['metadata']['name']
            if pod['status'].get('phase') == 'Pending' and name not in running:
                command = pod['spec']['containers'][0]['command']
                running[name] = pod, subprocess.Popen(command, env=environment(pod))
        for pod, process in running.values():
            if process.poll() is not None and pod['status']['phase'] == 'Pending':
                tell(pod, process.returncode)
                pod['status']['phase'] = 'told'
        ends = [condition['type'] for job in items('jobs') for condition in job['status'].get('conditions', [])]
        if 'Complete' in ends or 'Failed' in ends:
            return 0 if 'Complete' in ends else 1
        time.sleep(0.2)


if __name__ == '__main__':
    sys.exit(main())
