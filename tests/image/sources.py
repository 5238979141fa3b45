# SPDX-License-Identifier: GPL-3.0-or-later
"""Where squall finds images: formats, names, container engines, the cache and the limits.
    sources.py SQUALL"""
import bz2
import gzip
import json
import lzma
import os
import shutil
import stat
import subprocess
import sys
import tarfile

from images import IMPORTED, Importer, Layout, configuration, digest, entry, read_pack, report, tar, zstd

importer = Importer(sys.argv[1])
work = importer.work
# A stand-in for docker and podman. The file TOOL.NAME has the id of an image, and TOOL.ID its archive.
ENGINE = '''#!/bin/sh
echo "${0##*/} $1" >>"$0.calls"
for last; do :; done
[ -f "$0.$last" ] || { echo "Error: $last: image not known" >&2; exit 125; }
exec /bin/cat "$0.$last"
'''


def layer(text):
    return tar([entry('version', content=text.encode())])


def put(name, data):
    (work / name).write_bytes(data)
    return f'./{name}'


def place():
    return f'tests/image/sources.py:{sys._getframe(2).f_lineno}'


def finds(image_id, image, **options):
    importer.clear()
    result = importer.run(image, **options)
    report.check((result, list(importer.packs())) == (IMPORTED, [image_id]), f'{image}: {importer.messages}', place())


def gives(identifier, image, *texts, **options):
    result = importer.run(image, **options)
    report.check(result == identifier and all(text in importer.messages for text in texts),
                 f'{image}: {result}: {importer.messages}', place())


def docker_archive(layers, tags):
    """The form before Docker 25, which links repeated layers. Returns the archive and the image ID."""
    config = configuration(layers)
    name = digest(config)[7:] + '.json'
    members = [entry(f'{index}/layer.tar', content=data) if layers.index(data) == index else
               entry(f'{index}/layer.tar', 'symlink', f'../{layers.index(data)}/layer.tar')
               for index, data in enumerate(layers)]
    manifest = [{'Config': name, 'RepoTags': tags, 'Layers': [info.name for info, _ in members]}]
    members += [entry(name, content=config), entry('manifest.json', content=json.dumps(manifest).encode())]
    return tar(members), digest(config)


def test_formats():
    """All forms of one image give one pack."""
    layers = [layer('1'), layer('2'), layer('1')]
    old, image_id = docker_archive(layers, ['app:1'])
    layout = Layout()
    layout.add('1', layers, compression='+zstd')
    sources = [layout.write(work / 'with:colon'), './with:colon:1', put('oci.tar', layout.archive()),
               put('old.tar', old) + ':app:1']
    sources += [put(f'old.{index}', compress(old))
                for index, compress in enumerate((gzip.compress, zstd, lzma.compress, bz2.compress))]
    # Docker 25.0.0 leaves index.json empty for an image that is saved by its ID.
    layout.files['index.json'] = b'{"schemaVersion": 2, "manifests": null}'
    blobs = [name for data in layers for name in layout.files if layout.files[name] == zstd(data)]
    layout.files['manifest.json'] = json.dumps([{'Config': 'blobs/sha256/' + image_id[7:], 'RepoTags': None,
                                                 'Layers': blobs}]).encode()
    packs = set()
    for source in [*sources, put('new.tar', layout.archive())]:
        finds(image_id, source)
        packs |= {path.read_bytes() for path in importer.packs().values()}
    report.check(len(packs) == 1, 'the packs differ')
    report.check(read_pack(importer.packs()[image_id])[0]['/version'][4] == b'1', 'the linked layer was not applied')
    importer.clear()
    gives('invalid-image', put('export.tar', layer('1')))
    gives('invalid-image', put('text', b'text' * 500))
    gives('invalid-image', put('cut.tar', old[:3000]))
    gives('invalid-image', put('cut.tar.gz', gzip.compress(old)[:200]))
    gives('damaged-image', put('edited.tar', old.replace(b'"config": {}', b'"config":{ }')))
    gives('missing-image', './absent:1')
    gives('missing-image', './old.tar:app:2', 'app:1')
    gives('missing-image', 'app:1@sha256:' + '1' * 64, 'old.tar', "'app:1'", imagePath=['./old.tar'])


def test_layer_forms():
    unpadded = tar([entry('a', content=b'text')])[:516]  # as `umoci insert` writes it
    special = tar([entry('null', 'device'), entry('alias', 'link', 'null'), entry('caf\udce9'),
                   entry('.', 'directory', mode=0o750)])
    layout = Layout()
    image_id = layout.add('x', [unpadded, b'', tar([]), special])
    finds(image_id, layout.write(work / 'forms'))
    files = read_pack(importer.packs()[image_id])[0]
    report.check(set(files) == {'', '/a', '/caf\udce9'} and files['/a'][4] == b'text'
                 and files[''][0] == stat.S_IFDIR | 0o750, f'{files}')
    for compression in ('+gzip', '+zstd'):
        layout = Layout()
        image_id = layout.add('x', [layer('1'), b''], compression=compression)
        finds(image_id, layout.write(work / compression))


def test_platforms():
    layout = Layout()
    variants, ids = {}, {}
    for name in ('arm64', 'v3', 'unknown', 'amd64'):
        architecture = 'amd64' if name == 'v3' else name
        config = configuration([layer(name)], architecture=architecture)
        descriptor, ids[name] = layout.image([layer(name)], config=config)
        platform = {'os': 'unknown' if name == 'unknown' else 'linux', 'architecture': architecture}
        variants[name] = {**descriptor, 'platform': {**platform, 'variant': 'v3'} if name == 'v3' else platform}
    del layout.files['blobs/' + variants['arm64']['digest'].replace(':', '/')]  # an engine has only what it pulled
    index = layout.document('index.v1+json', manifests=list(variants.values()))
    layout.name(index, 'all')
    layout.name(layout.document('index.v1+json', manifests=[variants['unknown'], variants['arm64']]), 'foreign')
    layout.add('arm', [layer('arm')], config=configuration([layer('arm')], architecture='arm64'))
    path = layout.write(work / 'platforms')
    finds(ids['amd64'], f'{path}:all')
    finds(ids['amd64'], f'app@{index["digest"]}', imagePath=[path])
    finds(ids['v3'], f'app:1@{variants["v3"]["digest"]}', imagePath=[path])
    gives('missing-image', f'all@{digest(b"")}', imagePath=[path])
    gives('image-platform', f'{path}:foreign', 'linux/arm64')
    gives('image-platform', f'{path}:arm', 'linux/arm64')
    gives('ambiguous-image', path, 'all, foreign, arm')


def test_saved_platform():
    """Docker's containerd store saves an index without the manifests that it has not pulled."""
    layout = Layout()
    absent = {'mediaType': 'application/vnd.oci.image.manifest.v1+json', 'digest': digest(b'absent'), 'size': 6}
    variants = [{**absent, 'platform': {'os': 'linux', 'architecture': 'amd64'}},
                {**layout.image([layer('arm')])[0], 'platform': {'os': 'linux', 'architecture': 'arm64'}}]
    layout.name(layout.document('index.v1+json', manifests=variants), 'app:1')
    gives('image-platform', put('saved-on-arm.tar', layout.archive()), 'linux/arm64')


def test_tags():
    """The tag of one image is the name of another."""
    layout = Layout()
    ids, paths = {}, []
    for name in ('web:alpine', 'alpine:latest'):
        descriptor, ids[name] = layout.image([layer(name)])
        layout.name(descriptor, name.split(':')[1], **{'io.containerd.image.name': f'docker.io/library/{name}'})
        paths.append(put(f'tags-{len(paths)}.tar.gz', gzip.compress(layout.archive())))
    finds(ids['web:alpine'], paths[0] + ':alpine')
    gives('missing-image', 'alpine', imagePath=paths[:1])
    finds(ids['alpine:latest'], 'alpine', imagePath=paths[1:])
    finds(ids['alpine:latest'], paths[1] + ':alpine')
    finds(ids['web:alpine'], 'web:alpine', imagePath=paths[1:])


def test_names():
    layout = Layout()
    descriptor, redis = layout.image([layer('redis')])
    layout.name(descriptor, 'latest', **{'io.containerd.image.name': 'docker.io/library/redis:latest'})
    built = layout.add('localhost/shop-web:latest', [layer('web')])
    other = layout.add('example.org:5000/redis:7', [layer('other')])
    archive, old = docker_archive([layer('old')], ['library/redis:6', 'redis:latest'])
    paths = [put('names.tar.gz', gzip.compress(layout.archive())), put('names-old.tar', archive)]
    for image_id, name in ((redis, 'redis'), (redis, 'docker.io/redis:latest'), (built, 'shop-web'),
                           (other, 'example.org:5000/redis:7'), (old, 'docker.io/library/redis:6')):
        finds(image_id, name, imagePath=paths)
    finds(old, 'redis', imagePath=paths[::-1])
    gives('missing-image', 'redis:7', '`docker pull redis:7`', imagePath=paths)
    gives('missing-image', 'web', '`docker compose build web`', imageHint='docker compose build web')
    gives('missing-image', 'redis', imagePath=['./absent'])
    gives('invalid-option', '--help')
    # A compressed archive that is rewritten in place is read again.
    gives(IMPORTED, 'redis', imagePath=paths)
    archive, new = docker_archive([layer('new')], ['redis'])
    put('names.tar.gz', gzip.compress(archive))
    report.check(importer.run('redis', imagePath=paths) == IMPORTED and new in importer.packs(),
                 'the new archive was not read')


def test_engines():
    def calls():
        files = sorted(work.glob('bin/*.calls'))
        lines = [line for path in files for line in path.read_text().splitlines()]
        for path in files:
            path.unlink()
        return lines

    def load(tool, text, engine_id=None):
        archive, image_id = docker_archive([layer(text)], [])
        engine_id = engine_id or image_id
        put(f'bin/{tool}.app', f'{engine_id[7:] if tool == "podman" else engine_id}\n'.encode())
        put(f'bin/{tool}.{engine_id}', archive)
        return image_id

    for tool in ('docker', 'podman'):
        put(f'bin/{tool}', ENGINE.encode())
        (work / 'bin' / tool).chmod(0o755)
    gives('processes-not-allowed', 'app', command=['run'])
    importer.run('app', command=['check'])
    report.check(calls() == [] and 'image' not in importer.messages.replace("'image'", ''), importer.messages)
    gives('missing-image', 'app', 'app: image not known')
    report.check(calls() == ['docker image', 'podman image'], 'a missing image is only inspected')
    finds(load('podman', 'first'), 'app')
    gives(IMPORTED, 'app')
    report.check(calls() == ['docker image'] * 2 + ['podman image', 'podman save', 'podman image'],
                 'a cached image is not saved')
    second = load('podman', 'second')
    report.check(importer.run('app') == IMPORTED and second in importer.packs(), 'the changed image was not noticed')
    calls()
    finds(load('docker', 'third', digest(b'index')), 'app')  # with containerd's store, the id is that of an index
    gives(IMPORTED, 'app')
    report.check(calls() == ['docker image', 'docker save', 'docker image'], 'the alias was not used')
    put('bin/docker.app', digest(b'removed').encode())
    gives('tool-failed', 'app', 'image not known')
    for path in work.glob('bin/*'):
        path.unlink()


def test_cache():
    layout = Layout()
    files = [entry(f'{index}', content=bytes(9000)) for index in range(300)]
    image_id = layout.add('x', [tar(files)], compression='+gzip')
    path = layout.write(work / 'cached')
    importer.clear()
    results = [importer.finish(started) for started in [importer.start(path) for _ in range(4)]]
    report.check(results == [IMPORTED] * 4 and len(list(importer.cache.iterdir())) == 2,
                 f'parallel imports: {results}')
    pack = importer.packs()[image_id]
    whole, inode = pack.read_bytes(), pack.stat().st_ino
    report.check(importer.run(path) == IMPORTED and pack.stat().st_ino == inode, 'the pack was not reused')
    for damaged in (whole[:-1], whole[:-20] + b'x' + whole[-19:], b''):
        pack.write_bytes(damaged)
        report.check(importer.run(path) == IMPORTED and pack.read_bytes() == whole, 'a damaged pack was not replaced')
    importer.clear()
    result = importer.run(path, prefix=[shutil.which('prlimit'), '--fsize=1000000', '--core=0'])  # ends it half way
    report.check(result != IMPORTED and os.listdir(importer.cache) == ['lock'], f'the import ended with {result}')
    full = importer.start(path, prefix=['/bin/sh', '-c', 'trap "" XFSZ; ulimit -f 1000; exec "$@"', 'sh'])
    report.check(importer.finish(full) == 'unwritable-file' and full[0].returncode == 5, importer.messages)
    for index, name in enumerate(('old', 'recent')):
        with open(importer.cache / name, 'wb') as file:
            file.truncate(15 << 30)
        os.utime(importer.cache / name, (index, index))
    gives(IMPORTED, path)
    report.check(set(os.listdir(importer.cache)) == {'lock', 'recent', pack.name}, f'{os.listdir(importer.cache)}')
    usual = importer.environment
    importer.environment = {'PATH': usual['PATH'], 'TMPDIR': str(work)}
    report.check(importer.run(path) == IMPORTED and 'unwritable-file' in importer.warnings,
                 f'no cache: {importer.messages}')
    importer.environment = usual
    mount = f'{shutil.which("mount")} -t tmpfs -o noexec x "$XDG_CACHE_HOME" && "$@"'
    noexec = [shutil.which('unshare'), '-rm', '/bin/sh', '-c', mount, 'sh']
    if subprocess.run([*noexec, ':'], env=usual, stderr=subprocess.DEVNULL).returncode == 0:
        report.check(importer.run(path, prefix=noexec) == IMPORTED and 'noexec-cache' in importer.warnings,
                     importer.messages)
    else:
        report.skip('a noexec cache', 'the host cannot mount in a user namespace')


def test_limits():
    def refuses(identifier, layers, **options):
        layout = Layout()
        layout.add('x', layers, **options)
        result = importer.run(put('limit.tar', layout.archive()))
        report.check(result == identifier, f'{result}: {importer.messages}', place())

    huge = tarfile.TarInfo('huge')
    huge.size = 33 << 30
    refuses('image-too-large', [huge.tobuf()])
    refuses('image-too-large', [b''] * 501)
    refuses('image-too-large', [], config=configuration([], comment='x' * (8 << 20)))
    refuses('invalid-image', [tar([entry('x' * 256)])])
    refuses('invalid-image', [tar([entry('x/' * 2048 + 'x')])])
    refuses('invalid-image', [tar([entry('loop', 'symlink', 'loop'), entry('loop/x')])])
    refuses('invalid-image', [], config=configuration([], config={'Cmd': ['a\0b']}))
    refuses('invalid-image', [], config=configuration([b'']))
    refuses(IMPORTED, [tar([entry('out', 'symlink', str(work)), entry('out/escaped'),
                            entry(f'../../../..{work}/escaped')])])
    report.check(not (work / 'escaped').exists(), 'a layer has written to the host')


for test in (test_formats, test_layer_forms, test_platforms, test_saved_platform, test_tags, test_names, test_engines,
             test_cache, test_limits):
    if 'platform' in test.__name__ and os.uname().machine != 'x86_64':
        report.skip(test.__name__, 'the host cannot run x86-64 code')
        continue
    test()
sys.exit(report.finish())
