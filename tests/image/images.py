# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds images for the tests of the importer, imports them with squall, and reads the resulting packs."""
import gzip
import hashlib
import io
import json
import os
import stat
import struct
import subprocess
import sys
import tarfile
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))
import report  # noqa: E402

ARCHITECTURE = {'x86_64': 'amd64', 'aarch64': 'arm64'}[os.uname().machine]
OCI = 'application/vnd.oci.image.'
TYPES = {'file': tarfile.REGTYPE, 'directory': tarfile.DIRTYPE, 'symlink': tarfile.SYMTYPE, 'link': tarfile.LNKTYPE,
         'fifo': tarfile.FIFOTYPE, 'device': tarfile.CHRTYPE}
# squall imports the image before it looks for the program of the second group, and then stops.
SCENARIO = '''squall: 2
name: s
system:
  groups:
    - {name: a, model: process, nodes: 1, options: %s}
    - {name: b, model: process, nodes: 1, options: {protocol: none, command: [x], requires: {no-such-program: x}}}
'''
IMPORTED = 'missing-program'


def entry(path, kind='file', content=b'', **attributes):
    """`content` is a file's data or a link's target."""
    info = tarfile.TarInfo(path)
    info.type, info.mode = TYPES[kind], 0o755
    for name, value in attributes.items():
        setattr(info, name, value)
    if kind in ('symlink', 'link'):
        info.linkname, content = content, b''
    info.size = len(content)
    return info, content


def tar(entries, form=tarfile.PAX_FORMAT):
    data = io.BytesIO()
    with tarfile.open(fileobj=data, mode='w', format=form) as archive:
        for info, content in entries:
            archive.addfile(info, io.BytesIO(content))
    return data.getvalue()


def digest(data):
    return 'sha256:' + hashlib.sha256(data).hexdigest()


def zstd(data):
    """A frame of raw blocks (RFC 8878), which needs no compressor."""
    blocks = [data[at:at + 1024] for at in range(0, len(data) or 1, 1024)]
    return b'\x28\xb5\x2f\xfd\x00\x00' + b''.join(
        (len(block) << 3 | (index == len(blocks) - 1)).to_bytes(3, 'little') + block
        for index, block in enumerate(blocks))


COMPRESSORS = {'': bytes, '+gzip': lambda data: gzip.compress(data, 1, mtime=0), '+zstd': zstd}


def configuration(layers, **members):
    return json.dumps({'architecture': ARCHITECTURE, 'os': 'linux', 'config': {},
                       'rootfs': {'type': 'layers', 'diff_ids': [digest(layer) for layer in layers]},
                       **members}).encode()


class Layout:
    """An OCI layout in memory. `files` maps names to contents."""

    def __init__(self):
        self.files = {'oci-layout': b'{"imageLayoutVersion": "1.0.0"}'}
        self.index = []

    def blob(self, data, kind, **members):
        self.files['blobs/' + digest(data).replace(':', '/')] = data
        return {'mediaType': OCI + kind, 'digest': digest(data), 'size': len(data), **members}

    def document(self, kind, **members):
        return self.blob(json.dumps({'schemaVersion': 2, 'mediaType': OCI + kind, **members}).encode(), kind)

    def image(self, layers, compression='', config=None):
        """Returns the manifest's descriptor and the image ID."""
        config = config or configuration(layers)
        blobs = [self.blob(COMPRESSORS[compression](layer), 'layer.v1.tar' + compression) for layer in layers]
        manifest = self.document('manifest.v1+json', config=self.blob(config, 'config.v1+json'), layers=blobs)
        return manifest, digest(config)

    def add(self, name, layers, **options):
        descriptor, image_id = self.image(layers, **options)
        self.name(descriptor, name)
        return image_id

    def name(self, descriptor, name, **annotations):
        self.index.append({**descriptor, 'annotations': {'org.opencontainers.image.ref.name': name, **annotations}})
        self.files['index.json'] = json.dumps({'schemaVersion': 2, 'manifests': self.index}).encode()

    def archive(self):
        return tar(entry(name, content=data) for name, data in self.files.items())

    def write(self, directory):
        for name, data in self.files.items():
            Path(directory, name).parent.mkdir(parents=True, exist_ok=True)
            Path(directory, name).write_bytes(data)
        return str(directory)


def read_pack(path):
    """Returns {path: (mode, user, group, time, content)} and {path: (inode, links)}. See sim/image/pack_format.h."""
    data = Path(path).read_bytes()
    index, inode_count, entry_count = struct.unpack_from('<QII', data, 88)
    entries = index + 48 * inode_count
    strings = entries + 8 * entry_count
    files, links, pending = {}, {}, [('', 1)]
    while pending:
        name, inode = pending.pop()
        offset, size, time, mode, user, group, count = struct.unpack_from('<QQqIIII', data, index + 48 * (inode - 1))
        start = strings + offset if stat.S_ISLNK(mode) else offset
        files[name] = (mode, user, group, time, b'' if stat.S_ISDIR(mode) else data[start:start + size])
        links[name] = (inode, count)
        for number in range(size if stat.S_ISDIR(mode) else 0):
            text, child = struct.unpack_from('<II', data, entries + 8 * (offset + number))
            pending.append((name + '/' + os.fsdecode(data[strings + text:data.index(0, strings + text)]), child))
    return files, links


class Importer:
    """Works in a temporary directory. PATH is its empty `bin`, so squall finds no real docker or podman."""

    def __init__(self, squall):
        self.squall = os.path.abspath(squall)
        self.directory = tempfile.TemporaryDirectory()
        self.work = Path(self.directory.name)
        self.cache = self.work / 'cache/squall/images'
        self.environment = {'PATH': str(self.work / 'bin'), 'XDG_CACHE_HOME': str(self.work / 'cache')}
        self.messages, self.warnings, self.started = '', [], 0
        (self.work / 'bin').mkdir()
        if '\nprocess ' not in '\n' + subprocess.check_output([self.squall, 'list', 'models'], text=True):
            report.skip('images', 'the build omits the model process')
            sys.exit(report.finish())

    def start(self, image, command=('run', '--allow-processes'), prefix=(), **options):
        self.started += 1
        scenario, diagnostics = self.work / f'{self.started}.yaml', self.work / f'{self.started}.json'
        options = {'protocol': 'none', 'command': ['x'], 'image': str(image), **options}
        scenario.write_text(SCENARIO % json.dumps(options))
        process = subprocess.Popen([*prefix, self.squall, *command, scenario], cwd=self.work / 'bin',
                                   stdout=subprocess.DEVNULL, stderr=subprocess.PIPE,
                                   env={**self.environment, 'SQUALL_DIAGNOSTICS': diagnostics})
        return process, diagnostics

    def finish(self, started):
        """Returns the identifier of the first error, which is IMPORTED after a successful import."""
        process, diagnostics = started
        self.messages = process.communicate()[1].decode(errors='replace')
        items = json.loads(diagnostics.read_text())['diagnostics'] if diagnostics.exists() else []
        self.warnings = [item['id'] for item in items if item['severity'] == 'warning']
        return next((item['id'] for item in items if item['severity'] == 'error'), f'status {process.returncode}')

    def run(self, image, **options):
        return self.finish(self.start(image, **options))

    def packs(self):
        """The cached packs by image ID."""
        return {'sha256:' + path.name[:64]: path for path in self.cache.glob('*.pack')}

    def clear(self):
        for path in self.cache.glob('*'):
            path.unlink()
