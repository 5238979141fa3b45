#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the CPU time of a real and a simulated cluster of three etcd members.

    etcd.py SQUALL [PAIRS]

Both clusters run the same etcd with its default settings. They start, stay idle, and then serve the same number of
writes at the same rate. Each write goes to a random member through the JSON gateway. The real members use loopback
and sync their files to a directory in /var/tmp.

CPU time is user plus system time. For the real cluster it covers only the servers. For the simulated cluster it covers
squall with its clients and the servers. Real and simulated measurements alternate, and the table shows medians."""
import base64
import contextlib
import http.client
import json
import os
import random
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from statistics import median
from typing import NamedTuple

SCENARIO = Path(__file__).resolve().with_suffix(".yaml")
MEMBERS = 3
WRITES = 1000
RATE = 100  # writes per second
KEYS = 20
VALUE_BYTES = 100
IDLE_REAL = 5  # seconds
IDLE_SIMULATED = 30
START_TIMEOUT = 60


class Cost(NamedTuple):
    """CPU seconds."""
    start: float
    idle: float  # per second
    writes: float


def cpu_seconds(servers: list[subprocess.Popen[bytes]]) -> float:
    """Reads the clocks that clock_getcpuclockid(3) would return."""
    return sum(time.clock_gettime(~server.pid << 3 | 2) for server in servers)


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


@contextlib.contextmanager
def real_cluster() -> Iterator[tuple[list[subprocess.Popen[bytes]], list[int]]]:
    """Yields the servers and their client ports once all are ready."""
    ports = free_ports(2 * MEMBERS)
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    members = ",".join(f"n{i}={urls[MEMBERS + i]}" for i in range(MEMBERS))
    servers = []
    with tempfile.TemporaryDirectory(dir="/var/tmp") as directory, contextlib.ExitStack() as stack:
        logs = [Path(directory, f"n{i}.log") for i in range(MEMBERS)]
        for i in range(MEMBERS):
            servers.append(subprocess.Popen(
                ["etcd", "--name", f"n{i}", "--initial-cluster", members, "--listen-client-urls", urls[i],
                 "--advertise-client-urls", urls[i], "--listen-peer-urls", urls[MEMBERS + i],
                 "--initial-advertise-peer-urls", urls[MEMBERS + i]],
                cwd=directory, env={"PATH": os.environ["PATH"]}, stderr=stack.enter_context(logs[i].open("wb"))))
            stack.callback(servers[-1].wait)
            stack.callback(servers[-1].kill)
        deadline = time.monotonic() + START_TIMEOUT
        while not all(b"ready to serve client requests" in log.read_bytes() for log in logs):
            if time.monotonic() > deadline or any(server.poll() is not None for server in servers):
                sys.exit("The real cluster did not start:\n" + "".join(log.read_text()[-500:] for log in logs))
            time.sleep(0.05)
        yield servers, ports[:MEMBERS]


def write_all(ports: list[int]) -> None:
    """Catches up after a slow write. Exits if the cluster cannot sustain the rate."""
    chance = random.Random(1)
    connections = [http.client.HTTPConnection("127.0.0.1", port, timeout=10) for port in ports]
    begin = time.monotonic()
    for i in range(WRITES):
        time.sleep(max(0.0, begin + i / RATE - time.monotonic()))
        pair = {"key": f"k/{chance.randrange(KEYS):016x}", "value": f"{i:0{VALUE_BYTES}}"}
        body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in pair.items()})
        connection = chance.choice(connections)
        connection.request("POST", "/v3/kv/put", body.encode())
        response = connection.getresponse()
        text = response.read()
        if response.status != 200:
            sys.exit(f"A write to the real cluster failed: {text!r}")
    rate = WRITES / (time.monotonic() - begin)
    if rate < 0.9 * RATE:
        sys.exit(f"The real cluster served only {rate:.0f} writes per second. Use a less busy machine.")
    for connection in connections:
        connection.close()


def measure_real() -> Cost:
    with real_cluster() as (servers, ports):
        time.sleep(1)
        started = cpu_seconds(servers)
        time.sleep(IDLE_REAL)
        rested = cpu_seconds(servers)
        write_all(ports)
        return Cost(started, (rested - started) / IDLE_REAL, cpu_seconds(servers) - rested)


def simulate(squall: str, idle: int, writes: int) -> float:
    """Runs a cluster that is idle for some seconds and then serves the writes. Returns its CPU time."""
    settings = [f"time.limit={idle * 1000 + max(writes, 1) * 1000 // RATE}ms", f"load.clients.startTime={idle}s",
                f"load.clients.rate={RATE}/s", f"load.clients.workload.recordCount={KEYS}",
                f"load.clients.workload.valueSize={VALUE_BYTES}B"]
    child = subprocess.Popen([squall, "replay", str(SCENARIO), "--allow-processes", *(f"--set={s}" for s in settings)],
                             stdout=subprocess.PIPE, text=True)
    assert child.stdout is not None
    output = child.stdout.read()
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    succeeded = re.search(r"^  digest .* (\d+)[^\d\n]*$", output, re.MULTILINE)
    if child.returncode != 0 or succeeded is None or int(succeeded[1]) < writes:
        sys.exit(f"The simulated cluster did not serve {writes} writes:\n{output}")
    return usage.ru_utime + usage.ru_stime


def measure_simulated(squall: str) -> Cost:
    started = simulate(squall, 1, 0)
    return Cost(started, (simulate(squall, 1 + IDLE_SIMULATED, 0) - started) / IDLE_SIMULATED,
                simulate(squall, 1, WRITES) - started)


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    if shutil.which("etcd") is None:
        sys.exit("etcd is not installed. Run `make servers`.")
    pairs = [(measure_real(), measure_simulated(sys.argv[1])) for _ in range(int((sys.argv[2:] or ["5"])[0]))]
    print(f"The table shows the CPU seconds of {MEMBERS} etcd members, as medians of {len(pairs)} measurements.")
    print(f"Real etcd may use {len(os.sched_getaffinity(0))} of the host's CPUs.")
    print(f"The load average is {os.getloadavg()[0]:.1f}.")
    print(f"{'':36}{'real':>8}{'simulated':>11}{'ratio':>7}  range of the ratio")
    phases = ["startup and the first second", "one idle second", f"{WRITES} writes at {RATE} per second"]
    for i, name in enumerate(phases):
        ratios = [simulated[i] / real[i] for real, simulated in pairs]
        print(f"{name:36}{median(pair[0][i] for pair in pairs):8.3f}{median(pair[1][i] for pair in pairs):11.3f}"
              f"{median(ratios):7.2f}  {min(ratios):.2f} to {max(ratios):.2f}")
    print(f"The idle cluster runs {1 / median(pair[1].idle for pair in pairs):.0f} simulated seconds per CPU second.")


if __name__ == "__main__":
    main()
