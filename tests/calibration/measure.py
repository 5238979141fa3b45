#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long real nodes of libraft are away after a cut: three processes in three network namespaces on one bridge, and a
follower, the leader or everybody is cut off, or a follower is killed and started again.

    measure.py NODE OUTPUT [REPETITIONS [SETS]]      default: 20 of each case, in 14 sets of namespaces side by side

NODE is node.c, built. `make calibrate` does all that. Must run as root. What it makes has this process's number in its
name and is removed at the end, also on Ctrl-C.
"""
import os
import random
import signal
import subprocess
import sys
import threading
import time
from typing import Iterator, NamedTuple

sys.dont_write_bytecode = True
from cluster import Cluster  # noqa: E402

NODES = (1, 2, 3)
WARM_UP_S = 5
SETTLE_S = 5
HEADER = """\
# Three nodes of libraft {libraft} over its own TCP transport, each in a network namespace of its own: Linux {linux}
# with {congestion}; election time-out 1 s, heartbeats and commands each 100 ms.
# Made by measure.py. In seconds, from the end of the cut, or from the new start of a follower that was killed:
# again_s      until the node that was cut off applied an entry; where all were, until anybody did
# all_again_s  where all were cut off, until the last of them did
# stall_s      for how long nobody applied anything then; 0: for less than half a second
# terms        by how many terms the leader was newer in the end; 0: it stayed
pre_vote,cut_off,cut_s,again_s,all_again_s,stall_s,terms
"""


class Case(NamedTuple):
    """What is done."""

    pre_vote: str  # yes, no
    cut_off: str  # follower, leader, all; killed: a follower
    cut_s: float


class Row(NamedTuple):
    """What was measured of it."""

    case: Case
    again_s: float
    all_again_s: float
    stall_s: float
    terms: int


class Stopped(Exception):
    """Somebody has pressed Ctrl-C."""


class Heard(NamedTuple):
    """What a node has printed."""

    silences: list[tuple[float, float]]  # of more than half a second: since, until
    states: list[tuple[float, str, int]]  # at, state, term


stop = threading.Event()


def wait(seconds: float) -> None:
    if stop.wait(seconds):
        raise Stopped


class Hosts:
    """Three nodes of libraft."""

    def __init__(self, cluster: Cluster, node: str, pre_vote: str) -> None:
        self.cluster = cluster
        self.command = [node, pre_vote]
        for i in NODES:
            self.start(i)

    def start(self, i: int) -> float:
        """Returns when it was done."""
        node, pre_vote = self.command
        addresses = [f'{self.cluster.address(f"n{j}")}:9000' for j in NODES]
        self.cluster.start(f'n{i}', [node, str(i), self.cluster.directory(f'n{i}'), pre_vote, *addresses])
        return time.monotonic()

    def kill(self, i: int) -> None:
        self.cluster.kill(f'n{i}')

    def set_links(self, nodes: list[int], is_on: bool) -> float:
        """Returns when it was done."""
        (self.cluster.heal if is_on else self.cluster.partition)([f'n{i}' for i in nodes])
        return time.monotonic()

    def heard(self, i: int) -> Heard:
        silences, states = [], []
        for line in self.cluster.log(f'n{i}').split('\n')[:-1]:
            words = line.split()
            if words[1] == 'applied':
                silences.append((float(words[3]), float(words[0])))
            elif words[1] == 'state':
                states.append((float(words[0]), words[2], int(words[3])))
            else:
                raise ValueError(f'node {i} says: {line}')
        if self.cluster.processes[f'n{i}'].poll() is not None:
            raise ValueError(f'node {i} has ended')
        return Heard(silences, states)

    def leader(self, at: float = float('inf')) -> tuple[int, int]:
        """Term and node; no node is 0."""
        states = [(i, *state) for i in NODES for state in self.heard(i).states]
        return max(((term, i) for i, when, name, term in states if name == 'leader' and when <= at), default=(0, 0))


def again(hosts: Hosts, since: float) -> dict[int, float]:
    """How long after `since` each node has applied an entry that ended a silence."""
    ends = {i: [until - since for _, until in hosts.heard(i).silences if until >= since] for i in NODES}
    return {i: min(found) for i, found in ends.items() if found}


def longest_stall(hosts: Hosts, since: float) -> float:
    """For how long nobody applied anything."""
    common = [(since, float('inf'))]
    for i in NODES:
        silences = hosts.heard(i).silences
        common = [(max(a, c), min(b, d)) for a, b in common for c, d in silences if max(a, c) < min(b, d)]
    return max((b - a for a, b in common), default=0.0)


def measure(hosts: Hosts, case: Case) -> Row:
    while hosts.leader()[1] == 0:
        wait(0.2)
    wait(WARM_UP_S + random.random())
    leader = hosts.leader()[1]
    follower = random.choice([i for i in NODES if i != leader])
    cut_off = {'leader': [leader], 'all': list(NODES)}.get(case.cut_off, [follower])
    if case.cut_off == 'killed':
        hosts.kill(follower)
        wait(case.cut_s)
        end = hosts.start(follower)
    else:
        since = hosts.set_links(cut_off, False)
        wait(since + case.cut_s - time.monotonic())
        end = hosts.set_links(cut_off, True)
    term = hosts.leader(end)[0]
    while not set(cut_off) <= set(again(hosts, end)):
        wait(0.2)
        if time.monotonic() > end + 2 * case.cut_s + 60:
            raise ValueError(f'{case}: {again(hosts, end)} after {time.monotonic() - end:.0f} s')
    wait(SETTLE_S)
    times = [again(hosts, end)[i] for i in cut_off]
    return Row(case, min(times), max(times), longest_stall(hosts, end), hosts.leader()[0] - term)


def cases(repetitions: int) -> Iterator[Case]:
    for _ in range(repetitions):
        for pre_vote in ('no', 'yes'):
            for cut_s in (60, 20, 5):
                for cut_off in ('follower', 'leader', 'all'):
                    yield Case(pre_vote, cut_off, cut_s)
            yield Case(pre_vote, 'killed', 5.5)


class Work:
    """What is left to do, and what is done."""

    def __init__(self, node: str, output: str, repetitions: int) -> None:
        self.node = os.path.abspath(node)
        self.output = output
        self.left = cases(repetitions)
        self.rows: list[Row] = []
        self.lock = threading.Lock()
        ask = ['pkg-config', '--modversion', 'raft']
        version = subprocess.run(ask, capture_output=True, text=True, check=True).stdout
        with open('/proc/sys/net/ipv4/tcp_congestion_control', encoding='ascii') as file:
            congestion = file.read().strip()
        linux = os.uname().release.split('-')[0]
        self.header = HEADER.format(libraft=version.strip(), linux=linux, congestion=congestion)

    def keep(self, row: Row) -> None:
        with self.lock, open(self.output, 'w', encoding='ascii') as file:
            self.rows.append(row)
            file.write(self.header)
            for (pre_vote, cut_off, cut_s), again_s, all_again_s, stall_s, terms in sorted(self.rows):
                file.write(f'{pre_vote},{cut_off},{cut_s:g},{again_s:.3f},{all_again_s:.3f},{stall_s:.3f},{terms}\n')

    def run(self) -> None:
        while True:
            with self.lock:
                case = next(self.left, None)
            if case is None or stop.is_set():
                return
            try:
                with Cluster(f'n{i}' for i in NODES) as cluster:
                    self.keep(measure(Hosts(cluster, self.node, case.pre_vote), case))
            except Stopped:
                return
            except (ValueError, OSError, subprocess.CalledProcessError) as error:
                print(f'{case}: {error}', file=sys.stderr)


def main() -> int:
    """All cases, by so many threads, which mostly wait."""
    if len(sys.argv) < 3 or os.geteuid() != 0:
        print(__doc__, file=sys.stderr)
        return 2
    repetitions, sets = (int(word) for word in (sys.argv[3:] + ['20', '14'][len(sys.argv) - 3:]))
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: stop.set())
    work = Work(sys.argv[1], sys.argv[2], repetitions)
    threads = [threading.Thread(target=work.run) for _ in range(sets)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return 1 if stop.is_set() else 0


if __name__ == '__main__':
    sys.exit(main())
