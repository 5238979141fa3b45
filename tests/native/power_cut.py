# SPDX-License-Identifier: GPL-3.0-or-later
"""Cuts the power of a server that runs on Debian's Linux 6.1 in QEMU, on ext4 with the default mount options.

The script runs a second time in a guest, while QEMU logs each write that reaches the disk. A power cut at some moment
leaves exactly the writes before it. None is reordered or torn. A second guest mounts that disk, which replays the
journal, and hands out its files. The script then starts the server on them.

It needs an x86-64 Debian host, but neither root nor KVM. The first run downloads the kernel with apt."""
import json
import mmap
import os
import re
import shlex
import shutil
import struct
import subprocess
import sys
import sysconfig
import tempfile
import time
from pathlib import Path

import harness
from harness import report

GUEST = Path(report.ROOT, 'tests/platform/guest.sh')
IS_GUEST = 'NATIVE_GUEST' in os.environ
DISK = Path('/mnt')
DISK_BYTES = 512 << 20  # a smaller ext4 would get blocks of 1 KiB
SECTOR = 512
JOURNAL_COMMIT_S = 7  # ext4 commits its journal after 5 s, but writes other data only after 30 s


def guest(*words, **options):
    return subprocess.run([GUEST, *words], check=True, text=True, stdout=subprocess.PIPE, **options).stdout.strip()


def can_run(version_command, versions, tools=()):
    if harness.IS_INSIDE:
        return True
    if os.uname().machine != 'x86_64':
        report.skip(harness.NAME, 'the host cannot boot x86-64 guests with its programs')
        return False
    if not harness.can_run(version_command, versions, [*tools, 'qemu-system-x86_64', 'mkfs.ext4']):
        return False
    try:
        # These calls download the kernel and BusyBox, which is impossible once the script has lost its network.
        with tempfile.TemporaryDirectory() as work:
            guest('kernel', 'amd64', '6.1')
            guest('image', 'amd64', f'{work}/root', f'{work}/image')
    except subprocess.CalledProcessError:
        report.skip(harness.NAME, 'the kernel is unavailable')
        return False
    return True


def mark(name):
    """In the guest, names this moment in the log. It writes a sector behind the file system, and flushes nothing."""
    with mmap.mmap(-1, SECTOR) as aligned:
        aligned.write(name.encode())
        device = os.open('/dev/vda', os.O_WRONLY | os.O_DIRECT)
        os.pwrite(device, aligned, DISK_BYTES)
        os.close(device)


def cut(after_s=0):
    """In the guest, marks the moment of the power cut, and that of the control, which calls sync first."""
    time.sleep(after_s)
    mark('cut')
    os.sync()
    mark('synced')


def boot(root, commands, options):
    work = harness.WORK
    if not (work / 'modules').exists():
        guest('modules', 'amd64', '6.1', work / 'modules')
    # The guest would spend seconds on indexing the other modules.
    shutil.copytree(work / 'modules', root, dirs_exist_ok=True, ignore=shutil.ignore_patterns('fs', 'crypto'))
    guest('image', 'amd64', root, work / 'root.img')
    lines = ['set -e', 'depmod', 'modprobe -a virtio_pci virtio_blk', f'mkdir {DISK}', *commands, '']
    command = [GUEST, 'run', work / 'root.img', guest('kernel', 'amd64', '6.1'), 'Haswell-v4', work / 'out']
    done = subprocess.run(command, input='\n'.join(lines), text=True, stdout=subprocess.PIPE, check=False,
                          env={**os.environ, 'GUEST_OPTIONS': options})
    print(re.sub(r'.*reboot: Restarting system\n', '', done.stdout), end='')
    done.check_returncode()


def format_disk(path):
    with open(path, 'wb') as disk:
        disk.truncate(DISK_BYTES + 4096)
    harness.run('mkfs.ext4', '-q', '-E', 'lazy_itable_init=0,lazy_journal_init=0', path, f'{DISK_BYTES >> 10}k')


class Recording:
    """Runs `workload` in a guest that has the host's `programs` and `files`. `result` is what it returned."""

    def __init__(self, workload, programs, files=()):
        if IS_GUEST:
            Path('/out/result').write_text(json.dumps(workload()))
            sys.exit(0)
        print('\nIn the guest')
        work, python = harness.WORK, Path(sys.executable).resolve()
        library = Path(sysconfig.get_path('stdlib'))
        paths = {name: Path(shutil.which(name)).resolve() for name in programs}
        guest('copy', work / 'root', python, *library.glob('lib-dynload/*.so'), *paths.values(), *files,
              Path(__file__).resolve().parent, report.__file__)
        shutil.copytree(library, f'{work}/root{library}', dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns('site-packages', 'test', 'config-*', 'lib-dynload'))
        format_disk(work / 'empty')
        harness.run('cp', '--sparse=always', work / 'empty', work / 'disk')
        (work / 'log').touch()
        variables = 'NATIVE_GUEST=1 NATIVE_WORK=/var/tmp NATIVE_WAIT_S=600'
        boot(work / 'root',
             [*(f'ln -sf {shlex.quote(str(path))} /guest/{name}' for name, path in paths.items()),
              f'mount -t ext4 /dev/vda {DISK}', f'{variables} {shlex.join([str(python), sys.argv[0]])}'],
             f'-drive if=none,id=test,driver=blklogwrites,file.filename={work}/disk,log.filename={work}/log,'
             'log-super-update-interval=1 -device virtio-blk-pci,drive=test,discard=off,write-zeroes=off')
        self.result = json.loads((work / 'out/result').read_text())
        self.writes, self.marks = [], {}
        self.read_log(work / 'log')

    def read_log(self, path):
        """The format is that of dm-log-writes. A flush is an entry without data."""
        with open(path, 'rb') as log:
            _, _, count = struct.unpack_from('<3Q', log.read(SECTOR))
            for _ in range(count):
                sector, sectors = struct.unpack_from('<2Q', log.read(SECTOR))
                data = log.read(sectors * SECTOR)
                if sector * SECTOR == DISK_BYTES:
                    self.marks[data.rstrip(b'\0').decode()] = len(self.writes)
                elif data:
                    self.writes.append((sector * SECTOR, data))

    def files_after(self, *counts):
        """Returns a directory for each count, with the files that a power cut after so many writes leaves."""
        work, commands, options = harness.WORK, [], []
        for number, count in enumerate(counts):
            harness.run('cp', '--sparse=always', work / 'empty', work / f'disk{number}')
            with open(work / f'disk{number}', 'r+b') as disk:
                for offset, data in self.writes[:count]:
                    os.pwrite(disk.fileno(), data, offset)
            options.append(f'-drive if=virtio,format=raw,file={work}/disk{number}')
            commands += [f'mount -t ext4 /dev/vd{chr(ord("a") + number)} {DISK}', f'cp -a {DISK} /out/{number}',
                         f'umount {DISK}']
        boot(work / 'second-root', commands, ' '.join(options))
        return [work / f'out/{number}' for number in range(len(counts))]

    def cases(self):
        """Yields the files of the bug and of the control, as `cut` has marked them."""
        titles = ('Bug: a power cut', 'Control: sync, and then a power cut')
        for title, files in zip(titles, self.files_after(self.marks['cut'], self.marks['synced'])):
            print(f'\n{title}')
            yield files
