#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the cost of a large prepared disk, and of syncing a mapped file.

    disks.py SQUALL [OLD_SQUALL] [--only prepared|mapped] [--mib N] [--rounds N]

prepared: Three nodes of the PostgreSQL recipe start from a table of --mib MiB. The first command performs the setup,
and the second one runs two more seeds. Memory is the peak PSS of the process tree. It leaves out unmapped pages of the
cache file, which the kernel can evict. Set TMPDIR to a directory on a disk.

mapped: A program and a plugin fill a mapped file, and then change one page before each sync. The table shows the CPU
time per sync: the median difference to a run without those syncs.

CPU times cover the whole process tree. The exit status is 1 if the builds' digests differ."""
import argparse
import itertools
import json
import os
import re
import sqlite3
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
ROWS_PER_MIB = 512  # 4 rows of 1,984 bytes fill a page of 8 KiB


class Usage(NamedTuple):
    cpu_s: float
    peak_bytes: int
    digest: str


def tree_pss_bytes(pid: int) -> int:
    try:
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
        own = re.findall(r"^Pss: +(\d+)", Path(f"/proc/{pid}/smaps_rollup").read_text(), re.M)
    except OSError:  # it has exited
        return 0
    return 1024 * sum(map(int, own)) + sum(tree_pss_bytes(int(child)) for child in children)


def run(squall: str, work: Path, scenario: dict[str, Any], seeds: str) -> Usage:
    (work / "bench.yaml").write_text(json.dumps({"squall": 2, "name": "bench", **scenario}))
    environment = {**os.environ, "XDG_CACHE_HOME": str(work / "cache"),
                   "PATH": f"{os.environ['PATH']}:{ROOT}/build/servers/bin"}
    with open(work / "log", "w") as log:
        child = subprocess.Popen([squall, "run", "bench.yaml", "--allow-processes", "--restart", "-j1", "--recheck=0",
                                  "--seed", seeds], cwd=work, env=environment, stdout=log, stderr=log)
    peak_bytes = 0
    while (ended := os.wait4(child.pid, os.WNOHANG))[0] == 0:
        peak_bytes = max(peak_bytes, tree_pss_bytes(child.pid))
        time.sleep(0.1)
    if ended[1] != 0:
        sys.exit((work / "log").read_text())
    with closing(sqlite3.connect(work / "out/bench/results.sqlite")) as results:
        digests = results.execute("SELECT trace_hash FROM run ORDER BY seed").fetchall()
    return Usage(ended[2].ru_utime + ended[2].ru_stime, peak_bytes, str(digests))


def prepared(builds: dict[str, str], work: Path, mib: int) -> bool:
    setup = f"""initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1 --no-sync
        printf 'host %s all all trust\\n' all replication >>data/pg_hba.conf
        pg_ctl start -o '-k /tmp --listen_addresses='
        psql -c 'CREATE TABLE kv (key bigint PRIMARY KEY, value text, list text[])'
        psql -c 'CREATE TABLE big AS SELECT repeat(md5(i::text), 62) FROM generate_series(1, {mib * ROWS_PER_MIB}) i'
        test "$(psql -Atc "SELECT pg_relation_size('big') >> 20")" -ge {mib}
        pg_ctl stop
        echo "include '/tmp/settings.conf'" >>data/postgresql.conf
        touch data/standby.signal"""
    scenario = {"extends": str(ROOT / "scenarios/servers/postgres.yaml"), "time": {"cpuLimit": "10m"},
                "system": {"groups": {"db": {"nodes": 3, "options": {"setup": ["sh", "-ec", setup]}}}}}
    digests = set()
    print(f"3 PostgreSQL nodes, {mib} MiB\nbuild  seeds  ran setup  CPU s  peak PSS GB  cache GB")
    for name, squall in builds.items():
        (work / name).mkdir()
        before = None
        for seeds in ("1", "2..3"):
            usage = run(squall, work / name, scenario, seeds)
            images = list((work / name).glob("cache/squall/setup/*.image"))
            is_reused = before is not None and any(image.samefile(before) for image in images)
            if images and before is None:  # the link keeps the inode number in use
                before = work / name / "first"
                os.link(images[0], before)
            digests.add((seeds, usage.digest))
            print(f"{name:5}  {seeds:5}  {'no' if is_reused else 'yes':9}  {usage.cpu_s:5.1f}  "
                  f"{usage.peak_bytes / 1e9:11.2f}  {sum(image.stat().st_size for image in images) / 1e9:8.2f}",
                  flush=True)
    return len(digests) == 2


def run_syncs(squall: str, work: Path, kind: str, flags: list[str]) -> Usage:
    system: dict[str, Any] = {"model": "process", "options": {"protocol": "none", "command": ["./stores"]}}
    output = ["-o", "stores"]
    if kind == "plugin":
        system = {"model": "./stores.so"}
        output = ["-o", "stores.so", "-DPLUGIN", "-fPIC", "-shared", f"-I{ROOT}/sim/include"]
    subprocess.run(["cc", "-O1", "-D_GNU_SOURCE", *flags, *output, f"{ROOT}/tests/process/stores.c"],
                   cwd=work, check=True)
    return run(squall, work, {"time": {"warmup": "0s", "limit": "4s"}, "system": {**system, "nodes": 1},
                              "disk": {"default": {"fsync": "10us"}},
                              "checks": [{"always": "model.always" if kind == "plugin" else "process.runs"}]}, "1")


def mapped(builds: dict[str, str], work: Path, rounds: int) -> bool:
    are_equal = True
    print("CPU us per sync of one changed page\nkind     call    MiB" + "".join(f"{name:>9}" for name in builds))
    for kind, call, mib in itertools.product(("program", "plugin"), ("fsync", "msync"), (4, 128)):
        flags = [f"-DMIB={mib}", f"-DUSES_MSYNC={int(call == 'msync')}"]
        costs: dict[str, list[float]] = {name: [] for name in builds}
        digests = set()
        for _, (name, squall) in itertools.product(range(rounds), builds.items()):
            syncs = 5000 if name == "new" else 2560 // mib  # an old build may compare the whole file
            few, many = (run_syncs(squall, work, kind, [*flags, f"-DSYNCS={count}"]) for count in (0, syncs))
            costs[name].append((many.cpu_s - few.cpu_s) / syncs * 1e6)
            digests.add(few.digest)
        are_equal &= len(digests) == 1
        print(f"{kind:7}  {call}  {mib:4}" + "".join(f"{median(cost):9.0f}" for cost in costs.values()), flush=True)
    return are_equal


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("squall")
    parser.add_argument("old", nargs="?")
    parser.add_argument("--only", choices=["prepared", "mapped"])
    parser.add_argument("--mib", type=int, default=2048)
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    builds = {name: os.path.abspath(path) for name, path in (("new", arguments.squall), ("old", arguments.old)) if path}
    with tempfile.TemporaryDirectory(dir=os.environ.get("TMPDIR", "/var/tmp")) as work:
        are_equal = arguments.only == "mapped" or prepared(builds, Path(work), arguments.mib)
        are_equal &= arguments.only == "prepared" or mapped(builds, Path(work), arguments.rounds)
    if not are_equal:
        sys.exit("the digests differ")


main()
