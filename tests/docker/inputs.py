# SPDX-License-Identifier: GPL-3.0-or-later
"""What both sides get: the projects, their images and the host's files. Also reads the facts from a container's output.

A project is a Compose file in projects/. These extensions, which Compose ignores, direct the test:

    x-steps   what happens after `up`. Each step has `do` and `service`. Docker takes it once the fact `after` has been
              printed, and squall at the virtual second `at`.
    x-error   is for a project that cannot start. `docker` is a part of Compose's message, and `squall` the identifier
              of the failed check, the error or the warning, or `status N`.
    x-scale   replicas by service, for `up --scale` and for `nodes` in the scenario.
    x-squall  is merged into the scenario. Its key `seconds` is the length of the run."""
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / 'image'))
from images import configuration, entry, tar  # noqa: E402

Facts = dict[str, str]  # by SERVICE/FACT, and `up`
SECOND = 10**9
PLAIN = {'Entrypoint': ['/bin/case'], 'Env': ['PATH=/bin']}
IMAGES = {
    'box': PLAIN,
    'process-built': {**PLAIN, 'Cmd': ['say', 'image', 'built']},
    'process-built-long': {**PLAIN, 'Cmd': ['say', 'image', 'built-long']},
    'configured': {
        **PLAIN, 'Env': ['PATH=/bin', 'KEPT=image', 'REPLACED=image'], 'Cmd': ['say', 'command', 'image'],
        'User': 'app', 'WorkingDir': '/srv', 'Volumes': {'/owned': {}}, 'StopSignal': 'SIGUSR2'},
    'checked': {**PLAIN, 'Healthcheck': {'Test': ['CMD-SHELL', 'echo >>/checks'], 'Interval': SECOND // 2}},
}
# PATH: (mode, content). Git would not keep these modes.
HOST_FILES = {
    'site/page': (0o644, 'host'),
    'site/public/page': (0o644, 'old'),
    'writable/page': (0o644, 'host'),
    'device/page': (0o644, 'device'),
    'foreign/page': (0o644, 'host'),
    'plain.txt': (0o644, 'plain'),
    'private.key': (0o600, 'private'),
    'program.sh': (0o755, '#!/bin/sh\necho ok\n'),
    'service.env': (0o644, 'FROM_FILE=file\nREPLACED=file\n'),
    'service.labels': (0o644, 'from=file\n'),
    '.env': (0o644, 'FROM_PROJECT=project\nCOMPOSE_PROFILES=active\n'),
}


class Project:
    def __init__(self, path: Path):
        self.name, self.path = path.stem, path
        self.model = yaml.safe_load(path.read_text())
        self.squall = self.model.pop('x-squall', {})
        self.steps, self.scale = self.model.get('x-steps', []), self.model.get('x-scale', {})
        self.failure = self.model.pop('x-error', {})
        self.recording = HERE / 'recorded' / f'{self.name}.json'

    def digest(self) -> str:
        """Changes with all that Docker reads in the file."""
        steps = [{**step, 'at': None} for step in self.steps]
        return hashlib.sha256(json.dumps({**self.model, 'x-steps': steps}).encode()).hexdigest()[:16]

    def write(self, work: Path) -> Path:
        """Creates the project's directory, whose name is the project's."""
        directory = work / self.name
        shutil.rmtree(directory, ignore_errors=True)
        os.umask(0o022)
        for name, (mode, content) in HOST_FILES.items():
            (directory / name).parent.mkdir(parents=True, exist_ok=True)
            (directory / name).write_text(content)
            (directory / name).chmod(mode)
        shutil.copy(self.path, directory / 'compose.yaml')
        return directory


def projects(names: list[str]) -> list[Project]:
    paths = [HERE / 'projects' / f'{name}.yaml' for name in names] or sorted(HERE.glob('projects/*.yaml'))
    return [Project(path) for path in paths]


def base_layer(work: Path) -> bytes:
    subprocess.run(['gcc', '-std=c23', '-D_GNU_SOURCE=', '-static', '-s', '-o', work / 'probe', HERE / 'probe.c',
                    '-Wl,--no-warnings'], check=True)
    busybox = Path(shutil.which('busybox') or sys.exit('busybox is missing: install busybox-static'))
    commands = set(subprocess.check_output([busybox, '--list'], text=True).split()) - {'busybox'}
    users = 'root:x:0:0::/root:/bin/sh\napp:x:1000:1000::/home/app:/bin/sh\n'
    groups = 'root:x:0:\nmail:x:8:\nstaff:x:50:app\napp:x:1000:\n'
    app = {'uid': 1000, 'gid': 1000}
    return tar([
        *(entry(name, 'directory') for name in ('bin', 'etc', 'root', 'run', 'srv', 'srv/old', 'seeded')),
        entry('tmp', 'directory', mode=0o1777), entry('owned', 'directory', mode=0o750, **app),
        entry('owned/file', content=b'image', mode=0o640, **app), entry('seeded/file', content=b'image', mode=0o644),
        entry('srv/old/file', content=b'image', mode=0o644),
        *(entry(f'etc/{name}', content=text.encode(), mode=0o644)
          for name, text in (('passwd', users), ('group', groups), ('host.conf', 'multi on\n'))),
        entry('bin/busybox', content=busybox.read_bytes()), entry('bin/probe', content=(work / 'probe').read_bytes()),
        entry('bin/case', content=(HERE / 'case.sh').read_bytes()),
        *(entry(f'bin/{name}', 'symlink', 'busybox') for name in sorted(commands))])


def write_images(work: Path) -> Path:
    """Writes an archive in the format of `docker save`. The file /seeded/image of each image holds its name."""
    files, manifest = {'base.tar': base_layer(work)}, []
    for name, settings in IMAGES.items():
        files[f'{name}.tar'] = tar([entry('seeded', 'directory'),
                                    entry('seeded/image', content=name.encode(), mode=0o644)])
        layers = ['base.tar', f'{name}.tar']
        files[f'{name}.json'] = configuration([files[layer] for layer in layers], config=settings)
        manifest.append({'Config': f'{name}.json', 'RepoTags': [f'{name}:latest'], 'Layers': layers})
    files['manifest.json'] = json.dumps(manifest).encode()
    (work / 'images.tar').write_bytes(tar(entry(name, content=data) for name, data in files.items()))
    return work / 'images.tar'


def read_facts(outputs: dict[tuple[str, str], str]) -> Facts:
    """`outputs` has the text of each (service, replica). A fact's values are joined in the order of their lines, and
    those of replicas in the order of the alphabet."""
    values: dict[str, dict[str, list[str]]] = {}
    for (service, replica), output in outputs.items():
        for name, value in re.findall(r'@ ([\w.-]+)=([^\r\n]*)', output):
            values.setdefault(f'{service}/{name}', {}).setdefault(replica, []).append(value.strip())
    return {fact: ' | '.join(sorted(', '.join(own) for own in replicas.values())) for fact, replicas in values.items()}
