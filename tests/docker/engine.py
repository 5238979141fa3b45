#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a command beside a private Docker engine, which has no images and no route to any other machine.

    engine.py TOOLS COMMAND...

The programs are unpacked into the directory TOOLS, and nothing is installed. The engine and the command share new
namespaces, whose end removes all their processes, mounts, interfaces and firewall rules. The script needs root,
Debian 12 or 13, iproute2 and micromamba."""
import contextlib
import json
import os
import platform
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ENGINE_RELEASE = 'trixie'  # the engine of Debian 12 is too old for `start_interval`
ENGINE_PACKAGES = ('docker.io', 'docker-cli', 'containerd')
# These must match the host's C library.
HOST_PACKAGES = ('runc', 'tini', 'iptables', 'libip4tc2', 'libip6tc2', 'libxtables12', 'libnetfilter-conntrack3',
                 'libnfnetlink0')
NAMESPACES = ('--pid', '--mount', '--net', '--uts', '--ipc', '--cgroup')


def run(*command: object, **options: object) -> None:
    subprocess.run([str(word) for word in command], check=True, **options)


def unpack(tools: Path) -> None:
    """Downloads from the Debian mirror that apt uses, with package lists of its own."""
    host = platform.freedesktop_os_release()['VERSION_CODENAME']
    mirrors = subprocess.check_output(['apt-get', 'indextargets', '--no-release-info', '--format', '$(REPO_URI)',
                                       f'Release: {host}', 'Component: main'], text=True).split()
    if not mirrors:
        sys.exit(f'apt has no source for Debian {host}')
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        for directory in ('lists/partial', 'sources'):
            (work / directory).mkdir(parents=True)
        (work / 'sources/debian.list').write_text(''.join(
            f'deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] {mirrors[0]} {release} main\n'
            for release in sorted({host, ENGINE_RELEASE})))
        apt = ('apt-get', '-qq', '-oDir::Etc::SourceList=/dev/null', f'-oDir::Etc::SourceParts={work}/sources',
               f'-oDir::State::Lists={work}/lists', f'-oDir::Cache={work}')
        run(*apt, 'update')
        run(*apt, 'download', *(f'{package}/{ENGINE_RELEASE}' for package in ENGINE_PACKAGES),
            *(f'{package}/{host}' for package in HOST_PACKAGES), cwd=work)
        for package in work.glob('*.deb'):
            run('dpkg-deb', '--extract', package, tools)
    for link, target in (('sbin/iptables', 'xtables-legacy-multi'), ('sbin/ip6tables', 'xtables-legacy-multi'),
                         ('bin/docker-init', 'tini-static')):
        run('ln', '-sf', target, tools / 'usr' / link)
    run('micromamba', 'create', '-q', '-y', '-p', tools / 'conda', '-c', 'conda-forge', 'docker-compose')


def isolate(state: Path) -> list[Path]:
    """Hides the host's sockets and keeps the engine from changing /etc. Returns the hierarchies of control groups,
    whose roots are now the caller's groups."""
    mounts = [line.split() for line in Path('/proc/self/mounts').read_text().splitlines()]
    groups = [mount for mount in mounts if mount[2] in ('cgroup', 'cgroup2')]
    for directory in ('/run', '/sys/fs/cgroup'):
        run('mount', '-t', 'tmpfs', 'tmpfs', directory)
    for _, directory, kind, options, *_ in groups:
        run('mount', '--mkdir', '-t', kind, '-o', options, kind, directory)
    for name in ('changes', 'overlay'):
        (state / name).mkdir()
    layers = f'lowerdir=/etc,upperdir={state}/changes,workdir={state}/overlay'
    run('mount', '-t', 'overlay', '-o', layers, 'etc', '/etc')
    # The containers must not inherit the host's name servers and search domains.
    Path('/etc/resolv.conf').unlink(missing_ok=True)
    Path('/etc/resolv.conf').write_text('nameserver 127.0.0.1\n')
    run('ip', 'link', 'set', 'lo', 'up')
    return [Path(mount[1]) for mount in groups]


def start(state: Path, ready: Path, *command: object) -> subprocess.Popen:
    with open(state / 'log', 'a') as log:
        daemon = subprocess.Popen([str(word) for word in command], stdout=log, stderr=log)
    while not ready.exists():
        if daemon.poll() is not None:
            sys.exit(f'{(state / "log").read_text()[-3000:]}\n{command[0]} did not start')
        time.sleep(0.1)
    return daemon


def stop(daemon: subprocess.Popen) -> None:
    """dockerd stops its containers first."""
    daemon.terminate()
    daemon.wait()


def remove_groups(groups: list[Path]) -> None:
    """Control groups outlive a namespace."""
    for group in groups:
        for directory, _, _ in os.walk(group, topdown=False):
            os.rmdir(directory)


def serve(tools: Path, state: Path, command: list[str]) -> int:
    """Runs as process 1 of the namespaces."""
    hierarchies = isolate(state)
    libraries = next(tools.glob('usr/lib/*/xtables')).parent
    socket, runtime = state / 'docker.sock', state / 'containerd.sock'
    for name in [name for name in os.environ if name.startswith(('DOCKER_', 'COMPOSE_'))]:
        del os.environ[name]
    os.environ.update(PATH=f'{tools}/usr/sbin:{tools}/usr/bin:{tools}/conda/bin:{os.environ["PATH"]}:/usr/sbin',
                      LD_LIBRARY_PATH=str(libraries), XTABLES_LIBDIR=str(libraries / 'xtables'),
                      DOCKER_HOST=f'unix://{socket}', DOCKER_CONFIG=str(state), ENGINE_CGROUP=f'/{state.name}')
    unused = ['io.containerd.grpc.v1.cri', 'io.containerd.internal.v1.opt']  # they write outside of `state`
    (state / 'containerd.toml').write_text(f'version = 2\ndisabled_plugins = {json.dumps(unused)}\n')
    (state / 'daemon.json').write_text('{}')
    with contextlib.ExitStack() as cleanup:
        cleanup.callback(remove_groups, [hierarchy / state.name for hierarchy in hierarchies])
        cleanup.callback(stop, start(state, runtime, 'containerd', '--config', state / 'containerd.toml',
                                     '--root', state / 'containerd', '--address', runtime))
        cleanup.callback(stop, start(state, socket, 'dockerd', '--config-file', state / 'daemon.json',
                                     '--host', f'unix://{socket}', '--containerd', runtime, '--group', 'root',
                                     '--data-root', state / 'docker', '--cgroup-parent', f'/{state.name}',
                                     '--exec-opt', 'native.cgroupdriver=cgroupfs'))
        run('docker', 'version', stdout=subprocess.DEVNULL)
        return subprocess.run(command).returncode


def main() -> int:
    if len(sys.argv) < 3 or os.geteuid() != 0:
        sys.exit(__doc__)
    tools = Path(sys.argv[1]).resolve()
    if os.getpid() == 1 and 'ENGINE_STATE' in os.environ:
        return serve(tools, Path(os.environ['ENGINE_STATE']), sys.argv[2:])
    if not (tools / 'conda/bin/docker-compose').exists():
        tools.mkdir(parents=True, exist_ok=True)
        unpack(tools)
    with tempfile.TemporaryDirectory(prefix='squall-engine-') as state:
        inner = subprocess.Popen(['unshare', *NAMESPACES, '--mount-proc', '--kill-child', sys.executable, *sys.argv],
                                 env={**os.environ, 'ENGINE_STATE': state})
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # the inner process gets it too, and cleans up
        return inner.wait()


if __name__ == '__main__':
    sys.exit(main())
