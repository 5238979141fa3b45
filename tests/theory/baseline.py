#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that `squall compare` keeps its stated false alarm rate and detects a rare bug.

False alarms: a store that loses writes now and then against itself, in disjoint pairs of sets of 100 seeds. The second
set of a pair gets the numbers of the first, so runs are paired by order and differ by chance alone.
A deliberately introduced bug, in about 1% of the seeds, must be found among 1000 seeds.

    baseline.py SQUALL [light]      `light`: a sixth of it.
"""
import json
import math
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile

sys.path.append(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
import report  # noqa: E402

SEEDS = 100  # of each set
RISK = 0.05  # that anything at all is called worse or better, as `squall compare --help` says
HERE = os.path.dirname(os.path.abspath(__file__))
PLANTED = """squall: 2
name: planted
time: {warmup: 0s, limit: 2s, window: 100ms}
system: {model: %s, allowCalls: [pause], nodes: 1, options: {how: not, key: 3}}
load:
  steady: {rate: 4/s, workload: {recordCount: 1000, requestDistribution: uniform}}
client: {count: 4, deadline: 1s, timeout: 500ms}
checks:
  - always: {invariant: no-lost-acked-write}
"""


def bound(trials: int, chance: float, level: float) -> int:
    """The least count that more than `level` of all samples do not exceed."""
    below = 0.0
    for count in range(trials + 1):
        below += math.comb(trials, count) * chance**count * (1 - chance) ** (trials - count)
        if below >= level:
            return count
    return trials


def run(squall: str, scenario: str, seeds: int, folder: str, *settings: str) -> str:
    """Returns the results file; the exit status says what the store is like, not whether it ran."""
    command = [squall, "run", scenario, "--seed", f"1..{seeds}", "--recheck", "0", "--quiet", "--out", folder]
    for setting in settings:
        command += ["--set", setting]
    subprocess.run(command, check=False, stdout=subprocess.DEVNULL)
    return os.path.join(folder, "results.sqlite")


def changes(squall: str, old: str, new: str, seeds: str) -> list[dict[str, str]]:
    """What is called worse or better."""
    command = [squall, "compare", old, new, "--seed", seeds, "--quiet", "--format", "json"]
    text = subprocess.run(command, check=False, capture_output=True, text=True).stdout
    claims = json.loads(text)["outcomes"][0]["claims"]
    return [claim for claim in claims if claim["kind"] == "baseline" and claim["topic"] in ("worse", "better")]


def shifted(results: str, by: int) -> str:
    """A copy in which each run has the number of the one `by` seeds earlier."""
    copy = results.replace(".sqlite", ".shifted.sqlite")
    shutil.copy(results, copy)
    with sqlite3.connect(copy) as data:
        rows = [(int(seed, 16), run_id) for seed, run_id in data.execute("SELECT seed, run_id FROM run")]
        data.execute("UPDATE run SET seed = '-' || seed")
        data.executemany(
            "UPDATE run SET seed = ? WHERE run_id = ?",
            [(f"0x{(seed - by) % (1 << 64):016x}", run_id) for seed, run_id in rows],
        )
    return copy


def false_alarms(squall: str, pairs: int, folder: str) -> None:
    """Sets 1, 3, 5 ... against the one behind each."""
    results = run(squall, os.path.join(HERE, "baseline.yaml"), 2 * SEEDS * pairs, folder)
    other = shifted(results, SEEDS)
    alarms = 0
    for pair in range(pairs):
        first = 2 * SEEDS * pair + 1
        alarms += bool(changes(squall, results, other, f"{first}..{first + SEEDS - 1}"))
    most = bound(pairs, RISK, 0.99)
    report.measured(alarms <= most, f"false alarms: {alarms} of {pairs}, at most {most}")


def finds(squall: str, trials: int, folder: str) -> None:
    """The same seeds of two builds, of which the second has the defect."""
    plugin = os.path.join(folder, "broken.so")
    source = os.path.join(HERE, "..", "plugins", "broken.c")
    headers = os.path.join(HERE, "..", "..", "sim", "include")
    subprocess.run(["cc", "-std=c23", "-fPIC", "-shared", "-I", headers, "-o", plugin, source], check=True)
    scenario = os.path.join(folder, "planted.yaml")
    with open(scenario, "w", encoding="utf-8") as file:
        file.write(PLANTED % plugin)
    seeds = 1000
    old = run(squall, scenario, seeds * trials, os.path.join(folder, "old"))
    new = run(squall, scenario, seeds * trials, os.path.join(folder, "new"), "system.options.how=always")
    found = 0
    for trial in range(trials):
        told = changes(squall, old, new, f"{seeds * trial + 1}..{seeds * (trial + 1)}")
        found += any("broken.never" in claim["name"] for claim in told)
    with sqlite3.connect(new) as data:
        struck = data.execute("SELECT avg(verdict <> 'pass') FROM run").fetchone()[0]
    least = trials - max(1, trials // 20)
    report.measured(found >= least,
                    f"planted defect in {struck:.2%} of seeds: found in {found} of {trials} trials, at least {least}")


def main() -> int:
    """Both questions."""
    squall = os.path.abspath(sys.argv[1])
    is_light = "light" in sys.argv[2:]
    with tempfile.TemporaryDirectory() as folder:
        false_alarms(squall, 10 if is_light else 60, os.path.join(folder, "same"))
        finds(squall, 2 if is_light else 6, folder)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
