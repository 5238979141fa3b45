# SPDX-License-Identifier: GPL-3.0-or-later
"""A real cluster on one Linux host: each node is a network namespace, and a bridge in a further
namespace connects them. The host's own network is not touched. It needs root and iproute2.

    with Cluster(['redis-1', 'app-1']) as cluster:
        cluster.start('redis-1', ['redis-server', '--protected-mode', 'no'])
        cluster.wait_for_log('redis-1', 'Ready to accept')
        print(cluster.output('app-1', ['redis-cli', '-h', 'redis-1', 'ping']))

The nodes have the addresses 10.0.0.1, 10.0.0.2 and so on, and resolve each other's names.
Leaving the `with` block removes the processes, namespaces and files.
"""
import contextlib
import ctypes
import itertools
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

CLONE_NEWNET = 0x40000000
PORT_DISABLED = 0
PORT_FORWARDING = 3
# `ip netns exec` gives the program its own mount namespace, so this mount is invisible to the host.
WITH_HOSTS_FILE = 'mount --bind "$0" /etc/hosts && exec "$@"'
serial_numbers = itertools.count()


def run(*command, text=''):
    """Runs a command in its own session, so that Ctrl-C does not interrupt it."""
    subprocess.run(command, input=text, text=True, check=True, stdout=subprocess.DEVNULL,
                   start_new_session=True)


def use_real_time_priority():
    """Shields this thread, and the threads and programs it starts later, from other host load."""
    os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(10))


def clean_up_on_sigterm():
    """Makes SIGTERM and SIGHUP leave the `with` blocks of the main thread, as Ctrl-C does."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    if signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # nohup
        signal.signal(signal.SIGHUP, lambda *_: sys.exit(1))


def process_tree(pid):
    """Returns a process and its live descendants."""
    found = [pid]
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for thread in os.listdir(f'/proc/{pid}/task'):
            with open(f'/proc/{pid}/task/{thread}/children', encoding='ascii') as file:
                for child in file.read().split():
                    found += process_tree(int(child))
    return found


def cpu_seconds(pid):
    """Returns the user and system CPU time of a process and all its descendants, dead or alive."""
    ticks = 0
    for member in process_tree(pid):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            with open(f'/proc/{member}/stat', encoding='utf-8') as file:
                ticks += sum(map(int, file.read().rpartition(')')[2].split()[11:15]))
    return ticks / os.sysconf('SC_CLK_TCK')


class Cluster:
    """Nodes with one main program each. `parent` holds the nodes' files; the default is in memory."""

    def __init__(self, nodes, parent='/dev/shm'):
        self.nodes = list(nodes)
        self.name = f'squall-{os.getpid()}-{next(serial_numbers)}'
        self.root = tempfile.mkdtemp(prefix=f'{self.name}-', dir=parent)
        self.processes = {}
        try:
            os.chmod(self.root, 0o755)
            self._connect()
        except BaseException:
            self.remove()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.remove()

    def _number(self, node):
        return self.nodes.index(node) + 1

    def _namespace(self, node=None):
        """The bridge's namespace has the number 0."""
        return f'{self.name}-{0 if node is None else self._number(node)}'

    def _mac(self, node):
        return f'02:00:00:00:00:{self._number(node):02x}'

    def _connect(self):
        """ARP entries are permanent, so a partition causes no "host unreachable" errors."""
        script = 'link add bridge type bridge\nlink set bridge up\n'
        run('ip', 'netns', 'add', self._namespace())
        for node in self.nodes:
            os.mkdir(self.directory(node))
            run('ip', 'netns', 'add', self._namespace(node))
            port = f'port{self._number(node)}'
            script += f'link add {port} type veth peer name eth0 netns {self._namespace(node)}\n'
            script += f'link set {port} master bridge up\n'
        run('ip', '-n', self._namespace(), '-batch', '-', text=script)
        for node in self.nodes:
            script = f'link set lo up\nlink set eth0 address {self._mac(node)}\n'
            script += f'addr add {self.address(node)}/24 dev eth0\nlink set eth0 up\n'
            for other in set(self.nodes) - {node}:
                script += f'neigh replace {self.address(other)} lladdr {self._mac(other)} '
                script += 'dev eth0 nud permanent\n'
            run('ip', '-n', self._namespace(node), '-batch', '-', text=script)
        with open(f'{self.root}/hosts', 'w', encoding='ascii') as file:
            file.write('127.0.0.1 localhost\n')
            file.writelines(f'{self.address(node)} {node}\n' for node in self.nodes)

    def address(self, node):
        return f'10.0.0.{self._number(node)}'

    def directory(self, node):
        """The working directory of the node's programs."""
        return f'{self.root}/{node}'

    def popen(self, node, command, environment=None, **arguments):
        """Starts a program on a node, like subprocess.Popen. `remove` kills it if it still runs."""
        prefix = ['ip', 'netns', 'exec', self._namespace(node)]
        prefix += ['sh', '-c', WITH_HOSTS_FILE, f'{self.root}/hosts']
        variables = {name: value for name, value in os.environ.items()
                     if not name.lower().endswith('_proxy')}
        return subprocess.Popen(prefix + list(command), cwd=self.directory(node),
                                env={**variables, **(environment or {})}, start_new_session=True,
                                **arguments)

    def output(self, node, command, environment=None, timeout_s=60):
        """Runs a program to its end and returns its stdout. An exit status other than 0 raises."""
        with self.popen(node, command, environment, stdout=subprocess.PIPE, text=True) as process:
            try:
                text = process.communicate(timeout=timeout_s)[0]
            finally:
                process.kill()
        if process.returncode != 0:
            raise subprocess.CalledProcessError(process.returncode, command, text)
        return text

    def start(self, node, command, environment=None):
        """Starts the node's main program and returns its process ID. Output goes to its log."""
        assert node not in self.processes or self.processes[node].poll() is not None
        with open(f'{self.directory(node)}.log', 'ab') as log:
            self.processes[node] = self.popen(node, command, environment, stdin=subprocess.DEVNULL,
                                              stdout=log, stderr=log)
        return self.processes[node].pid

    def log(self, node):
        with open(f'{self.directory(node)}.log', encoding='utf-8', errors='replace') as file:
            return file.read()

    def wait_for_log(self, node, pattern, timeout_s=60):
        """Waits until the node's log matches a regular expression."""
        deadline = time.monotonic() + timeout_s
        while not re.search(pattern, self.log(node)):
            if time.monotonic() > deadline or self.processes[node].poll() is not None:
                raise TimeoutError(f'{node} did not print "{pattern}":\n{self.log(node)[-2000:]}')
            time.sleep(0.05)

    def _signal(self, node, number):
        if self.processes[node].poll() is None:
            for pid in process_tree(self.processes[node].pid):
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, number)

    def kill(self, node):
        """Sends SIGKILL to the node's main program and its descendants."""
        self._signal(node, signal.SIGKILL)
        self.processes[node].wait()

    def pause(self, node):
        self._signal(node, signal.SIGSTOP)

    def resume(self, node):
        self._signal(node, signal.SIGCONT)

    def cpu_seconds(self, node):
        """Returns the CPU time that the node's main program and its descendants have used."""
        return cpu_seconds(self.processes[node].pid)

    def _set_ports(self, nodes, setting):
        script = ''.join(f'link set dev port{self._number(node)} {setting}\n' for node in nodes)
        run('bridge', '-n', self._namespace(), '-batch', '-', text=script)

    def partition(self, nodes):
        """Silently drops all packets to and from each of these nodes."""
        self._set_ports(nodes, f'state {PORT_DISABLED}')

    def heal(self, nodes):
        self._set_ports(nodes, f'state {PORT_FORWARDING}')

    def delay_link(self, one, other, delay_ms):
        """Connects two nodes only to each other, with this delay in each direction. It needs wirefilter."""
        plugs = []
        for node in (one, other):
            script = f'link del eth0\ntuntap add eth0 mode tap\nlink set eth0 address {self._mac(node)}\n'
            script += f'addr add {self.address(node)}/24 dev eth0\nlink set eth0 up\n'
            peer = other if node == one else one
            script += f'neigh replace {self.address(peer)} lladdr {self._mac(peer)} dev eth0 nud permanent\n'
            run('ip', '-n', self._namespace(node), '-batch', '-', text=script)
            plugs.append(['ip', 'netns', 'exec', self._namespace(node), 'vde_plug', 'tap://eth0'])
        dpipe = ['sh', '-c', 'dpipe "$@"; exit', 'sh']  # it cannot run as a session's leader
        self.popen(one, [*dpipe, *plugs[0], '=', 'wirefilter', '-d', str(delay_ms), '=', *plugs[1]],
                   stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def limit_rate(self, node, bits_per_second, queue_ms=50):
        """Limits what the node sends. Packets that would wait longer than `queue_ms` are dropped."""
        burst_bytes = max(bits_per_second // 8 // 250, 16384)
        run('tc', '-n', self._namespace(node), 'qdisc', 'replace', 'dev', 'eth0', 'root', 'tbf',
            'rate', f'{bits_per_second}bit', 'burst', str(burst_bytes), 'latency', f'{queue_ms}ms')

    @contextlib.contextmanager
    def inside(self, node):
        """Sockets that this thread creates in the block belong to the node. Use `address`, not names."""
        def enter(file):
            if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), 'setns failed')

        with open('/proc/thread-self/ns/net', 'rb') as home:
            with open(f'/run/netns/{self._namespace(node)}', 'rb') as target:
                enter(target)
            try:
                yield
            finally:
                enter(home)

    def remove(self):
        """Kills every process in the cluster's namespaces, and deletes these and the files."""
        for node in self.processes:
            self.kill(node)
        for namespace in map(self._namespace, [*self.nodes, None]):
            if os.path.exists(f'/run/netns/{namespace}'):
                pids = subprocess.check_output(['ip', 'netns', 'pids', namespace]).split()
                for pid in set(map(int, pids)) - {os.getpid()}:
                    with contextlib.suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGKILL)
                run('ip', 'netns', 'del', namespace)
        shutil.rmtree(self.root, ignore_errors=True)
