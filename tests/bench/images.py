#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the CPU time of servers from the host and from a container image with the same binaries.

    images.py SQUALL [OLD_SQUALL] [--rounds N] [--only CASE]

Each measurement is the user plus system time of `squall run` with several seeds, divided by their number. A first run
fills the caches of images and of `setup`. The variants alternate, and the table shows medians. The ratios refer to
OLD_SQUALL with the host's programs, or else to SQUALL with them."""
import argparse
import glob
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from statistics import median
from typing import Any, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
POSTGRES = max((path for root in ("", f"{ROOT}/build/servers/root")
                for path in glob.glob(f"{root}/usr/lib/postgresql/*/bin")), default="/usr/lib/postgresql/bin")


class Case(NamedTuple):
    seeds: int
    limit: str
    nodes: int
    rate: int  # requests per second
    options: dict[str, Any]
    programs: list[str]
    directories: list[str] = []  # that the image needs too


CASES = {
    "redis": Case(5, "1s", 1, 10000, {
        "protocol": "redis", "ready": {"log": "Ready to accept"},
        "command": ["redis-server", "--protected-mode", "no", "--save", ""]}, ["redis-server"]),
    "etcd": Case(2, "5s", 3, 100, {
        "protocol": "etcd", "command": ["etcd"], "ready": {"log": "ready to serve client requests"},
        "environment": {"ETCD_NAME": "${{name}}", "ETCD_DATA_DIR": "data",
                        "ETCD_LISTEN_CLIENT_URLS": "http://0.0.0.0:2379",
                        "ETCD_LISTEN_PEER_URLS": "http://0.0.0.0:2380",
                        "ETCD_ADVERTISE_CLIENT_URLS": "http://${{name}}:2379",
                        "ETCD_INITIAL_ADVERTISE_PEER_URLS": "http://${{name}}:2380",
                        "ETCD_INITIAL_CLUSTER": '${{nodes "{name}=http://{name}:2380"}}'}}, ["etcd"]),
    "postgres-boot": Case(10, "10ms", 1, 0, {
        "protocol": "none", "ready": {"log": "ready to accept connections"},
        "setup": [f"{POSTGRES}/initdb", "-D", "data", "-U", "postgres", "--no-locale", "--wal-segsize=1", "--no-sync"],
        "command": [f"{POSTGRES}/postgres", "-D", "data", "-k", "/tmp", "-c", "shared_buffers=16MB"]},
        ["busybox", f"{POSTGRES}/postgres", f"{POSTGRES}/initdb"],
        [str(Path(POSTGRES).parent), str(Path(POSTGRES).parent).replace("/lib/", "/share/"), "/usr/share/zoneinfo"]),
}


def make_image(case: Case, work: Path) -> dict[str, Any]:
    """Returns the options that select it."""
    layer = work / "layer"
    for directory in case.directories:
        shutil.copytree(directory, f"{layer}{directory}", symlinks=True,
                        ignore=shutil.ignore_patterns("bitcode", "man"))
    (layer / "etc").mkdir(parents=True)
    (layer / "etc/passwd").write_text("nobody:x:65534:65534::/tmp:/bin/sh\n")
    subprocess.run([ROOT / "scenarios/compose/make-image.sh", "-d", layer, work / "oci", "bench", *case.programs],
                   check=True)
    return {"image": f"{work}/oci:bench", "user": "nobody", "workingDirectory": "/tmp"}


def measure(squall: str, case: Case, options: dict[str, Any], work: Path) -> float:
    """Returns CPU milliseconds per run."""
    scenario = {"squall": 2, "name": "bench", "time": {"warmup": "0s", "limit": case.limit},
                "system": {"model": "process", "nodes": case.nodes, "options": case.options | options},
                "checks": [{"always": {"invariant": "process.runs"}}]}
    if case.rate != 0:
        scenario["load"] = {"clients": {"rate": f"{case.rate}/s"}}
        scenario["thresholds"] = {"success": ["rate > 99%"]}
    elif options:
        scenario["accept"] = ["nothing-checked"]
    (work / "bench.yaml").write_text(json.dumps(scenario))
    with tempfile.TemporaryDirectory() as out, open(work / "log", "w") as log:
        child = subprocess.Popen([squall, "run", work / "bench.yaml", "--allow-processes",
                                  "--seeds", f"1..{case.seeds}", "--jobs", "1", "--recheck", "0%", "--out", out],
                                 stdout=log, stderr=log)
        _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode != 0:
        sys.exit(f"{(work / 'log').read_text()}{squall} exited with {child.returncode}")
    return (usage.ru_utime + usage.ru_stime) * 1000 / case.seeds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("squall")
    parser.add_argument("old_squall", nargs="?")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", choices=CASES)
    arguments = parser.parse_args()
    os.environ["PATH"] += f":{ROOT}/build/servers/bin"
    for name in [arguments.only] if arguments.only else CASES:
        with tempfile.TemporaryDirectory() as directory:
            work = Path(directory)
            os.environ["XDG_CACHE_HOME"] = str(work / "cache")
            variants: dict[str, tuple[str, dict[str, Any]]] = {}
            if arguments.old_squall:
                variants["old host"] = (arguments.old_squall, {})
            variants |= {"host": (arguments.squall, {}), "image": (arguments.squall, make_image(CASES[name], work))}
            rounds = [[measure(squall, CASES[name], options, work) for squall, options in variants.values()]
                      for _ in range(1 + arguments.rounds)][1:]
        times = [median(column) for column in zip(*rounds)]
        cells = (f"  {title} {ms:6.1f} ms ({ms / times[0]:.2f})" for title, ms in zip(variants, times))
        print(f"{name:14}", *cells, flush=True)


if __name__ == "__main__":
    main()
