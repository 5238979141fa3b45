#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the projects on Docker, and writes their facts to recorded/. `make record-docker` starts it through engine.py.

    record.py [PROJECT...]"""
import http.client
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable

import forms
import inputs

PATIENCE_S = 240
COMMANDS = {'kill': ['kill'], 'stop': ['stop'], 'pause': ['pause'], 'unpause': ['unpause'],
            'recreate': ['up', '--detach', '--force-recreate', '--no-deps']}


def get(path: str) -> bytes:
    """Polling with the command `docker` would take most of the CPU time."""
    connection = http.client.HTTPConnection('engine')
    connection.sock = socket.socket(socket.AF_UNIX)
    connection.sock.connect(os.environ['DOCKER_HOST'].removeprefix('unix://'))
    connection.request('GET', path)
    with connection.getresponse() as response:
        return response.read()


def output_of(container: str) -> str:
    """Without a terminal, the output comes in frames whose headers have 8 bytes."""
    data, text = get(f'/containers/{container}/logs?stdout=1&stderr=1'), b''
    while data[:1] in (b'\1', b'\2'):
        end = 8 + int.from_bytes(data[4:8], 'big')
        text, data = text + data[8:end], data[end:]
    return (text + data).decode(errors='replace')


class Deployment:
    def __init__(self, project: inputs.Project, work: Path):
        self.project, self.directory = project, project.write(work)
        self.logs: dict[tuple[str, str], dict[str, str]] = {}  # of each replica's containers, also the removed ones
        self.busy: list[str] = []

    def compose(self, *words: str, failure: str = '') -> bool:
        """Returns False if the command fails with the expected message."""
        done = subprocess.run(['docker-compose', '--progress=quiet', *words], cwd=self.directory, text=True,
                              stderr=subprocess.PIPE, env={**os.environ, 'PWD': str(self.directory)})
        if done.returncode != 0 and not (failure and failure in done.stderr):
            sys.exit(f'{done.stderr}{self.project.name}: `{words[0]}` failed')
        return done.returncode == 0

    def facts(self) -> inputs.Facts:
        self.busy = []
        for container in json.loads(get('/containers/json?all=1')):
            replica = tuple(container['Labels'][f'com.docker.compose.{key}'] for key in ('service', 'container-number'))
            output = self.logs.setdefault(replica, {})[container['Id']] = output_of(container['Id'])
            if container['State'] == 'restarting' or (container['State'] == 'running' and '@ end=' not in output):
                self.busy.append(replica[0])
        return inputs.read_facts({replica: ''.join(logs.values()) for replica, logs in self.logs.items()})

    def wait(self, condition: Callable[[inputs.Facts], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not condition(facts := self.facts()):
            if time.monotonic() > deadline:
                sys.exit(f'{json.dumps(facts, indent=1)}\n{self.project.name}: timeout; still busy: {self.busy}')
            time.sleep(1)

    def take(self, step: dict) -> None:
        services = step['service'].split()
        if step['do'] == 'start':  # Compose would also start the dependencies
            subprocess.run(['docker', 'start', *(f'{self.project.name}-{service}-1' for service in services)],
                           check=True, stdout=subprocess.DEVNULL)
        else:
            timeout = [f'--timeout={step["timeout"]}'] if 'timeout' in step else []
            self.compose(*COMMANDS[step['do']], *timeout, *services)

    def observe(self) -> inputs.Facts:
        for name, network in self.project.model.get('networks', {}).items():
            if external := (network or {}).get('external'):
                own = external if isinstance(external, dict) else network
                subprocess.run(['docker', 'network', 'create', own.get('name', name)], check=True,
                               stdout=subprocess.DEVNULL)
        scale = [f'--scale={service}={count}' for service, count in self.project.scale.items()]
        if not self.compose('up', '--detach', '--no-build', '--pull=never', *scale,
                            failure=self.project.failure.get('docker', '')):
            return {'up': 'fails'}
        for step in self.project.steps:
            self.wait(lambda facts: 'after' not in step or step['after'] in facts)
            self.take(step)
        self.wait(lambda facts: not self.busy)
        time.sleep(3)  # a start that must not happen gets its chance
        self.wait(lambda facts: not self.busy)
        return {'up': 'ok', **self.facts()}


def write(path: Path, value: object) -> None:
    path.write_text(json.dumps(value, indent=1, sort_keys=True) + '\n')


def main() -> None:
    if 'ENGINE_CGROUP' not in os.environ:
        sys.exit('record.py needs the private engine: run `make record-docker`')
    compose = Path(shutil.which('docker-compose'))  # its own version is `dev`, so the package's counts
    package = json.loads(next(compose.parents[1].glob('conda-meta/docker-compose-*.json')).read_text())
    versions = {'engine': json.loads(get('/version'))['Version'], 'compose': package['version']}
    write(forms.RECORDING, {'compose': versions['compose'], 'forms': forms.of_schema(compose)})
    with tempfile.TemporaryDirectory() as name:
        subprocess.run(['docker', 'load', '--input', inputs.write_images(Path(name))], check=True,
                       stdout=subprocess.DEVNULL)
        for project in inputs.projects(sys.argv[1:]):
            deployment = Deployment(project, Path(name))
            facts = deployment.observe()
            deployment.compose('down', '--volumes', '--timeout=0')
            write(project.recording, {**versions, 'project': project.digest(), 'facts': facts})
            print(f'{project.name}: up {facts["up"]}, {len(facts)} facts', flush=True)


if __name__ == '__main__':
    main()
