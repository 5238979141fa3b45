# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts servers for the scripts in this directory. Each script shows one bug of a real server, without squall.

A script finds its server in PATH. It passes if the bug occurs and the control keeps its data. It skips a version with
which it was not tested, unless it gets --any-version. With --keep, it keeps the servers' files and logs.

A script runs in its own user, network, mount and PID namespaces. It therefore needs no root, has only a loopback
interface on which all ports are free, and cannot leave a process or a mount behind."""
import contextlib
import http.client
import itertools
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import report  # noqa: E402

NAME = Path(sys.argv[0]).stem
os.environ['PATH'] += ':/usr/sbin:/sbin'
IS_INSIDE = 'NATIVE_WORK' in os.environ
WORK = Path(os.environ.get('NATIVE_WORK', '/nonexistent'))
# Some servers refuse to run as root, so the namespace has an ordinary user who keeps the right to mount and trace.
UNSHARE = ('unshare', '--map-user=1000', '--map-group=1000', '--keep-caps', '--net', '--pid', '--kill-child',
           '--mount-proc')
WAIT_S = float(os.environ.get('NATIVE_WAIT_S', 60))
ports = itertools.count(4000)
log_numbers = itertools.count(1)


def can_run(version_command, versions, tools=()):
    """Reports a skip if a program or a privilege is missing, or if the version is none of `versions`."""
    if IS_INSIDE:
        return True
    if set(sys.argv[1:]) - {'--any-version', '--keep'}:
        sys.exit(f'{sys.modules["__main__"].__doc__}\n\nOptions: --any-version, --keep')
    if not shutil.which(version_command[0]):
        report.skip(NAME, f'its server is not in PATH ({version_command[0]})')
        return False
    if missing := [tool for tool in (*tools, 'unshare', 'ip') if not shutil.which(tool)]:
        report.skip(NAME, f'{missing[0]} is not installed')
        return False
    if subprocess.run([*UNSHARE, 'true'], capture_output=True, check=False).returncode:
        report.skip(NAME, 'the host cannot create user namespaces')
        return False
    banner = next(line for line in run(*UNSHARE, *version_command).splitlines() if line and 'Warning' not in line)
    print(f'Version: {banner}', flush=True)
    if '--any-version' in sys.argv or any(re.search(rf'(?<![\d.]){re.escape(name)}\b', banner) for name in versions):
        return True
    report.skip(NAME, f'it needs another version ({" or ".join(versions)}), or --any-version')
    return False


def isolate(seconds=300):
    """Runs the script again in new namespaces and in a temporary directory. Only that second run returns."""
    if IS_INSIDE:
        sys.stdout.reconfigure(line_buffering=True)
        run('ip', 'link', 'set', 'lo', 'up')
        return
    work = tempfile.mkdtemp(prefix='native.')
    variables = {**os.environ, 'NATIVE_WORK': work, 'HOME': work, 'TMPDIR': work, 'SQUALL_TEST_CASES': report.CASE_FILE}
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        command = [*UNSHARE, sys.executable, '-B', os.path.abspath(sys.argv[0])]
        sys.exit(subprocess.run(command, cwd=work, env=variables, timeout=seconds, check=False).returncode)
    finally:
        if '--keep' in sys.argv:
            print(f'The files are in {work}')
        else:
            shutil.rmtree(work)


def run(*command, check=True, **options):
    """Returns what a command prints, with its errors."""
    done = subprocess.run([str(word) for word in command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          errors='replace', timeout=WAIT_S, check=False, **options)
    if check and done.returncode:
        raise RuntimeError(f'{command[0]} exited with {done.returncode}: {done.stdout}')
    return done.stdout


def wait_for(what, condition):
    """Returns the first true result of `condition`."""
    deadline = time.monotonic() + WAIT_S
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f'waited {WAIT_S:g} s for {what}')
        time.sleep(0.1)
    return result


def free_port():
    return next(ports)


def new_directory(title):
    """Begins a case, such as the bug or the control."""
    print(f'\n{title}')
    return Path(tempfile.mkdtemp(dir=WORK))


def mount_tmpfs(directory, size):
    directory.mkdir()
    run('mount', '-t', 'tmpfs', '-o', f'size={size}', 'tmpfs', directory)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(('127.0.0.1', port)) == 0


def request(port, method, path, body=None, headers=None):
    """Returns the status and the body of an HTTP response."""
    with contextlib.closing(http.client.HTTPConnection('127.0.0.1', port, timeout=WAIT_S)) as connection:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read()


class Process:
    """A program in the background. The end of a `with` block kills it with its children."""

    def __init__(self, *command, **options):
        self.log_path = WORK / f'{next(log_numbers)}-{Path(command[0]).name}.log'
        with open(self.log_path, 'wb') as log:
            self.child = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log,
                                          stderr=log, start_new_session=True, **options)

    def __enter__(self):
        return self

    def __exit__(self, error, *_):
        self.stop(signal.SIGKILL)
        if error:
            print(f'{self.log_path.name} ends with:\n{self.log()[-1500:]}')

    def log(self):
        return self.log_path.read_text(errors='replace')

    def has_ended(self):
        return self.child.poll() is not None

    def starts(self, port):
        """Waits until the program listens or ends, and returns whether it listens."""
        wait_for(f'port {port}', lambda: self.has_ended() or listens(port))
        return not self.has_ended()

    def listening(self, port):
        if not self.starts(port):
            raise RuntimeError(f'the server did not start: {self.log()[-1500:]}')
        return self

    def send(self, number):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.child.pid, number)

    def stop(self, number):
        self.send(number)
        return self.child.wait(WAIT_S)


@contextlib.contextmanager
def injected(server, injection, path):
    """Lets strace tamper with a running server's system calls on one file. See `inject=` in strace(1)."""
    with Process('strace', '-f', '-p', server.child.pid, '-P', path, '-e', f'inject={injection}') as strace:
        wait_for('strace', lambda: 'attached' in strace.log())
        yield
        strace.stop(signal.SIGTERM)
