"""edit_recording.py FILE: writes changed copies of a recording of CPU time, each to HOW.cpu."""

import ctypes
import pathlib
import struct
import sys
import zlib

HEAD = struct.Struct('<8sIII')
ORIGIN_BYTES = 32
SEGMENTS_MAX = 32768


def with_checksum(segments: bytes, count: int) -> bytes:
    xxh3 = ctypes.CDLL('libxxhash.so.0').XXH3_64bits
    xxh3.restype = ctypes.c_uint64
    body = b'squallCT' + struct.pack('<II', 1, count) + segments
    return body + struct.pack('<Q', xxh3(body, ctypes.c_size_t(len(body))))


def with_recording(file: bytes, recording: bytes) -> bytes:
    magic, version, size, inputs_size = HEAD.unpack_from(file)
    plain = zlib.decompress(file[HEAD.size:])
    edited = plain[:ORIGIN_BYTES] + recording + plain[ORIGIN_BYTES + size:]
    return HEAD.pack(magic, version, len(recording), inputs_size) + zlib.compress(edited)


def edits(file: bytes) -> dict[str, bytes]:
    foreign = b''.join(struct.pack('<QII', key, 0, 0) for key in range(SEGMENTS_MAX))
    return {
        'empty': b'',
        'cut': file[:-9],
        'flipped': file[:40] + bytes([file[40] ^ 4]) + file[41:],
        'appended': file + b'\n',
        'newer': file[:8] + b'\2' + file[9:],
        'huge': file[:12] + b'\xff' * 4 + file[16:],
        'malformed': with_recording(file, with_checksum(struct.pack('<QII', 1, 1, 5000), 1)),
        'foreign': with_recording(file, with_checksum(foreign[:16], 1)),
        'full': with_recording(file, with_checksum(foreign, SEGMENTS_MAX)),
    }


for how, contents in edits(pathlib.Path(sys.argv[1]).read_bytes()).items():
    pathlib.Path(f'{how}.cpu').write_bytes(contents)
