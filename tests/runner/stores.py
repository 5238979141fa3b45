# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the runs of a long simulation for as long as nothing changes that can change a run.

An item with `keeps_runs` works in a directory of its own, its store, which SQUALL_TEST_STORE names. `squall run` finds
its earlier runs there, and only evaluates them again. The store is emptied when its key changes (fingerprint.py).
The file `passed` tells the script that it has passed with these runs, so it need not replay them.

For example, a reworded headline leaves the store of soak/servers/galera alone, and that item then takes a second."""
import shutil
from pathlib import Path

from runner.item import ROOT

STORES = ROOT / 'out/stores'


def prepare(name: str, key: str) -> Path:
    store = STORES / name.replace('/', '+')
    if not (store / 'key').exists() or (store / 'key').read_text() != key:
        shutil.rmtree(store, ignore_errors=True)
        store.mkdir(parents=True)
        (store / 'key').write_text(key)
    return store


def close(store: Path, has_passed: bool, is_outdated: bool) -> None:
    """If a program or input was written during the test, it is unknown which contents have made the runs."""
    if is_outdated:
        (store / 'key').unlink()
    elif has_passed:
        (store / 'passed').touch()
