# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds container images from Debian, npm and conda-forge packages, and caches them in build/libraries.

Packages are only unpacked, so no daemon starts and the host stays unchanged. Delete the cache to get newer versions."""
import fcntl
import hashlib
import json
import os
import re
import shutil
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CACHE = (ROOT / 'build/libraries').resolve()
REGISTRIES = ('debian', 'npm', 'conda')
NODE_VERSION_MIN = 26
# These dependencies serve installation scripts and optional features. An image has them only if it names them.
NEEDLESS = re.compile(r'adduser|ca-certificates|c?debconf.*|dpkg|fonts-.*|init-system-helpers|libjs-.*|libllvm.*|'
                      r'locales.*|logrotate|lsb-base|perl|postgresql(-client)?-common|procps|socat|ssl-cert|'
                      r'sysvinit-utils|ucf|mariadb-common|golang-.*(-go|-src|ginkgo.*|gomega.*|x-tools.*|x-text.*)')
UNUSED_FILES = ('usr/share/doc', 'usr/share/info', 'usr/share/locale', 'usr/share/man', 'usr/lib/*/gconv',
                'usr/lib/postgresql/*/lib/bitcode')


class Unavailable(Exception):
    """A package or a tool cannot be obtained on this host."""


def obtain(*command, **options):
    if not shutil.which(command[0]):
        raise Unavailable(f'{command[0]} is not installed')
    result = subprocess.run(command, capture_output=True, text=True, **options)
    if result.returncode != 0:
        raise Unavailable(f'{command[0]} failed: {result.stderr.strip()[-300:]}')
    return result.stdout


def cached(kind, key, fill):
    """Returns the directory that `fill` has filled for this key. Concurrent tests wait for each other."""
    directory = CACHE / kind / hashlib.sha256(json.dumps(key).encode()).hexdigest()[:16]
    directory.parent.mkdir(parents=True, exist_ok=True)
    with open(directory.with_suffix('.lock'), 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not directory.with_suffix('.done').exists():
            shutil.rmtree(directory, ignore_errors=True)
            directory.mkdir()
            fill(directory)
            directory.with_suffix('.done').touch()
    return directory


def link_tree(source, target):
    subprocess.run(['cp', '-alfT', source, target], check=True)


def with_dependencies(packages):
    """Takes the first of alternative dependencies, and the first provider of a virtual package."""
    needs = {}
    for block in re.split(r'\n(?=\S)', obtain('apt-cache', 'depends', '--recurse', '--important', *packages)):
        block = re.sub(r'( \|.*\n(?:    .*\n)*)(?: \|.*\n|    .*\n)*  \S.*', r'\1', block)
        needs[block.split()[0]] = re.findall(r'Depends: (?:<.*>\n {4})?([^<\s]+)', block)
    found = list(dict.fromkeys(packages))
    for package in found:
        if package not in needs:
            raise Unavailable(f'Debian has no {package}')
        found += sorted(name for name in set(needs[package]) - set(found) if not NEEDLESS.fullmatch(name))
    return found


def unpack_archive(archive, directory):
    for name in ('bin', 'lib', 'lib64', 'sbin'):
        (directory / 'usr' / name).mkdir(parents=True)
        (directory / name).symlink_to(f'usr/{name}')
    files = subprocess.check_output(['dpkg-deb', '--fsys-tarfile', archive])
    subprocess.run(['tar', '-x', '--keep-directory-symlink', *(f'--exclude=./{path}' for path in UNUSED_FILES)],
                   input=files, cwd=directory, check=True)
    # Otherwise each start would compile the modules. An image does not keep their modification times.
    for modules in directory.glob('usr/lib/python3*'):
        subprocess.run(['/usr/bin/python3', '-m', 'compileall', '-qq', '--invalidation-mode', 'unchecked-hash',
                        '-x', '/tests?/', '-s', directory, '-p', '/', modules])


def add_debian(root, packages):
    """Like the other two registries' functions, this returns the version of each package."""
    archives = CACHE / 'archives'
    archives.mkdir(exist_ok=True)
    packages = with_dependencies(packages)
    with open(archives / 'lock', 'w') as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if missing := [name for name in packages if not any(archives.glob(f'{name}_*'))]:
            partial = root.parent / 'partial'
            partial.mkdir()
            obtain('apt-get', 'download', '-qq', *missing, cwd=partial)
            link_tree(partial, archives)
    versions = {}
    for name in packages:
        archive = next(archives.glob(f'{name}_*'))
        link_tree(cached('debian', archive.name, lambda directory: unpack_archive(archive, directory)), root)
        versions[name] = re.search(r'_(?:\d+%3a)?([^-+~_]*)', archive.name)[1]
    return versions


def add_npm(root, packages):
    """Also adds the host's Node.js, for which npm has chosen the packages."""
    if int(obtain('node', '--print', 'parseInt(process.versions.node)')) < NODE_VERSION_MIN:
        raise Unavailable(f'Node.js is older than {NODE_VERSION_MIN}')
    obtain('npm', 'install', '--prefix', root, '--no-save', '--no-audit', '--no-fund', '--ignore-scripts',
           '--omit=optional', *packages)
    node = shutil.which('node')
    shutil.copy(node, root / 'usr/bin')
    libraries = re.findall(r'=> /(\S+)', obtain('ldd', node))
    for library in libraries:
        # The tree has no ld.so.cache, so the dynamic linker searches only its default directories.
        copy = root / (library if library.startswith(('lib', 'usr/lib')) else f'usr/lib/{os.path.basename(library)}')
        if not os.path.lexists(copy):
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(f'/{library}', copy)
    if any('libnode' in library for library in libraries):  # Debian's build loads built-in modules from files
        shutil.copytree('/usr/share/nodejs', root / 'usr/share/nodejs', symlinks=True, dirs_exist_ok=True)
    return dict(package.rsplit('@', 1) for package in packages)


def add_conda(root, packages):
    prefix = root / 'usr/local'
    obtain('micromamba', 'create', '-y', '-q', '-p', prefix, '--relocate-prefix', '/usr/local', '-c', 'conda-forge',
           *packages)
    shutil.rmtree(prefix / 'include', ignore_errors=True)
    for path in (*prefix.glob('lib/*.a'), *prefix.glob('bin/mongos')):  # large and unused
        path.unlink()
    return dict(path.name.rsplit('-', 2)[:2] for path in prefix.glob('conda-meta/*.json'))


def tree(packages):
    """Takes the packages of each registry. Returns a directory with their files in `root`, and `versions.json`."""
    def fill(directory):
        root = directory / 'root'
        versions = add_debian(root, ['busybox-static', 'libc6', *packages.get('debian', ())])
        for registry, add in (('npm', add_npm), ('conda', add_conda)):
            if packages.get(registry):
                versions |= add(root, packages[registry])
        for name in obtain(root / 'bin/busybox', '--list').split():
            if not os.path.lexists(root / 'bin' / name):
                (root / 'bin' / name).symlink_to('busybox')
        for name in ('data', 'tmp'):
            (root / name).mkdir(exist_ok=True)
            (root / name).chmod(0o1777)
        (root / 'etc/passwd').write_text('root:x:0:0::/data:/bin/sh\nnobody:x:65534:65534::/data:/bin/sh\n')
        (directory / 'versions.json').write_text(json.dumps(versions))
    return cached('trees', [packages.get(registry, []) for registry in REGISTRIES], fill)


def image(files):
    """Returns an OCI layout with one image, which has the files and the name of a tree."""
    return cached('images', files.name, lambda layout: subprocess.run(
        [ROOT / 'scenarios/compose/make-image.sh', '-d', files / 'root', layout, files.name], check=True))


def go_program(source, files):
    """Compiles against the Go libraries of a tree, and returns the executable."""
    def fill(directory):
        obtain('go', 'version')
        variables = {'GO111MODULE': 'off', 'CGO_ENABLED': '0', 'GOPATH': f'{files}/root/usr/share/gocode'}
        subprocess.run(['go', 'build', '-o', directory / 'main', source], env=os.environ | variables, check=True)
    return cached('go', [source.read_text(), files.name], fill) / 'main'
