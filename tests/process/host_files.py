"""Prints what the files next to this script reveal about the host, and checks what must not show."""
import ctypes
import os
import struct
import sys
import time

DATE = 946684800
here = os.path.dirname(__file__)
compiled = []
sys.addaudithook(lambda event, arguments: compiled.append(arguments[1]) if event == 'compile' else None)
__import__('json')
__import__('helper')
assert [path for path in compiled if path.endswith('.py')] == [here + '/helper.py']  # installed modules have a cache

libc = ctypes.CDLL(None)
library = next(line.split()[-1] for line in open('/proc/self/maps') if '/libc.so' in line)
for path in os.__file__, library, __file__:
    status = os.stat(path)
    assert (status.st_mtime, status.st_dev, status.st_nlink) == (DATE, os.stat('/').st_dev, 1), path
    assert status.st_ino < 65536 and status.st_mode & 0o022 == 0, path
os.symlink(library, 'libc')
assert ctypes.CDLL(os.path.realpath('libc'))._handle == ctypes.CDLL(here + '/libc')._handle

libc.opendir.restype = libc.readdir.restype = ctypes.c_void_p
directory = ctypes.c_void_p(libc.opendir(here.encode()))
positions = [libc.telldir(directory) for _ in iter(lambda: libc.readdir(directory), None)]
assert positions == list(range(1, len(os.listdir(here)) + 3)), positions

vector = dict(struct.iter_unpack('QQ', open('/proc/self/auxv', 'rb').read()))
assert vector[11] == 65534  # AT_UID
try:
    sys.exit(open(here + '/uptime').read())
except FileNotFoundError:
    pass
with open('record', 'w') as record:
    print(open(here + '/random', 'rb').read(8), os.stat(library), os.stat(__file__), vector, file=record)
time.sleep(100)
