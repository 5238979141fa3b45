#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs cases.yaml on Kubernetes' API server and controller manager, and writes what happened to recorded.json.

    record.py DIRECTORY-OF-PROGRAMS [CASE...]

`make record-controllers` starts it. It needs root for a private network namespace, and takes 9 minutes. A busy
machine delays the events, so record on an idle one. No kubelet runs. This script gives each pod a machine of its own,
and reports the states of pods and machines."""
import datetime
import json
import os
import queue
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from http.client import HTTPResponse, HTTPSConnection
from pathlib import Path
from typing import Any, Callable, Iterator

import yaml

HERE = Path(__file__).resolve().parent
SERVER = '127.0.0.1:6443'
READY_S, STOP_S, JOB_S, HEARTBEAT_S = 12, 6, 6, 10
CONTROLLERS = ('statefulset', 'deployment', 'replicaset', 'job', 'disruption', 'node-lifecycle', 'taint-eviction',
               'pod-garbage-collector')
LABELS = {'app': 'app'}
TLS = ssl._create_unverified_context()
IDLE: queue.SimpleQueue[HTTPSConnection] = queue.SimpleQueue()
Json = dict[str, Any]


def request(connection: HTTPSConnection, method: str, path: str, body: Json | None = None) -> HTTPResponse:
    kind = 'strategic-merge-patch+json' if method == 'PATCH' else 'json'
    connection.request(method, path, None if body is None else json.dumps(body),
                       {'Authorization': 'Bearer own', 'Content-Type': f'application/{kind}'})
    return connection.getresponse()


def call(method: str, path: str, body: Json | None = None) -> bytes:
    """It reuses connections, because handshakes would delay the controllers on a small machine."""
    try:
        connection = IDLE.get_nowait()
    except queue.Empty:
        connection = HTTPSConnection(SERVER, context=TLS)
    response = request(connection, method, path, body)
    data = response.read()
    IDLE.put(connection)
    if response.status >= 300:
        raise ConnectionError(f'{method} {path}: {data!r}')
    return data


def stamp(has_fraction: bool = False) -> str:
    now = datetime.datetime.now(datetime.timezone.utc)
    return now.strftime('%Y-%m-%dT%H:%M:%S' + ('.%fZ' if has_fraction else 'Z'))


def later(seconds: float, action: Callable[[], None]) -> None:
    timer = threading.Timer(seconds, action)
    timer.daemon = True
    timer.start()


@dataclass
class Pod:
    name: str
    path: str
    machine: str
    label: str  # in the recording
    is_broken: bool
    is_ready: bool = False
    is_terminating: bool = False
    is_gone: bool = False
    is_lost: bool = False

    def beat(self) -> None:
        call('PATCH', f'/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{self.machine}',
             {'spec': {'renewTime': stamp(True)}})

    def keep_beating(self) -> None:
        if self.is_gone:
            call('DELETE', f'/api/v1/nodes/{self.machine}')
            return
        if not self.is_lost:
            self.beat()
        later(HEARTBEAT_S, self.keep_beating)

    def report_machine(self) -> None:
        condition = {'type': 'Ready', 'status': 'True', 'lastHeartbeatTime': stamp(), 'lastTransitionTime': stamp()}
        call('PATCH', f'/api/v1/nodes/{self.machine}/status', {'status': {'conditions': [condition]}})

    def report(self, is_ready: bool) -> None:
        if not (self.is_lost or self.is_terminating or self.is_gone):
            condition = {'type': 'Ready', 'status': str(is_ready), 'lastTransitionTime': stamp()}
            call('PATCH', f'{self.path}/status', {'status': {'phase': 'Running', 'conditions': [condition]}})

    def end_job(self) -> None:
        state = {'terminated': {'exitCode': int(self.is_broken), 'finishedAt': stamp()}}
        container = {'name': 'app', 'image': 'app', 'imageID': '', 'ready': False, 'restartCount': 0, 'state': state}
        call('PATCH', f'{self.path}/status',
             {'status': {'phase': 'Failed' if self.is_broken else 'Succeeded', 'containerStatuses': [container]}})

    def start(self) -> None:
        later(READY_S, lambda: self.report(not self.is_broken))
        self.report(False)

    def schedule(self, is_job: bool) -> None:
        if is_job:
            later(JOB_S, self.end_job)
        else:
            self.start()
        call('POST', '/api/v1/nodes', {'metadata': {'name': self.machine}})
        self.report_machine()
        call('POST', '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases',
             {'metadata': {'name': self.machine}, 'spec': {'renewTime': stamp(True)}})
        call('POST', f'{self.path}/binding',
             {'metadata': {'name': self.name}, 'target': {'kind': 'Node', 'name': self.machine}})
        self.keep_beating()

    def remove(self) -> None:
        if not self.is_lost and not self.is_gone:
            call('DELETE', self.path, {'gracePeriodSeconds': 0})

    def lose(self, seconds: int) -> None:
        self.is_lost = True
        self.beat()
        later(seconds, self.come_back)

    def come_back(self) -> None:
        self.is_lost = False
        self.beat()
        self.report_machine()
        if self.is_terminating:
            self.remove()
        else:
            self.start()


def workload(case: Json) -> tuple[str, Json]:
    """The path of its collection, with {} for the namespace, and the manifest."""
    keys = case['controller']
    kind = keys['kind']
    pod: Json = {'containers': [{'name': 'app', 'image': 'app'}],
                 'restartPolicy': 'Never' if kind == 'Job' else 'Always'}
    if 'tolerationSeconds' in keys:
        pod['tolerations'] = [{'key': 'node.kubernetes.io/unreachable', 'operator': 'Exists', 'effect': 'NoExecute',
                               'tolerationSeconds': keys['tolerationSeconds']}]
    metadata = {'name': 'app', 'labels': LABELS}
    if kind == 'Pod':
        return '/api/v1/namespaces/{}/pods', {'metadata': metadata, 'spec': pod}
    plain = ('podManagementPolicy', 'minReadySeconds', 'backoffLimit', 'parallelism')
    spec = {key: keys[key] for key in plain if key in keys}
    spec['template'] = {'metadata': {'labels': LABELS}, 'spec': pod}
    if kind == 'Job':
        spec['completions'] = case['replicas']
        return '/apis/batch/v1/namespaces/{}/jobs', {'metadata': metadata, 'spec': spec}
    strategy = {'type': keys['strategy']} if 'strategy' in keys else {}
    if rolling := {key: keys[key] for key in ('maxSurge', 'maxUnavailable', 'partition') if key in keys}:
        strategy['rollingUpdate'] = rolling
    spec |= {'replicas': case['replicas'], 'selector': {'matchLabels': LABELS},
             'strategy' if kind == 'Deployment' else 'updateStrategy': strategy}
    return f'/apis/apps/v1/namespaces/{{}}/{kind.lower()}s', {'metadata': metadata, 'spec': spec}


class Case:
    def __init__(self, name: str, case: Json) -> None:
        self.name, self.case, self.kind = name, case, case['controller']['kind']
        self.pods: dict[str, Pod] = {}  # by UID, in the order of creation
        self.events: list[tuple[float, str, str]] = []
        self.has_started = threading.Event()
        self.revision = 0
        self.is_over = False
        self.drains: list[subprocess.Popen[bytes]] = []

    def note(self, pod: Pod, event: str) -> None:
        self.events.append((time.monotonic(), pod.label, event))

    def add_pod(self, metadata: Json) -> None:
        revision = int(metadata.get('annotations', {}).get('revision', 0))
        name = metadata['name']
        pod = Pod(name, f'/api/v1/namespaces/{self.name}/pods/{name}', f'{self.name}-{len(self.pods)}',
                  f'{name if self.kind == "StatefulSet" else "app"}@{revision}',
                  self.case.get('broken', False) and (revision > 0 or self.kind == 'Job'))
        self.pods[metadata['uid']] = pod
        self.note(pod, 'created')
        later(0, lambda: pod.schedule(self.kind == 'Job'))

    def on_change(self, change: Json) -> None:
        metadata = change['object']['metadata']
        if metadata['uid'] not in self.pods:
            self.add_pod(metadata)
        pod = self.pods[metadata['uid']]
        is_ready = any(condition['type'] == 'Ready' and condition['status'] == 'True'
                       for condition in change['object']['status'].get('conditions', []))
        if is_ready != pod.is_ready and not pod.is_terminating:
            pod.is_ready = is_ready
            self.note(pod, 'ready' if is_ready else 'unready')
        if 'deletionTimestamp' in metadata and not pod.is_terminating:
            pod.is_terminating = True
            self.note(pod, 'terminating')
            later(STOP_S, pod.remove)
        if change['type'] == 'DELETED':
            pod.is_gone = True
            self.note(pod, 'gone')
        if self.kind == 'Job' or sum(other.is_ready for other in self.pods.values()) == self.case['replicas']:
            self.has_started.set()

    def watch(self, stream: HTTPResponse) -> None:
        for line in stream:
            if self.is_over:
                return
            self.on_change(json.loads(line))

    def inject(self, step: Json) -> None:
        pods = [pod for pod in self.pods.values() if not pod.is_gone]
        if self.kind == 'StatefulSet':
            chosen = [pod for index in step.get('pods', []) for pod in pods if pod.name == f'app-{index}']
        else:
            chosen = [pods[index] for index in step.get('pods', [])]
        if step['action'] == 'rollout':
            self.revision += 1
            call('PATCH', workload(self.case)[0].format(self.name) + '/app',
                 {'spec': {'template': {'metadata': {'annotations': {'revision': str(self.revision)}}}}})
        elif step['action'] == 'drain':
            self.drains.append(subprocess.Popen(['kubectl', 'drain', *(pod.machine for pod in chosen)],
                                                stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        for pod in chosen:
            if step['action'] == 'delete':
                call('DELETE', pod.path)
            elif step['action'] == 'node-loss':
                pod.lose(step['duration'])

    def run(self) -> list[str]:
        call('POST', '/api/v1/namespaces', {'metadata': {'name': self.name}})
        stream = request(HTTPSConnection(SERVER, context=TLS), 'GET',
                         f'/api/v1/namespaces/{self.name}/pods?watch=1&resourceVersion=0&timeoutSeconds=1200')
        threading.Thread(target=self.watch, args=[stream], daemon=True).start()
        if 'budget' in self.case:
            call('POST', f'/apis/policy/v1/namespaces/{self.name}/poddisruptionbudgets',
                 {'metadata': {'name': 'app'}, 'spec': self.case['budget'] | {'selector': {'matchLabels': LABELS}}})
        path, manifest = workload(self.case)
        call('POST', path.format(self.name) + '?fieldValidation=Strict', manifest)
        if not self.has_started.wait(120):
            raise TimeoutError(f'{self.name}: the pods did not become ready')
        origin = self.events[-1][0]
        for step in self.case['steps']:
            time.sleep(max(0, origin + step['at'] - time.monotonic()))
            self.inject(step)
        time.sleep(max(0, origin + self.case['seconds'] - time.monotonic()))
        lines = [f'{at - origin:.1f} {label} {event}' for at, label, event in self.events]
        self.is_over = True
        for pod in self.pods.values():
            pod.is_gone = True
        for drain in self.drains:
            drain.terminate()
            drain.wait()
        return lines


def start_servers(servers: list[subprocess.Popen[bytes]]) -> None:
    def start(*command: str) -> None:
        with open(f'{command[0]}.log', 'wb') as log:
            servers.append(subprocess.Popen(command, stdout=log, stderr=log))

    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    subprocess.run(['openssl', 'genrsa', '-out', 'accounts.key', '2048'], check=True, capture_output=True)
    Path('tokens.csv').write_text('own,own,own,system:masters\n')
    Path('config').write_text(json.dumps({
        'apiVersion': 'v1', 'kind': 'Config', 'current-context': 'own',
        'users': [{'name': 'own', 'user': {'token': 'own'}}],
        'clusters': [{'name': 'own', 'cluster': {'server': f'https://{SERVER}', 'insecure-skip-tls-verify': True}}],
        'contexts': [{'name': 'own', 'context': {'cluster': 'own', 'user': 'own'}}]}))
    os.environ.update(KUBECONFIG=os.path.abspath('config'), HOME=os.getcwd())
    start('etcd', '--data-dir=etcd')
    start('kube-apiserver', '--etcd-servers=http://127.0.0.1:2379', '--bind-address=127.0.0.1',
          '--advertise-address=127.0.0.1', '--cert-dir=certificates',
          '--service-account-key-file=accounts.key', '--service-account-signing-key-file=accounts.key',
          '--service-account-issuer=https://127.0.0.1', '--disable-admission-plugins=ServiceAccount',
          '--token-auth-file=tokens.csv', '--authorization-mode=AlwaysAllow', '--service-cluster-ip-range=10.96.0.0/24')
    for _ in range(180):
        try:
            call('GET', '/readyz')
            break
        except OSError:
            time.sleep(1)
    # The cases run side by side, so the limits on the rates of requests and evictions must not couple them.
    start('kube-controller-manager', '--kubeconfig=config', '--secure-port=0', '--leader-elect=false',
          '--kube-api-qps=500', '--kube-api-burst=500', '--node-eviction-rate=100',
          '--controllers=' + ','.join(f'{c}-controller' for c in CONTROLLERS))
    time.sleep(10)


@contextmanager
def cluster(programs: str) -> Iterator[None]:
    """Runs the servers in a temporary working directory. Call it in a private network namespace."""
    os.environ['PATH'] = f'{programs}:{os.environ["PATH"]}'
    for name in [name for name in os.environ if name.lower().endswith('_proxy')]:
        del os.environ[name]
    servers: list[subprocess.Popen[bytes]] = []
    with tempfile.TemporaryDirectory(dir='/dev/shm') as directory:
        os.chdir(directory)
        try:
            start_servers(servers)
            yield
        finally:
            for server in reversed(servers):
                server.kill()
                server.wait()


def record(names: list[str]) -> Json:
    """With names, the other cases keep their recordings."""
    cases = yaml.safe_load((HERE / 'cases.yaml').read_text())
    kept = json.loads((HERE / 'recorded.json').read_text())['cases'] if names else {}
    with ThreadPoolExecutor(len(cases)) as pool:
        runs = {}
        for name in sorted(names or cases, key=lambda name: -cases[name]['seconds']):
            runs[name] = pool.submit(Case(name, cases[name]).run)
            time.sleep(10)
        return {'kubernetes': json.loads(call('GET', '/version'))['gitVersion'],
                'cases': {name: runs[name].result() if name in runs else kept[name] for name in cases}}


def main() -> None:
    if sys.argv[1] != '--inside':
        os.execvp('unshare', ['unshare', '--net', sys.executable, __file__, '--inside', os.path.abspath(sys.argv[1]),
                              *sys.argv[2:]])
    errors: list[threading.ExceptHookArgs] = []
    threading.excepthook = errors.append
    with cluster(sys.argv[2]):
        recording = record(sys.argv[3:])
        if errors:
            sys.exit(f'a report of a pod or machine failed, so nothing was written: {errors[0].exc_value}')
        (HERE / 'recorded.json').write_text(json.dumps(recording, indent=1) + '\n')


if __name__ == '__main__':
    main()
