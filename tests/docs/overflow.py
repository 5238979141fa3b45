#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints each SVG file that draws outside its frame, where a browser would cut its text off. The exit status is then 1.

    overflow.py FILE...

librsvg renders a margin around the frame with the real fonts, and that margin must stay empty."""
import re
import struct
import subprocess
import sys
import zlib
from pathlib import Path

MARGIN = 40
SLACK = 2  # pixels of a line that runs along the frame
ROOT = re.compile(r'<svg\b([^>]*?)viewBox="0 0 (\d+) (\d+)"([^>]*)>(.*)</svg>', re.S)


def margin_of(svg: str) -> str:
    """The picture in a larger frame, without everything that is inside its own frame."""
    root = ROOT.search(svg)
    if root is None:
        raise ValueError('the picture has no viewBox')
    width, height = int(root[2]), int(root[3])
    attributes = re.sub(r'\s(width|height)="[^"]*"', '', root[1] + root[4])
    content = root[5].replace('width="100%" height="100%"', f'width="{width}" height="{height}"')
    outer = f'M{-MARGIN} {-MARGIN}H{width + MARGIN}V{height + MARGIN}H{-MARGIN}z'
    inner = f'M{-SLACK} {-SLACK}H{width + SLACK}V{height + SLACK}H{-SLACK}z'
    size = f'{width + 2 * MARGIN} {height + 2 * MARGIN}'
    return (f'<svg {attributes} viewBox="{-MARGIN} {-MARGIN} {size}"><clipPath id="margin">'
            f'<path clip-rule="evenodd" d="{outer}{inner}"/></clipPath><g clip-path="url(#margin)">{content}</g></svg>')


def is_empty(png: bytes) -> bool:
    """All filters of PNG turn a transparent picture into zeros, after the byte that names the filter of a row."""
    height = struct.unpack('>I', png[20:24])[0]
    compressed = b''
    at = 8
    while at < len(png):
        length, kind = struct.unpack('>I4s', png[at:at + 8])
        compressed += png[at + 8:at + 8 + length] if kind == b'IDAT' else b''
        at += length + 12
    rows = bytearray(zlib.decompress(compressed))
    del rows[::len(rows) // height]
    return rows.count(0) == len(rows)


def overflows(path: str) -> bool:
    margin = margin_of(Path(path).read_text(encoding='utf-8'))
    rendered = subprocess.run(['rsvg-convert'], input=margin.encode(), stdout=subprocess.PIPE, check=True)
    return not is_empty(rendered.stdout)


if __name__ == '__main__':
    culprits = [path for path in sys.argv[1:] if overflows(path)]
    for culprit in culprits:
        print(f'{culprit} draws outside its frame')
    sys.exit(1 if culprits else 0)
