#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the CPU time and memory of one seed of each server recipe.

    servers.py SQUALL [RECIPE...]

The first run fills the setup cache. The second measures memory, as the highest sum of the
proportional set sizes (PSS) of squall and all programs. CPU time is the lower of the second and third."""
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SERVERS = Path(__file__).resolve().parents[2] / "scenarios" / "servers"
RECIPES = ["postgres", "redis-sentinel", "zookeeper", "etcd", "nats", "http-service"]


def memory_kib(pid: int) -> int:
    """The PSS of a process and its descendants."""
    try:
        rollup = Path(f"/proc/{pid}/smaps_rollup").read_text()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:  # it has just ended
        return 0
    own = sum(int(line.split()[1]) for line in rollup.splitlines() if line.startswith("Pss:"))
    return own + sum(memory_kib(int(child)) for child in children)


def measure(squall: str, recipe: str, with_memory: bool) -> tuple[float, int]:
    """Runs seed 1. Returns CPU seconds and peak KiB."""
    with tempfile.TemporaryDirectory() as out:
        child = subprocess.Popen([squall, "run", str(SERVERS / f"{recipe}.yaml"), "--allow-processes", "--seed", "1",
                                  "--jobs", "1", "--recheck", "0%", "--quiet", "--out", out], stdout=subprocess.DEVNULL)
        peak = 0
        while True:
            pid, status, usage = os.wait4(child.pid, os.WNOHANG if with_memory else 0)
            if pid != 0:
                break
            peak = max(peak, memory_kib(child.pid))
            time.sleep(0.1)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode != 0:
        sys.exit(f"{recipe}: squall exited with {child.returncode}")
    return usage.ru_utime + usage.ru_stime, peak


def main() -> None:
    squall = sys.argv[1]
    for recipe in sys.argv[2:] or RECIPES:
        measure(squall, recipe, False)
        cpu, peak = measure(squall, recipe, True)
        cpu = min(cpu, measure(squall, recipe, False)[0])
        print(f"{recipe:16} {cpu:5.1f} CPU seconds {peak // 1024:5} MiB", flush=True)


if __name__ == "__main__":
    main()
