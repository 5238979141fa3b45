# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures on Linux whether a program's work resumes after its server was killed and restarted. It needs root.

The services run from the files of their images, and share the loopback interface of a new network namespace."""
import contextlib
import ctypes
import http.client
import os
import shutil
import subprocess
import threading
import time

import deployment
import images

START_S = 300  # the limit for a server's start, and for the first work
STEADY_S = 10
OUTAGE_S = 45  # the mean of an outage test
WATCHED_S = 90
LASTING_S = 40  # work has resumed only if some falls into this last part of the watched time
PROBE_INTERVAL_S = 0.5
CLONE_NEWNET = 0x40000000
ENTER = '''mount -t tmpfs tmpfs dev; mkdir -m 1777 dev/shm; cp -a /dev/null /dev/zero /dev/random /dev/urandom dev
           mount -t sysfs -o ro sysfs sys
           exec unshare --pid --fork --kill-child --root=. --mount-proc "$@"'''


class Service:
    def __init__(self, settings, root, is_twin):
        self.settings, self.root = settings, root
        self.variables = {'PATH': '/usr/local/bin:/usr/sbin:/usr/bin', 'HOME': '/data',
                          **settings.get('environment', {}), 'BROKEN': str(int(is_twin))}
        self.process = None
        self.work_times = []

    def spawn(self, command, output):
        # A change of user cancels --kill-child, so process 1 is a shell that stays root.
        user = ['sh', '-c', 'su -p "$0" -c \'exec "$0" "$@"\' -- "$@"; exit', self.settings.get('user', 'root')]
        return subprocess.Popen(
            ['setpriv', '--pdeathsig=KILL', 'unshare', '--mount', '--ipc', 'sh', '-ec', ENTER, 'sh',
             f'--wd={self.settings.get("working_dir", "/")}', *user,
             *(word.replace('$$', '$') for word in command)],
            cwd=self.root, env=self.variables, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)

    def start(self):
        self.process = self.spawn(self.settings['command'], subprocess.PIPE)
        threading.Thread(target=self.read, args=(self.process.stdout,), daemon=True).start()
        if check := self.settings.get('healthcheck'):
            self.wait_until(lambda: self.spawn(check['test'][1:], subprocess.DEVNULL).wait() == 0)

    def read(self, output):
        with output, open(self.root.with_suffix('.log'), 'ab', buffering=0) as log:
            for line in output:
                log.write(b'%.1f %s' % (time.monotonic(), line))
                if b'work done' in line:
                    self.work_times.append(time.monotonic())

    def wait_until(self, condition):
        deadline = time.monotonic() + START_S
        while not condition():
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise RuntimeError(f'a service did not start. With --work, its log stays in {self.root}.log')
            time.sleep(PROBE_INTERVAL_S)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.process = None


def enter_network(services):
    """Moves this thread, and all that it starts, to a new network namespace. Returns the text of /etc/hosts."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), 'a network namespace needs root')
    subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
    for settings in services.values():
        for network in settings.get('networks', {}).values():
            subprocess.run(['ip', 'address', 'add', network['ipv4_address'], 'dev', 'lo'], check=True)
    return f'127.0.0.1 localhost {os.uname().nodename} {" ".join(services)}\n'


def send_requests(path, has_ended):
    while not has_ended.wait(PROBE_INTERVAL_S):
        connection = http.client.HTTPConnection('127.0.0.1', deployment.PORT, timeout=2)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request('GET', path)
            connection.getresponse().read()


def supervise(services, seconds):
    """Waits, and applies `restart: always` meanwhile."""
    for _ in range(seconds):
        time.sleep(1)
        for service in services.values():
            if service.process and service.process.poll() is not None:
                service.start()


def measure(program, project, trees, is_twin):
    """Returns the seconds from the server's restart to the next work, or None if the work did not resume for good."""
    directory = project / ('native-twin' if is_twin else 'native-correct')
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir()
    settings = deployment.read_yaml(project / 'compose.yml')['services']
    hosts = enter_network(settings)
    services = {name: Service(settings[name], directory / name, is_twin) for name in settings}
    with contextlib.ExitStack() as cleanup:
        for service in services.values():
            cleanup.callback(shutil.rmtree, service.root, ignore_errors=True)
            cleanup.callback(service.kill)
            images.link_tree(trees[service.settings['image']] / 'root', service.root)
            shutil.copytree(project / 'src', service.root / 'src')
            for name in ('dev', 'proc', 'sys'):
                (service.root / name).mkdir(exist_ok=True)
            (service.root / 'etc/hosts').write_text(hosts)
            service.start()
        has_ended = threading.Event()
        cleanup.callback(has_ended.set)
        threading.Thread(target=send_requests, args=(program.probe, has_ended), daemon=True).start()

        caller, server = services[program.caller], services[program.callee]
        caller.wait_until(lambda: caller.work_times)
        supervise(services, STEADY_S)
        server.kill()
        supervise(services, OUTAGE_S)
        restarted = time.monotonic()
        server.start()
        supervise(services, WATCHED_S)
        if caller.work_times[-1] < time.monotonic() - LASTING_S:
            return None
        return round(next(at for at in caller.work_times if at > restarted) - restarted, 1)
