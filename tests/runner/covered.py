# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the part of squall that a long test depends on, from the paths in its `covers`.

A C file counts by its objects without debug information. They change with its headers, its flags and the compiler, but
not with a comment at the end of a line. RUNS stands for all code that can change a stored run, which tidy/layers.py
keeps apart from the rest. The hash of those objects is the simulation's key.

For example, a changed limit in a header of sim/spec changes the objects that use it, and so the key. A changed headline
changes only an object in analysis/answer."""
import subprocess
import tempfile
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from runner.inputs import C_SUFFIXES
from runner.item import ROOT
from tidy import layers

RUNS = 'the runs'
# Some of these constants reach only the evaluation, but can change the verdicts that the long tests expect.
CONSTANTS = 'sim/spec/verdict.h'


class Covered(NamedTuple):
    sources: frozenset[str]  # all that are not compiled
    objects: frozenset[str]


def objects_of(source: str, build: str) -> list[str]:
    """A text that is built in, such as a schema, keeps its suffix in its object's name."""
    name = f'{source.removesuffix(".c")}.o'
    paths = (f'{build}/{directory}{name}' for directory in ('', 'preload/', 'voidstar/'))
    return [path for path in paths if (ROOT / path).exists()]


def files_of(covers: tuple[str, ...], files: Iterable[str], build: str) -> Covered:
    sources, objects = {CONSTANTS} if RUNS in covers else set(), set()
    for path in files if covers else ():
        is_named = path.startswith(covers)
        if is_named or (RUNS in covers and layers.can_change_run(path)):
            objects.update(own := objects_of(path, build))
            if is_named and not own and (path.startswith('tests/') or not path.endswith(C_SUFFIXES)):
                sources.add(path)
    return Covered(frozenset(sources), frozenset(objects))


def without_debug_information(path: str) -> bytes:
    """Returns a whole program as it is, because a copy of each would take longer than it saves."""
    if not path.endswith(('.o', '.so')):
        return (ROOT / path).read_bytes()
    with tempfile.TemporaryDirectory() as work:
        subprocess.run(['objcopy', '--strip-debug', ROOT / path, f'{work}/stripped'], check=True)
        return Path(work, 'stripped').read_bytes()
