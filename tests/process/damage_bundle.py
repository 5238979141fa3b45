#!/usr/bin/env python3
"""Writes damaged and hostile copies of a bundle, as OUT/KIND.NUMBER. KIND is the error that squall must report.

    damage_bundle.py BUNDLE OUT VICTIM

VICTIM is a directory with a file `precious`, at which the hostile members aim. Hostile copies have a correct checksum.
"""

import gzip
import hashlib
import io
import os
import random
import struct
import sys
import tarfile

TYPES = {tarfile.REGTYPE: 0o100000, tarfile.DIRTYPE: 0o40000, tarfile.SYMTYPE: 0o120000}
bundle, out, victim = sys.argv[1:]
with open(bundle, 'rb') as source:
    packed = source.read()
plain = gzip.decompress(packed)
with tarfile.open(fileobj=io.BytesIO(plain)) as original:
    members = [(info, original.extractfile(info).read() if info.isreg() else b'') for info in original][:-1]
    offsets = [(info.offset_data, info.size) for info in original if info.size > 0]


def save(kind, data):
    with open(f'{out}/{kind}.{len(os.listdir(out))}', 'wb') as file:
        file.write(data)


def member(name, kind=tarfile.REGTYPE, data=b'', link=''):
    info = tarfile.TarInfo(name)
    info.type, info.size, info.linkname = kind, len(data), link
    return info, data


def build(items):
    checksum = hashlib.sha256()
    for info, data in items:
        name = info.name + '/' * info.isdir()
        for text in name, info.linkname * info.issym(), info.linkname * info.islnk():
            checksum.update(os.fsencode(text) + b'\0')
        mode = 0 if info.islnk() else TYPES.get(info.type, 0) | info.mode
        checksum.update(struct.pack('=QQQ', mode, int(info.mtime), info.size) + data)
    items = [*items, member('checksum', data=checksum.hexdigest().encode())]
    blocks = [info.tobuf(tarfile.GNU_FORMAT) + data + bytes(-len(data) % 512) for info, data in items]
    return b''.join(blocks) + bytes(1024)


def edited(index, old, new, first=(b'', b'')):
    info, data = members[index][0], members[index][1].replace(*first, 1)
    assert old in data, old
    return build([*members[:index], member(info.name, data=data.replace(old, new, 1)), *members[index + 1:]])


rng = random.Random(1)
for _ in range(8):
    save('any', packed[:rng.randrange(2, len(packed) - 200)])
    at = rng.randrange(20, len(packed) - 200)
    save('any', packed[:at] + bytes([packed[at] ^ 1 << rng.randrange(8)]) + packed[at + 1:])
    start, size = rng.choice(offsets[2:])
    at = start + rng.randrange(size)
    save('any', plain[:at] + bytes([plain[at] ^ 1 << rng.randrange(8)]) + plain[at + 1:])
save('damaged-bundle', plain[:offsets[-1][0] - 512])
save('damaged-bundle', plain.replace(b'"seed":1', b'"seed":2', 1))
save('invalid-bundle', gzip.compress(b'squall: 2\n'))

up = '../' * 20 + victim[1:]
huge = member('files/huge')[0]
huge.size = 1 << 60
link = member('files/link', tarfile.SYMTYPE, link=victim)
for extra in (
        [member(f'{victim}/new')], [member(f'{up}/new')], [member(f'files/{up}/new')], [member(f'files/{victim}/new')],
        [member(f'listed/{up}/new', data=b'1\n')], [member(f'images/{up}/new')], [member('files/..', tarfile.DIRTYPE)],
        [link, member('files/link/new')], [link, member('files/link/new', tarfile.DIRTYPE)],
        [link, member('files/link', tarfile.DIRTYPE)],
        [member('files/link', tarfile.SYMTYPE, link=f'{victim}/precious'), member('files/link')],
        [member('files/link', tarfile.SYMTYPE, link=f'{victim}/new'), member('listed/link', data=b'1\n')],
        [member('files/hard', tarfile.LNKTYPE, link=f'{victim}/precious')],
        [member('files/hard', tarfile.LNKTYPE, link=f'files/{up}/precious')],
        [link, member('files/hard', tarfile.LNKTYPE, link='files/link/precious')],
        [member('images/0123456789abcdef', tarfile.SYMTYPE, link=f'{victim}/precious')],
        [member('images/0123456789abcdef', data=b'')],
        [member('files/pipe', tarfile.FIFOTYPE)], [member('files/device', tarfile.CHRTYPE)],
        [(huge, b'')], [member('files/extra', data=bytes(1 << 16))], [member('listed/huge', data=b'9' * 19 + b'\n')],
        [member('files/' + 'n' * 300)], [member('files/\x1b[2J/new')], [member('other')]):
    save('invalid-bundle', build(members + extra))
save('bundle-too-large', edited(0, b'"bytes":', b'"bytes":9999999999'))
save('bundle-version', edited(0, b'"format":1', b'"format":9'))
save('invalid-bundle', edited(0, b'"digest":"', b'"digest":"x'))
for base in f'{victim}/precious', f'{up}/precious', f'/proc/self/root{victim}/precious', '/link/precious':
    save('unreadable-file', build([members[0], member('scenario.yaml', data=f'squall: 2\nextends: {base}\n'.encode()),
                                   *members[2:], link]))
with open(f'{out}/../rebuilt.tar', 'wb') as control:
    control.write(build(members))
with open(f'{out}/../other-digest.tar', 'wb') as control:
    control.write(edited(0, b'"seed":1', b'"seed":2'))
for name, old, new in ('engine', b'"engine":', b'"engine":99'), ('release', b'"squall":"', b'"squall":"0.0.'):
    with open(f'{out}/../other-{name}.tar', 'wb') as control:
        control.write(edited(0, b'"seed":1', b'"seed":2', (old, new)))
with open(f'{out}/../other-kernel.tar', 'wb') as control:
    control.write(edited(0, b'"seed":1', b'"seed":2', (b'"kernel":"', b'"kernel":"Other ')))
with open(f'{out}/../other-architecture.tar', 'wb') as control:
    control.write(edited(0, b'"architecture":"', b'"architecture":"riscv64","unused":"'))
with open(f'{out}/../other-cpu.tar', 'wb') as control:
    control.write(edited(0, b'"cpu_features":', b'"cpu_features":1,"unused":'))
