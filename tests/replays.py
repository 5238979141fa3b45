#!/usr/bin/env python3
"""Replays one stored run of every cell from its results file, and compares digest and verdict.

replays.py SQUALL               runs seed 1 of the shipped sweeps, with few events and episodes, and replays it
replays.py SQUALL RESULTS...    replays existing results.sqlite files

The last line is `N passed, N failed`, counting cells.
"""
import re
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
EVENT_LIMIT = 20000
NO_DIGEST = "0" * 16  # of a closed form, which has no events; its values are compared instead

# A failing run if the cell has one, and of those the shortest. Crashed and timed-out runs have no digest.
RUNS = """
SELECT run_id, label, seed, trace_hash, verdict, has_episodes FROM (
  SELECT o.ord, r.run_id, c.label, r.seed, r.trace_hash, r.verdict,
         EXISTS (SELECT 1 FROM episode e WHERE e.run_id = r.run_id) AS has_episodes,
         row_number() OVER (PARTITION BY o.ord ORDER BY r.verdict <> 'fail', r.events, r.seed) AS rank
  FROM outcome_cell o JOIN cell c USING(cell_id) JOIN run r USING(cell_id)
  WHERE r.verdict <> 'error' AND (r.verdict <> 'unknown' OR r.trace_hash <> '0000000000000000'))
WHERE rank = 1 ORDER BY ord
"""


def call(*command: str) -> str:
    """Runs a command and returns both of its output streams."""
    return subprocess.run(command, cwd=ROOT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors="replace", check=False).stdout


def replay_cells(squall: str, results: Path) -> list[bool]:
    """Returns for each cell whether its run replayed."""
    with closing(sqlite3.connect(results / "results.sqlite")) as database:
        runs = database.execute(RUNS).fetchall()
        exact = database.execute("SELECT run_id, service, unavailability FROM estimate").fetchall()
    outcomes = []
    for run_id, label, seed, digest, verdict, has_episodes in runs:
        output = call(squall, "replay", str(results), "--allow-processes", "--seed", seed, "--cell", label)
        found = re.search(rf" seed {seed}: (\w+).*\n  digest ([0-9a-f]+),", output)
        # A replay leaves out the episodes of a decomposition, which count toward the stored verdict.
        is_same = found is not None and found[2] == digest and (has_episodes or found[1] == verdict)
        if digest == NO_DIGEST:
            values = [f"{row[1]}: unavailability {row[2]:.6g}," for row in exact if row[0] == run_id]
            is_same = is_same and bool(values) and all(value in output for value in values)
        else:
            is_same = is_same and "digest matches the stored digest" in output
        if not is_same:
            print(f"FAIL {results.name} '{label}': stored {verdict}, digest {digest}\n{output[:1500]}")
        outcomes.append(is_same)
    if not runs:
        print(f"FAIL {results.name}: no run to replay")
    return outcomes or [False]


def check_sweep(squall: str, scenario: Path, results: Path) -> list[bool]:
    """Runs a shortened campaign and replays it."""
    settings = [f"time.eventLimit={EVENT_LIMIT}"]
    if re.search(r"^ +episodes:", scenario.read_text(), re.MULTILINE):
        settings += ["availability.episodes.pilot=2", "availability.episodes.count=2"]
    output = call(squall, "run", str(scenario), "--allow-processes", "--seed", "1", "--jobs", "1", "--quiet",
                  "--out", str(results), *(f"--set={setting}" for setting in settings))
    if ": skipped: " in output:
        print(output.strip())
        return []
    if "cannot be stored exactly" in output or not (results / "results.sqlite").exists():
        print(f"FAIL {scenario}\n{output[:1500]}")
        return [False]
    return replay_cells(squall, results)


def has_sweep(scenario: Path) -> bool:
    """True if the scenario has a sweep of its own, or may inherit one."""
    return re.search(r"^(sweep|extends):", scenario.read_text(), re.MULTILINE) is not None


def shipped_sweeps() -> list[Path]:
    """tests/soak.sh covers the slow ones: the servers, the tier `soak` and downtime-by-replica-count."""
    scenarios = sorted(ROOT.glob("scenarios/*/*.yaml")) + sorted(ROOT.glob("tests/released/*.yaml"))
    scenarios = [path for path in scenarios if not path.is_symlink() and path.parent.name != "servers"]
    return [path for path in scenarios
            if has_sweep(path) and "tier: soak" not in path.read_text() and path.stem != "downtime-by-replica-count"]


def main() -> int:
    squall = str(Path(sys.argv[1]).resolve())
    outcomes = []
    for name in sys.argv[2:]:
        outcomes += replay_cells(squall, Path(name).resolve().parent)
    if len(sys.argv) == 2:
        for scenario in shipped_sweeps():
            with tempfile.TemporaryDirectory() as directory:
                outcomes += check_sweep(squall, scenario, Path(directory) / scenario.stem)
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed")
    return 0 if outcomes and all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
