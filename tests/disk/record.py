#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds the states that power losses leave on Debian's Linux 6.1 to linux-states.tsv.

    record.py [FILESYSTEM | PROGRAM]...

A guest runs the programs of programs.yml, while QEMU logs the disk's writes and flushes. A crash image has the writes
before a flush, and some of those before the next flush. A second guest mounts each image. The guests have no network.

A recording is a sample, so earlier states stay in the file. If you change a program, delete its lines first."""
import concurrent.futures
import os
import random
import shutil
import struct
import subprocess
import sys
import tempfile
from pathlib import Path

import states

GUEST = states.ROOT / 'tests/platform/guest.sh'
MODULES = ('virtio_pci', 'virtio_blk', 'loop', 'crc32c_generic', 'xfs', 'btrfs')
SECTOR = 512
PAGE = 4096
FILESYSTEM_BYTES = 512 << 20  # a smaller ext4 would get blocks of 1 KiB
MKFS_OPTIONS = {'ext4': ['-E', 'lazy_itable_init=0,lazy_journal_init=0']}
WRITES_PER_S = 100  # on a slow disk, a commit can overtake the data
SUBSETS = 7  # of the data sectors between two flushes
# What the kernel and other programs do after each step.
ACTIVITIES = ([], ['commit'], ['start-writeback'], ['start-writeback', 'commit'], ['writeback', 'commit'])
LOG_FLUSH = 1
KEEP, COPY, ADD, SHOW = range(4)  # images.c


def guest(*words, **options):
    return subprocess.run([GUEST, *words], check=True, text=True, **options)


def boot(work, commands, emulator_options=''):
    guest('image', 'amd64', work / 'root', work / 'root.img')
    kernel = guest('kernel', 'amd64', '6.1', stdout=subprocess.PIPE).stdout.strip()
    lines = ['set -e', 'depmod', f'modprobe -a {" ".join(MODULES)}', 'mkdir /mnt', *commands, '']
    guest('run', work / 'root.img', kernel, 'qemu64', work / 'out', input='\n'.join(lines),
          env={**os.environ, 'GUEST_OPTIONS': emulator_options, 'GUEST_SECONDS': '7200'})


def mark(text):
    return f'mark {text} {FILESYSTEM_BYTES}'


def run_programs(work, filesystem, runs):
    commands = [f'mount -t {filesystem} /dev/vda /mnt']
    for number, (program, activity) in enumerate(runs):
        *first, last = states.steps_of(program)
        begin = [] if states.is_idle(program) else [mark(f'{number}:during')]
        steps = [*begin, *(part for step in first for part in (step, *activity)), last,
                 mark(f'{number}:after'), *activity, 'commit', 'settle', mark(f'{number}:')]
        commands += [f'mkdir /mnt/{number}', f'cd /mnt/{number}', f"/steps once '{states.script(program, steps)}'"]
    (work / 'log').touch()
    # virtio-blk has no FUA, so the log shows each request for durability as a flush.
    boot(work, commands, f'-drive if=none,id=test,driver=blklogwrites,file.filename={work}/disk,'
         f'log.filename={work}/log,log-super-update-interval=1,throttling.iops-write={WRITES_PER_S} '
         '-device virtio-blk-pci,drive=test,discard=off,write-zeroes=off')


def logged(path):
    """Yields (offset, data) for a write, and (None, b'') for a flush. The format is that of dm-log-writes."""
    with open(path, 'rb') as log:
        _, _, count = struct.unpack_from('<3Q', log.read(SECTOR))
        for _ in range(count):
            sector, sectors, flags = struct.unpack_from('<3Q', log.read(SECTOR))
            assert flags in (0, LOG_FLUSH), flags
            yield None if flags else sector * SECTOR, log.read(sectors * SECTOR)


def pieces(offset, data, size):
    return [(offset + at, data[at:at + size]) for at in range(0, len(data), size)]


def is_program_data(data):
    return any(data) and set(data) <= set(b'OAB\0')


def survivors(unflushed, durable, chance):
    """Yields lists of writes that a disk's cache may have saved. Only the programs' data is torn."""
    yield unflushed
    metadata = [write for write in unflushed if not is_program_data(write[1])]
    # A sector that is overwritten with the same bytes would only repeat images.
    sectors = [(at, new) for write in unflushed if is_program_data(write[1]) for at, new in pieces(*write, SECTOR)
               if durable.get(at, bytes(SECTOR)) != new]
    full = 2 ** len(sectors) - 1
    for mask in chance.sample(range(full), min(full, SUBSETS)):
        yield metadata + [sector for bit, sector in enumerate(sectors) if mask >> bit & 1]


def command(operation, offset=0, data=b''):
    return struct.pack('<3q', operation, offset, len(data)) + data


def plan_images(log, plan):
    """Writes the commands for images.c, and returns the cut of each image."""
    chance = random.Random(1)
    cuts, unflushed, durable = [], [], {}
    number, cut = '', ''
    for offset, data in logged(log):
        images = []
        if offset == FILESYSTEM_BYTES:
            number, cut = data.rstrip(b'\0').decode().split(':')
            images = [[]]
        elif offset is not None:
            unflushed.append((offset, data))
        elif unflushed:
            images = survivors(unflushed, durable, chance)
        for writes in images if cut else []:
            plan.writelines([command(COPY), *(command(ADD, *write) for write in writes), command(SHOW, int(number))])
            cuts.append(cut)
        if offset is None:
            plan.writelines(command(KEEP, *write) for write in unflushed)
            durable.update(sector for write in unflushed for sector in pieces(*write, SECTOR))
            unflushed = []
    return cuts


def make_disk(path, filesystem, plan):
    path.touch()
    os.truncate(path, FILESYSTEM_BYTES)
    subprocess.run([f'/sbin/mkfs.{filesystem}', '-q', *MKFS_OPTIONS.get(filesystem, []), path], check=True)
    with open(path, 'rb') as disk:
        for offset in range(0, FILESYSTEM_BYTES, PAGE):
            if (data := disk.read(PAGE)) != bytes(PAGE):
                plan.write(command(KEEP, offset, data))
    os.truncate(path, FILESYSTEM_BYTES + PAGE)


def record(root, filesystem, programs):
    runs = [(program, activity) for program in programs
            for activity in (ACTIVITIES[:1] if states.is_idle(program) else ACTIVITIES)]
    work = root.parent / filesystem
    shutil.copytree(root, work / 'root')
    with open(work / 'root/plan', 'wb') as plan:
        make_disk(work / 'disk', filesystem, plan)
        run_programs(work, filesystem, runs)
        cuts = plan_images(work / 'log', plan)
    print(f'{filesystem}: mounting {len(cuts)} images of {len(runs)} runs', flush=True)
    boot(work, [f'truncate -s {FILESYSTEM_BYTES} /dev/shm/image', 'losetup /dev/loop0 /dev/shm/image',
                f'/images {filesystem} /dev/shm/image /dev/loop0 </plan >/out/states'])
    return {states.State(filesystem, runs[number][0], cut, files)
            for cut, (number, files) in zip(cuts, states.printed((work / 'out/states').read_text()), strict=True)}


def main(names):
    if set(names) - {*states.FILESYSTEMS, *states.PROGRAMS}:
        sys.exit(__doc__)
    filesystems = [name for name in names if name in states.FILESYSTEMS] or states.FILESYSTEMS
    programs = [name for name in names if name in states.PROGRAMS] or states.PROGRAMS
    with tempfile.TemporaryDirectory() as work, concurrent.futures.ThreadPoolExecutor() as pool:
        root = Path(work) / 'root'
        guest('modules', 'amd64', '6.1', root)
        states.compile_into(root, 'steps')
        states.compile_into(root, 'images')
        for done in concurrent.futures.as_completed(pool.submit(record, root, name, programs) for name in filesystems):
            known = states.load()
            states.save(known | done.result())
            print(f'{len(done.result())} states, of which {len(done.result() - known)} are new', flush=True)


if __name__ == '__main__':
    main(sys.argv[1:])
