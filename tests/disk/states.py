# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of programs.yml, and the states that Linux has left for them."""
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
RECORDED = HERE / 'linux-states.tsv'
FILESYSTEMS = ('ext4', 'xfs', 'btrfs')
PROGRAMS = yaml.safe_load((HERE / 'programs.yml').read_text())


class State(NamedTuple):
    filesystem: str
    program: str
    cut: str  # 'during' or 'after' the program's steps
    files: str  # as state.h prints them


def steps_of(program, part='steps'):
    return [step for step in PROGRAMS[program].get(part, '').split('; ') if step]


def is_idle(program):
    return PROGRAMS[program].get('is_idle', False)


def script(program, steps):
    return ';'.join([*steps_of(program, 'before'), 'settle', *steps])


def compile_into(directory, name):
    subprocess.run(['cc', '-O1', '-static', '-D_GNU_SOURCE', '-iquote', ROOT, '-o', directory / name,
                    HERE / f'{name}.c'], check=True)


def printed(output):
    """Returns the number and the files of each line that state.h has printed."""
    return [(int(number), files or 'none') for number, files in re.findall(r'STATE (\d+) ?([\w=, ]*)', output)]


def load():
    return {State(*line.split('\t')) for line in RECORDED.read_text().splitlines()[1:]}


def save(states):
    RECORDED.write_text(''.join('\t'.join(row) + '\n' for row in [State._fields, *sorted(states)]))
