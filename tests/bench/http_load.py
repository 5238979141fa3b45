#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the CPU time per request of `protocol: http` against nginx, which must be in PATH.

    http_load.py SQUALL

Each figure is the difference between a run with the load and a run with one request. It includes the client,
the simulated kernel and nginx. A failed request is an error."""
import json
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

CONFIGURATION = """daemon off; master_process off; pid nginx.pid;
events { worker_connections 16000; }
http {
  access_log off; client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
  uwsgi_temp_path temp; scgi_temp_path temp;
  limit_req_zone $server_port zone=slow:1m rate=5000r/s;
  server {
    listen 8080 backlog=4096;
    location / { return 200 "hello"; }
    location /slow { limit_req zone=slow burst=20000; empty_gif; }
  }
}
"""
LOADS = {
    "5,000 requests per second, keep-alive": {"rate": "5000/s", "duration": "4s"},
    "5,000 requests per second, a connection each": {
        "rate": "5000/s", "duration": "4s", "requests": [{"path": "/", "headers": {"Connection": "close"}}]},
    # nginx releases 5,000 per second, so 10,500 are waiting when the last one arrives.
    "10,500 requests in flight": {"rate": "20000/s", "duration": "700ms", "requests": [{"path": "/slow"}]},
}


def measure(squall: str, load: dict) -> tuple[float, int]:
    """Returns the CPU seconds of squall and nginx, and the number of requests."""
    options = {"protocol": "http", "port": 8080, "openFiles": 16000, "files": {"nginx.conf": CONFIGURATION},
               "command": [shutil.which("nginx"), "-e", "stderr", "-p", ".", "-c", "nginx.conf"],
               "ready": {"port": 8080}}
    scenario = {"squall": 2, "name": "http", "time": {"warmup": "0s", "limit": "5s"}, "seeds": 1,
                "system": {"model": "process", "nodes": 1, "options": options}, "load": {"api": load},
                "client": {"timeout": "4s"}, "checks": [{"always": "process.runs"}]}
    with tempfile.TemporaryDirectory() as work:
        Path(work, "http.yaml").write_text(json.dumps(scenario))
        child = subprocess.Popen([squall, "run", "http.yaml", "--allow-processes", "--jobs", "1", "--recheck", "0%",
                                  "--quiet", "--format", "json=result.json"], cwd=work, stdout=subprocess.DEVNULL)
        _, status, usage = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        if child.returncode != 0:
            sys.exit(f"squall exited with {child.returncode}")
        cell = json.loads(Path(work, "result.json").read_text())["outcomes"][0]["cells"][0]
    if cell["ok"] != cell["offered"]:
        sys.exit(f"requests failed: {cell['unanswered']}")
    return usage.ru_utime + usage.ru_stime, cell["ok"]


def main() -> None:
    squall = os.path.abspath(sys.argv[1])
    if shutil.which("nginx") is None:
        sys.exit("nginx is not in PATH: run `make servers`")
    base = min(measure(squall, {"operations": 1})[0] for _ in range(3))
    for name, load in LOADS.items():
        cpu, count = min(measure(squall, load) for _ in range(2))
        print(f"{name:48} {count:6} requests {(cpu - base) / count * 1e6:6.0f} us each", flush=True)


if __name__ == "__main__":
    main()
