#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how soon the generic fault mix finds known bugs.

    bugs.py SQUALL [BUG...]        $TRIALS trials per bug (10), of at most $LIMIT CPU seconds each (10)

Every bug gets the scenario of `squall new find-bugs`. Seeds are independent, so a trial starts at the seed after
the previous trial's end. CPU time is that of the whole squall process, divided evenly among its seeds.

A run shows a bug of libraft if it has the bug's symptom, and if the faults that took effect exclude the other known
causes of that symptom. A run shows a planted bug only if the same seed lacks the symptom without that bug.
A BUG may be a pattern, such as 'planted-*'."""
import fnmatch
import os
import re
import resource
import sqlite3
import statistics
import subprocess
import sys
import tempfile
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

SCENARIO = Path(__file__).resolve().parents[2] / "sim" / "cli" / "new" / "find-bugs.yaml"
TRIALS = int(os.environ.get("TRIALS", "10"))
LIMIT_S = float(os.environ.get("LIMIT", "10"))
SEEDS_MAX = 2000  # of one campaign

# A run ends at its first failure, unless that is accepted. This one occurs in most runs of libraft 0.15.
FIGURE_8 = "knownDefects=[{check: raft.commit-current-term, library: libraft, reason: figure 8}]"
CLIENT_CHECKS = "checks=[{always: {consistency: linearizable}}, {always: {invariant: no-lost-acked-write}}]"
MEMBERSHIP = "mix-remove-* mix-assign-*"
ERRORS = "mix-disk-error mix-full-disk mix-malloc"
STALE = "linearizable no-lost-acked-write"
STUCK = "members-caught-up leader-stays"


@dataclass
class Bug:
    name: str
    library: str
    symptoms: str  # patterns of checks and crashes, with or without their message
    needs: str = "*"  # one of these faults took effect ...
    without: str = ""  # ... and none of these
    settings: tuple[str, ...] = (FIGURE_8,)
    plant: tuple[str, ...] = ()  # the settings that plant it
    trials: list[tuple[int, bool]] = field(default_factory=list)  # seeds, and whether the last one showed the bug
    seeds: list[int] = field(default_factory=list)  # that showed it


@dataclass
class Run:
    symptoms: set[str] = field(default_factory=set)
    faults: set[str] = field(default_factory=set)


LIBRAFT = [
    Bug("figure-8", "0.15", "raft.commit-current-term"),
    Bug("false-acknowledgement", "0.15", "raft.committed-durable", without=f"{MEMBERSHIP} {ERRORS}"),
    # Both bugs send a stray message. The first one addresses it with a pointer, the second one with 0.
    Bug("snapshot-meets-election", "0.15", "raft.no-stray-message*[1-9][0-9][0-9]*", without=ERRORS),
    Bug("response-after-term-change", "0.15", "raft.no-stray-message*[!0-9]0[!0-9]*", without=ERRORS),
    Bug("membership-rollback", "0.15", "crash:SIGSEGV", MEMBERSHIP, ERRORS),
    Bug("disk-error", "0.15", "crash:*", "mix-disk-error", f"mix-full-disk mix-malloc {MEMBERSHIP}"),
    Bug("full-disk", "0.15", "crash:*", "mix-full-disk", f"mix-disk-error mix-malloc {MEMBERSHIP}"),
    Bug("failed-malloc", "0.15", "raft.stays-available", "mix-malloc", f"mix-transfer {MEMBERSHIP}"),
    Bug("lost-write-seen-by-client", "0.15", STALE, without=f"{MEMBERSHIP} {ERRORS}", settings=(CLIENT_CHECKS,)),
    Bug("last-member-removed", "0.18", "crash:*c->n*"),
    Bug("sole-voter-keeps-term", "0.18", "raft.election-safety", MEMBERSHIP, "mix-transfer"),
    Bug("transfer-second-vote", "0.18", "raft.vote-once", "mix-transfer", MEMBERSHIP),
    Bug("transfer-two-leaders", "0.18", "raft.election-safety", "mix-transfer", MEMBERSHIP),
    Bug("transfer-stops-leader", "0.18", "raft.stays-available", "mix-transfer", f"{MEMBERSHIP} mix-malloc"),
]

# The planted bugs need libraft 0.18, because 0.15 has their symptoms without them.
PLANTED = {
    "acknowledged-before-written": "raft.committed-durable",
    "answered-before-committed": STALE,
    "applied-on-arrival": f"{STALE} state-machine-agreement",
    "apply-skipped": "state-machine-agreement",
    "follower-reads": STALE,
    "leader-overwrites": "raft.leader-append-only",
    "lease-never-expires": STALE,
    "loaded-payload-of-another": "state-machine-agreement raft.log-matching",
    "log-not-synced": f"{STALE} raft.leader-completeness raft.committed-durable",
    "log-not-truncated": "raft.log-matching",
    "log-term-forged": "raft.leader-completeness",
    "no-tick-after-restart": STUCK,
    "payloads-mixed-up": "raft.log-matching",
    "refusal-counts": "raft.election-safety raft.leader-completeness",
    "restore-loses-key": "state-machine-agreement",
    "sender-one-off": "raft.no-stray-message",
    "session-ignored": STALE,
    "transaction-not-repeated": "state-machine-agreement",
    "vote-not-persisted": "raft.vote-once",
    "wake-up-lost": STUCK,
}
NEEDS_SQLITE = ("applied-on-arrival", "transaction-not-repeated")


def planted_bugs(squall: Path) -> list[Bug]:
    bugs = []
    for name, symptoms in PLANTED.items():
        plugin = squall.parent / f"planted-{'raft-sqlite' if name in NEEDS_SQLITE else 'raft'}.so"
        bugs.append(Bug(f"planted-{name}", "0.18", symptoms, settings=(FIGURE_8, f"system.model={plugin}"),
                        plant=(f"system.options.plant={name}",)))
    return bugs


def children_cpu_s() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def campaign(squall: Path, settings: tuple[str, ...], seeds: str) -> dict[int, Run]:
    with tempfile.TemporaryDirectory() as out:
        command = [str(squall), "run", str(SCENARIO), "--seed", seeds, "--jobs", "1", "--recheck", "0%", "--quiet",
                   "--keep-series", "none", "--out", out, *(f"--set={setting}" for setting in settings)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode == 2 or not Path(out, "results.sqlite").exists():
            sys.exit(f"squall exited with {done.returncode}:\n{done.stderr}")
        with closing(sqlite3.connect(Path(out, "results.sqlite"))) as results:
            runs = {int(seed, 16): Run({reason} if verdict != "unknown" else set())
                    for seed, verdict, reason in results.execute("SELECT seed, verdict, reason FROM run")}
            for seed, name, message in results.execute("SELECT seed, invariant, message FROM violation "
                                                       "JOIN run USING(run_id)"):
                runs[int(seed, 16)].symptoms |= {name, f"{name} {message}"}
            for seed, name in results.execute("SELECT seed, name FROM fault_effect JOIN run USING(run_id) "
                                              "WHERE changed > 0"):
                runs[int(seed, 16)].faults.add(name)
    return runs


def drawn_faults(squall: Path, seed: int) -> set[str]:
    """A run that crashed has no record of its faults, so all that its seed enables count."""
    done = subprocess.run([str(squall), "replay", str(SCENARIO), "--seed", str(seed), "--until", "1ms"],
                          capture_output=True, text=True, check=False)
    return set(re.findall(r"name: (mix-[\w-]+)", done.stdout))


def has_any(names: set[str], patterns: str) -> bool:
    return any(fnmatch.filter(names, pattern) for pattern in patterns.split())


def shows(bug: Bug, run: Run) -> bool:
    return (has_any(run.symptoms, bug.symptoms) and (bug.needs == "*" or has_any(run.faults, bug.needs))
            and not has_any(run.faults, bug.without))


def find(squall: Path, bug: Bug, runs: dict[int, Run]) -> list[int]:
    seeds = sorted(seed for seed, run in runs.items() if shows(bug, run))[:2 * TRIALS]
    if bug.plant and seeds:
        controls = campaign(squall, bug.settings, ", ".join(map(str, seeds)))
        seeds = [seed for seed in seeds if not shows(bug, controls[seed])]
    return seeds


def split_trials(seeds: list[int], count: int, limit: int) -> list[tuple[int, bool]]:
    """The finished trials among the seeds 1..count. A trial ends at one of `seeds`, or after `limit` seeds."""
    trials: list[tuple[int, bool]] = []
    start = 0
    while len(trials) < TRIALS:
        end = min([seed for seed in seeds if seed > start] + [start + limit])
        if end > count:
            break
        trials.append((end - start, end in seeds))
        start = end
    return trials


def measure(squall: Path, bugs: list[Bug]) -> float:
    """Runs the trials of bugs that share their settings. Returns CPU seconds per seed."""
    count = 0
    cpu_s = 0.0
    while any(len(bug.trials) < TRIALS for bug in bugs):
        more = min(max(count, 2 * TRIALS), SEEDS_MAX)
        before_s = children_cpu_s()
        runs = campaign(squall, bugs[0].settings + bugs[0].plant, f"{count + 1}..{count + more}")
        cpu_s += children_cpu_s() - before_s
        count += more
        for seed, run in runs.items():
            if not run.faults and any(bug.needs != "*" and len(bug.trials) < TRIALS
                                      and has_any(run.symptoms, bug.symptoms) for bug in bugs):
                run.faults = drawn_faults(squall, seed)
        for bug in bugs:
            bug.seeds += find(squall, bug, runs) if len(bug.trials) < TRIALS else []
            bug.trials = split_trials(bug.seeds, count, max(1, int(LIMIT_S * count / cpu_s)))
    return cpu_s / count


def print_row(bug: Bug, seed_s: float) -> None:
    seeds = statistics.median(length for length, _ in bug.trials)
    found = sum(is_found for _, is_found in bug.trials)
    above = "" if 2 * found > TRIALS else ">"
    print(f"{bug.name:36} {above + format(seeds * seed_s, '.2f'):>9} {above + format(seeds, '.0f'):>7} "
          f"{f'{found} of {TRIALS}':>9}  {' '.join(map(str, bug.seeds[:3]))}", flush=True)


def main() -> None:
    squall = Path(sys.argv[1]).resolve()
    models = subprocess.run([str(squall), "list", "models"], capture_output=True, text=True, check=True).stdout
    bugs = [bug for bug in LIBRAFT + planted_bugs(squall) if has_any({bug.name}, " ".join(sys.argv[2:]) or "*")]
    if not bugs:
        sys.exit(f"no bug matches {' '.join(sys.argv[2:])}")
    print(f"Medians of {TRIALS} trials to the first finding\n"
          f"{'bug':36} {'CPU s':>9} {'seeds':>7} {'found in':>9}  first seeds", flush=True)
    groups: dict[tuple[str, ...], list[Bug]] = {}
    for bug in bugs:
        if f"libraft {bug.library}" in models:
            groups.setdefault(bug.settings + bug.plant, []).append(bug)
        else:
            print(f"{bug.name:36} not run: it needs libraft {bug.library} (make RAFT_PREFIX=SOURCES)")
    for group in groups.values():
        seed_s = measure(squall, group)
        for bug in group:
            print_row(bug, seed_s)


if __name__ == "__main__":
    main()
