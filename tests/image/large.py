# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports an image of 2 GB with 20,000 files, and measures the peak memory and the CPU time.
    large.py SQUALL

It needs 4.2 GB of disk space."""
import hashlib
import io
import json
import os
import random
import sys
import tarfile

from images import IMPORTED, OCI, Importer, Layout, configuration, report

SMALL_FILES, SMALL_BYTES, LARGE_BYTES = 20000, 50000, 10**9
MEMORY_BYTES_MAX = 64 * 10**6


class Repeated(io.RawIOBase):
    block = random.Random(1).randbytes(1 << 16)

    def read(self, size):
        return self.block[:size]


def write_layer(path):
    with tarfile.open(path, 'w') as archive:
        for index in range(SMALL_FILES + 1):
            info = tarfile.TarInfo(f'usr/share/{index // 100}/{index}')
            info.size = SMALL_BYTES if index > 0 else LARGE_BYTES
            archive.addfile(info, Repeated())
            archive.members.clear()
    with open(path, 'rb') as file:
        return hashlib.file_digest(file, 'sha256').hexdigest()


importer = Importer(sys.argv[1])
digest = write_layer(importer.work / 'layer')
layer = {'mediaType': OCI + 'layer.v1.tar', 'digest': f'sha256:{digest}',
         'size': (importer.work / 'layer').stat().st_size}
config = {**json.loads(configuration([])), 'rootfs': {'type': 'layers', 'diff_ids': [layer['digest']]}}
layout = Layout()
layout.name(layout.document('manifest.v1+json', config=layout.blob(json.dumps(config).encode(), 'config.v1+json'),
                            layers=[layer]), 'large')
path = layout.write(importer.work / 'layout')
os.rename(importer.work / 'layer', f'{path}/blobs/sha256/{digest}')

# The peak includes the memory of this interpreter, from which the process is forked.
started = importer.start(path)
usage = os.wait4(started[0].pid, 0)[2]
result = importer.finish(started)
sizes = [pack.stat().st_size for pack in importer.packs().values()]
report.check(result == IMPORTED and sizes[0] > 2 * 10**9, f'{result}: {importer.messages}')
report.check(f' of {layer["size"] // 10**6} MB' in importer.messages or usage.ru_utime < 2, 'no progress was shown')
report.measured(usage.ru_maxrss * 1024 < MEMORY_BYTES_MAX,
                f'{layer["size"] / 1e9:.2f} GB: {usage.ru_maxrss * 1024 / 1e6:.0f} MB of memory, '
                f'{usage.ru_utime + usage.ru_stime:.1f} s of CPU')
sys.exit(report.finish())
