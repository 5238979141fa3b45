# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a directory of programs, and turns each into a Compose project. programs/programs.yml describes the format."""
import json
import shutil
from dataclasses import dataclass, field
from pathlib import Path

import yaml

import images

HERE = Path(__file__).resolve().parent
PORT = 8000
# The command and the Debian packages for each suffix of a source file
LANGUAGES = {
    '.py': (['python3', '-uB'], ['python3']),
    '.js': (['node'], []),
    '.rb': (['ruby'], ['ruby']),
    '.go': ([], []),
}


@dataclass
class Program:
    name: str
    source: Path
    library: str
    hop: str
    defect: str
    server: dict
    roles: list = field(default_factory=lambda: ['app', 'worker'])
    debian: list = field(default_factory=list)
    npm: list = field(default_factory=list)
    conda: list = field(default_factory=list)
    interpreter: list = None
    parsed: bool = True
    probe: str = '/'

    def __post_init__(self):
        self.caller, self.callee = self.hop.split(' -> ')
        if self.interpreter is None:
            self.interpreter, runtime = LANGUAGES[self.source.suffix]
            self.debian = runtime + self.debian

    def tree(self):
        return images.tree(vars(self))

    def version(self):
        return json.loads((self.tree() / 'versions.json').read_text())[self.library]


def read_yaml(path):
    return yaml.safe_load(path.read_text()) if path.exists() else {}


def read_programs(directory):
    servers = {None: {}} | read_yaml(HERE / 'servers.yml') | read_yaml(directory / 'servers.yml')
    return [Program(Path(file).stem, directory / file, **data | {'server': servers[data.get('server')]})
            for file, data in read_yaml(directory / 'programs.yml').items()]


def write_project(program, directory):
    """Writes compose.yml and src/. Returns the tree of each image, by the image's name."""
    executable, files = program.source, program.tree()
    if executable.suffix == '.go':
        executable, files = images.go_program(executable, files), images.tree({})
    main = f'src/main{executable.suffix}'
    (directory / 'src').mkdir(parents=True, exist_ok=True)
    shutil.copy(executable, directory / main)

    trees, services = {files.name: files}, {}
    for name, service in program.server.get('services', {}).items():
        server = images.tree(program.server)
        trees[server.name] = server
        services[name] = {'image': server.name, 'working_dir': '/data', 'volumes': [f'{name}:/data'],
                          'restart': 'always', **service}
    servers = list(services)
    for role in program.roles:
        services[role] = {'image': files.name, 'command': [*program.interpreter, f'/{main}', role],
                          'environment': {'BROKEN': '${BROKEN:-0}'}, 'volumes': ['./src:/src:ro'], 'restart': 'always',
                          'depends_on': {name: {'condition': 'service_healthy'} for name in servers}}
    services['app']['ports'] = [f'{PORT}:{PORT}']
    project = {'name': program.name, 'services': services, 'volumes': {name: {} for name in servers},
               'networks': program.server.get('networks', {})}
    (directory / 'compose.yml').write_text(yaml.safe_dump(project, sort_keys=False))
    return trees
