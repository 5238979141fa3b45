#!/usr/bin/env python3
"""Compares squall's search for cpuid, xgetbv, rdrand and rdseed with objdump.

    sensitive_sites.py [--bytes-max N] [--files-max N] [PATH...]

It examines the x86-64 ELF files below the paths, by default /usr, whose code has the bytes of such an instruction.
It fails if squall would change anything else, or neither replaces nor reports an instruction. objdump also decodes
constants. An instruction that squall ignores counts as one of these if an invalid instruction is near it.
"""
import argparse
import collections
import hashlib
import os
import pathlib
import platform
import re
import shutil
import struct
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
import report  # noqa: E402

SOURCES = ['tests/process/sensitive_sites.c', 'sim/process/preload/core/scan.c', 'sim/process/shm/shm_functions.c',
           *(f'sim/process/arch/x86_64/{name}.c' for name in ('sensitive', 'decode', 'sites'))]
OPCODE = re.compile(rb'\x0f(?:\xa2|\x01\xd0|\xc7[\xf0-\xff])')
MNEMONIC = r'\b(cpuid|xgetbv|rdrand|rdseed)\b([^>]|$)'
LINE = re.compile(r' *([0-9a-f]+):\t([0-9a-f ]+)\t([^<#]*)')
NEAR_LINES = 24


def has_opcode(data: bytes) -> bool:
    offset, count = struct.unpack_from('<Q16xH', data, 32)
    segments = (struct.unpack_from('<IIQ16xQ', data, offset + 56 * i) for i in range(count))
    return any(kind == 1 and flags & 1 and OPCODE.search(data, start, start + size)
               for kind, flags, start, size in segments)


def find_files(paths: list[str], bytes_max: int) -> Iterator[str]:
    seen = set()
    names = [os.path.join(top, name) for path in paths for top, _, files in os.walk(path) for name in files]
    for name in sorted(names) + paths:
        if os.path.islink(name) or not os.path.isfile(name) or not os.access(name, os.R_OK):
            continue
        with open(name, 'rb') as file:
            header = file.read(64)
            is_wanted = header[:5] == b'\x7fELF\x02' and header[16:20] in (b'\2\0\x3e\0', b'\3\0\x3e\0')
            if not is_wanted or (os.path.getsize(name) > bytes_max and name not in paths):
                continue
            data = header + file.read()
        if has_opcode(data) and (digest := hashlib.sha1(data).digest()) not in seen:
            seen.add(digest)
            yield name


def disassemble(path: str) -> dict[int, bool]:
    """The address of each opcode, and whether an invalid instruction is near it."""
    with subprocess.Popen(['objdump', '-dw', path], stdout=subprocess.PIPE) as objdump:
        text = subprocess.run(['grep', '-aE', f'-C{NEAR_LINES}', MNEMONIC], stdin=objdump.stdout, text=True,
                              stdout=subprocess.PIPE, env={**os.environ, 'LC_ALL': 'C'}, check=False).stdout
    if objdump.returncode != 0:
        sys.exit(f'objdump cannot read {path}')
    lines = text.split('\n')
    sites = {}
    for number, line in enumerate(lines):
        if (match := LINE.match(line)) and re.search(MNEMONIC, match[3]):
            near = lines[max(0, number - NEAR_LINES):number + NEAR_LINES]
            sites[int(match[1], 16) + match[2].split().index('0f')] = any('(bad)' in other for other in near)
    return sites


def compare(finder: str, path: str) -> Iterator[tuple[str, int]]:
    rows = (line.split() for line in subprocess.check_output([finder, path], text=True).splitlines())
    found = {int(address, 16): proven == '1' for address, byte, proven in rows if byte == 'f'}
    expected = disassemble(path)
    for address in sorted(found.keys() | expected.keys()):
        if address not in found:
            yield 'constant' if expected[address] else 'MISSED', address
        elif address not in expected:
            yield 'WRONG' if found[address] else 'needlessly reported', address
        else:
            yield 'replaced' if found[address] else 'reported', address


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--bytes-max', type=int, default=1 << 30, help='of a file in a directory')
    parser.add_argument('--files-max', type=int, default=100000)
    parser.add_argument('paths', nargs='*', default=['/usr'])
    arguments = parser.parse_args()
    if platform.machine() != 'x86_64' or shutil.which('objdump') is None:
        report.skip('sensitive_sites', 'the host cannot disassemble x86-64')
        return report.finish()
    counts: collections.Counter[str] = collections.Counter()
    with tempfile.TemporaryDirectory() as work:
        finder = f'{work}/finder'
        subprocess.run(['cc', '-O2', '-D_GNU_SOURCE', '-I.', '-o', finder, *SOURCES], cwd=report.ROOT, check=True)
        for _, path in zip(range(arguments.files_max), find_files(arguments.paths, arguments.bytes_max)):
            counts['files'] += 1
            for outcome, address in compare(finder, path):
                counts[outcome] += 1
                if outcome != 'replaced':
                    print(f'{outcome}: {address:#x} in {path}', flush=True)
    print(', '.join(f'{name}: {count}' for name, count in counts.items()))
    report.check(counts['replaced'] > 0, 'no instruction was replaced')
    report.check(counts['WRONG'] == 0, f'squall would change {counts["WRONG"]} other places')
    report.check(counts['MISSED'] == 0, f'squall missed {counts["MISSED"]} instructions')
    return report.finish()


if __name__ == '__main__':
    sys.exit(main())
