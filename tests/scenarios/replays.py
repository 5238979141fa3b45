#!/usr/bin/env python3
"""Replays one stored run of every cell from its results file, and compares digest and verdict.

replays.py SQUALL SCENARIO.yaml...   runs seed 1 of each sweep, with few events and episodes, and replays it
replays.py SQUALL RESULTS...         replays existing results.sqlite files

Each cell is one case.
"""
import json
import re
import sqlite3
import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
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


def call(*command: str) -> tuple[dict, str]:
    """Runs squall, and returns its JSON document and its text. The document is empty if it wrote none."""
    done = subprocess.run([*command, "--format", "json"], cwd=ROOT, capture_output=True, text=True, errors="replace",
                          check=False)
    return json.loads(done.stdout or "{}"), done.stderr


def replay_cells(squall: str, results: Path) -> None:
    """Reports for each cell whether its run replayed."""
    with closing(sqlite3.connect(results / "results.sqlite")) as database:
        runs = database.execute(RUNS).fetchall()
        exact = database.execute("SELECT run_id, service, unavailability FROM estimate").fetchall()
    listed = subprocess.run([squall, "list", "doubts"], capture_output=True, text=True, check=True).stdout
    doubts = re.findall(r"^\S+", listed, re.MULTILINE)
    for run_id, label, seed, digest, verdict, has_episodes in runs:
        replay, output = call(squall, "replay", str(results), "--allow-processes", "--seed", seed, "--cell", label)
        # A replay leaves out the episodes of a decomposition, which count toward the stored verdict.
        # The stored verdict leaves out the doubts, which the shortened campaign may have.
        is_doubted = verdict == "pass" and replay.get("reason") in doubts
        is_same = replay.get("digest") == digest and (has_episodes or is_doubted or replay["verdict"] == verdict)
        if digest == NO_DIGEST:
            values = [rf"{re.escape(row[1])}: \D*{re.escape(f'{row[2]:.6g}')}," for row in exact if row[0] == run_id]
            is_same = is_same and bool(values) and all(re.search(value, output) for value in values)
        else:
            is_same = is_same and replay["identical"] is True
        report.check(is_same, f"{results.name} '{label}': stored {verdict}, digest {digest}\n{output[:1500]}")
    if not runs:
        report.check(False, f"{results.name}: no run to replay")


def check_sweep(squall: str, scenario: Path, results: Path) -> None:
    """Runs a shortened campaign and replays it."""
    settings = [f"time.eventLimit={EVENT_LIMIT}"]
    if re.search(r"^ +episodes:", scenario.read_text(), re.MULTILINE):
        settings += ["availability.episodes.pilot=2", "availability.episodes.count=2"]
    run, output = call(squall, "run", str(scenario), "--allow-processes", "--seed", "1", "--jobs", "1", "--quiet",
                       "--out", str(results), *(f"--set={setting}" for setting in settings))
    skipped = [outcome["answer"]["text"] for outcome in run.get("outcomes", []) if outcome["skipped"]]
    is_inexact = any(diagnostic["id"] == "inexact-sweep" for diagnostic in run.get("diagnostics", []))
    if skipped:
        report.skip(scenario.stem, f"it needs another version: {skipped[0]}")
    elif is_inexact or not (results / "results.sqlite").exists():
        report.check(False, f"{scenario}\n{output[:1500]}")
    else:
        replay_cells(squall, results)


def main() -> int:
    squall = str(Path(sys.argv[1]).resolve())
    for path in (Path(name).resolve() for name in sys.argv[2:]):
        if path.suffix == ".yaml":
            with tempfile.TemporaryDirectory() as directory:
                check_sweep(squall, path, Path(directory) / path.stem)
        else:
            replay_cells(squall, path.parent)
    return report.finish()


if __name__ == "__main__":
    sys.exit(main())
