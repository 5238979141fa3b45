#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows how the CPU time of an image grows with its number of files.

    image_files.py SQUALL [--files N...] [--per-directory N] [--rounds N] [--keep DIRECTORY]

The import is the first run of `true` minus a run with the cached image. The other steps run BusyBox's command in the
container, minus that cached run. Each figure is the least user plus system time of the rounds."""
import argparse
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "image"))
from images import Layout  # noqa: E402

STEPS = {"chown -R": ["chown", "-R", "7:7", "/files"], "rm -r": ["rm", "-r", "/files"],
         "both": ["sh", "-c", "chown -R 7:7 /files && rm -r /files && sync"]}
ROOT = Path(__file__).resolve().parents[2]


def make_image(count: int, per_directory: int, work: Path) -> None:
    subprocess.run([ROOT / "scenarios/compose/make-image.sh", work / "base", "base", "busybox"], check=True,
                   stdout=subprocess.DEVNULL)
    base = max((work / "base/blobs/sha256").iterdir(), key=lambda path: path.stat().st_size)
    layer = io.BytesIO()
    with tarfile.open(base) as old, tarfile.open(fileobj=layer, mode="w", format=tarfile.GNU_FORMAT) as new:
        for member in old:
            new.addfile(member, old.extractfile(member) if member.isreg() else None)
        for index in range(count):
            member = tarfile.TarInfo(f"files/{index // per_directory}/{index}.js")
            member.size = 100
            new.addfile(member, io.BytesIO(b"x" * member.size))
    layout = Layout()
    layout.add("files", [layer.getvalue()])
    layout.write(work / "oci")


def measure(squall: str, command: list[str], work: Path) -> float:
    """Returns CPU seconds."""
    options = {"image": "./oci", "protocol": "none", "oneShot": True, "command": command}
    (work / "files.yaml").write_text(json.dumps({
        "squall": 2, "name": "files", "time": {"warmup": "0s", "limit": "1h", "cpuLimit": "10m"},
        "system": {"model": "process", "nodes": 1, "options": options}, "seeds": "1..1"}))
    words = [squall, "run", "files.yaml", "--allow-processes", "--restart", "--recheck", "0%", "-j1"]
    process = subprocess.Popen(words, cwd=work, env={**os.environ, "XDG_CACHE_HOME": str(work / "cache")},
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"{command}: squall ended with the status {status}")
    return usage.ru_utime + usage.ru_stime


def measure_steps(squall: str, rounds: int, work: Path) -> dict[str, float]:
    times: dict[str, list[float]] = {name: [] for name in ("import", "nothing", *STEPS)}
    for _ in range(rounds):
        shutil.rmtree(work / "cache", ignore_errors=True)
        for name, values in times.items():
            values.append(measure(squall, STEPS.get(name, ["true"]), work))
    nothing = min(times.pop("nothing"))
    return {name: min(values) - nothing for name, values in times.items()}


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("squall", type=os.path.abspath)
    parser.add_argument("--files", type=int, nargs="+", default=[10000, 100000])
    parser.add_argument("--per-directory", type=int, default=100)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--keep", type=Path, help="keeps the images and scenarios here, for a profiler")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        for count in arguments.files:
            work = (arguments.keep or Path(temporary)).resolve() / f"{count}-{arguments.per_directory}"
            if not work.exists():
                work.mkdir(parents=True)
                make_image(count, arguments.per_directory, work)
            steps = measure_steps(arguments.squall, arguments.rounds, work)
            print(f"{count:>8} files:", *(f"{name} {seconds:.2f} s" for name, seconds in steps.items()), sep="   ",
                  flush=True)


if __name__ == "__main__":
    main()
