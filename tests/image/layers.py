# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares squall's merge of random layers with umoci's, and checks that damaged layers are refused.
    layers.py SQUALL FIRST_SEED COUNT

Few names make the entries collide, so layers replace, hide and link to each other's files."""
import io
import os
import random
import shutil
import stat
import subprocess
import sys
import tarfile
from pathlib import Path

from images import COMPRESSORS, IMPORTED, Importer, Layout, configuration, digest, entry, read_pack, report, tar

DIRECTORIES = ('a', 'b', 'ä')
FILES = ('f', 'g', 'x' * 120)
IS_ROOT = os.geteuid() == 0


def random_directory(rng):
    return [rng.choice((*DIRECTORIES * 4, '..', '.')) for _ in range(rng.choice((0, 1, 1, 2, 2, 3)))]


def random_entry(rng, files):
    """`files` lists paths that are likely to exist."""
    kind = rng.choice(('file',) * 6 + ('directory', 'symlink', 'whiteout') * 3 + ('opaque', 'fifo', 'link', 'link'))
    is_directory = kind in ('directory', 'symlink') or (kind == 'whiteout' and rng.random() < 0.5)
    name = rng.choice(DIRECTORIES if is_directory != (rng.random() < 0.05) else FILES)
    parent = rng.choice(('', '', './', '/')) + ''.join(part + '/' for part in random_directory(rng))
    attributes = {'uid': rng.choice((0, 999, 3000000)), 'gid': rng.choice((0, 70)), 'mtime': rng.randrange(1, 2**31),
                  'mode': rng.choice((0o755, 0o700, 0o1777) if kind == 'directory' else (0o644, 0o600, 0o4755))}
    if kind in ('whiteout', 'opaque'):
        return entry(parent + '.wh.' + (name if kind == 'whiteout' else '.wh..opq'))
    if kind == 'symlink':
        target = rng.choice(('', '/')) + ('/'.join(random_directory(rng)) or 'c')
        return entry(parent + name, kind, target, **attributes)
    if kind == 'link' and files:
        return entry(parent + name, kind, rng.choice(files[-3:]), **attributes)
    if kind in ('directory', 'fifo'):
        return entry(parent + name, kind, **attributes)
    files.append(parent + name)
    return entry(parent + name, content=rng.randbytes(rng.choice((0, 1, 600, 4096, 5000))), **attributes)


def random_layers(rng):
    files = []
    return [tar([random_entry(rng, files) for _ in range(rng.randint(1, 9))],
                rng.choice((tarfile.PAX_FORMAT, tarfile.GNU_FORMAT))) for _ in range(rng.randint(2, 4))]


def read_directory(root):
    """The same form as read_pack."""
    files, links = {}, {}
    for directory, subdirectories, names in os.walk(root):
        for path in (os.path.join(directory, name) for name in subdirectories + names):
            status = os.lstat(path)
            content = (os.fsencode(os.readlink(path)) if stat.S_ISLNK(status.st_mode) else
                       Path(path).read_bytes() if stat.S_ISREG(status.st_mode) else b'')
            name = path[len(str(root)):]
            files[name] = (status.st_mode, status.st_uid, status.st_gid, int(status.st_mtime), content)
            links[name] = (status.st_ino, status.st_nlink)
    return files, links


def comparable(files, links):
    """umoci leaves the current time on implied directories, and sets no owners without root."""
    result = {}
    for name, (mode, user, group, time, content) in files.items():
        details = () if stat.S_ISDIR(mode) else (time, digest(content)[7:15], links[name][1],
                                                 sorted(other for other in links if links[other] == links[name]))
        result[name] = (oct(mode), (user, group) if IS_ROOT else (), *details)
    result.pop('', None)
    return result


def compare_with_umoci(importer, seed, layers):
    """Returns whether both have unpacked the image."""
    layout = Layout()
    # umoci 0.4 reads no zstd layers. Both images have one ID.
    image_id = layout.add('umoci', layers)
    layout.add('squall', layers, compression=list(COMPRESSORS)[seed % 3])
    path, root = layout.write(importer.work / 'layout'), importer.work / 'root'
    umoci = subprocess.run(['umoci', 'raw', 'unpack', *([] if IS_ROOT else ['--rootless']),
                            '--image', f'{path}:umoci', root],
                           capture_output=True, text=True, umask=0o022)
    result = importer.run(f'{path}:squall')
    if umoci.returncode == 0 and result == IMPORTED:
        ours, theirs = comparable(*read_pack(importer.packs()[image_id])), comparable(*read_directory(root))
        different = {name: (ours.get(name), theirs.get(name))
                     for name in {*ours, *theirs} if ours.get(name) != theirs.get(name)}
        report.check(not different, f'seed {seed}: squall and umoci differ in {different}')
    else:
        report.check(umoci.returncode != 0 and result == 'invalid-image',
                     f'seed {seed}: {result}: {importer.messages} umoci: {umoci.stderr}')
    shutil.rmtree(root, ignore_errors=True)
    shutil.rmtree(path)
    return result == IMPORTED


def check_damage(importer, seed, rng):
    """One changed byte or a cut in any blob is found, and nothing is cached."""
    layers = [tar([entry(name, content=rng.randbytes(3000)) for name in FILES]) for _ in range(2)]
    layout = Layout()
    if seed % 4 == 0:  # the digests are right, but the archive ends within a file
        member = tarfile.open(fileobj=io.BytesIO(layers[1])).getmember(rng.choice(FILES))
        layers[1] = layers[1][:member.offset_data + rng.choice((-100, 0, 1, 2999, rng.randrange(3000)))]
    config = configuration(layers[::-1] if seed % 4 == 1 else layers)
    layout.add('x', layers, compression=rng.choice(list(COMPRESSORS)), config=config)
    expected = {'invalid-image'} if seed % 4 == 0 else {'damaged-image'}
    if seed % 4 > 1:
        name = rng.choice([name for name in layout.files if name.startswith('blobs/')])
        data = layout.files[name]
        at = rng.randrange(len(data))
        layout.files[name] = data[:at] + (b'' if seed % 4 == 2 else bytes([data[at] ^ 1]) + data[at + 1:])
        expected |= {'invalid-image'} if data.startswith(b'{') else set()
    (importer.work / 'damaged.tar').write_bytes(layout.archive())
    result = importer.run('./damaged.tar')
    report.check(result in expected and [path.name for path in importer.cache.glob('*')] in ([], ['lock']),
                 f'seed {seed}: {result} instead of {expected}: {importer.messages}')


def main():
    importer = Importer(sys.argv[1])
    seeds = range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[3]))
    for seed in seeds[:len(seeds) // 2]:
        check_damage(importer, seed, random.Random(seed))
    if shutil.which('umoci') is None:
        report.skip('random layers', 'umoci is not installed')
        return
    unpacked = 0
    for seed in seeds:
        unpacked += compare_with_umoci(importer, seed, random_layers(random.Random(seed)))
        importer.clear()
    report.measured(unpacked > len(seeds) / 2, f'{unpacked} of {len(seeds)} images were valid')


main()
sys.exit(report.finish())
