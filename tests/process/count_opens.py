# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a command, and writes to the file `opens` how often a file was opened meanwhile.

    count_opens.py FILE COMMAND...

inotify merges equal consecutive events, so each opening must follow another one in the same directory."""
import ctypes
import os
import struct
import subprocess
import sys
from pathlib import Path

IN_OPEN = 0x20
path = Path(sys.argv[1])
libc = ctypes.CDLL(None)
watcher = libc.inotify_init1(os.O_NONBLOCK)
assert libc.inotify_add_watch(watcher, os.fsencode(path.parent), IN_OPEN) >= 0
status = subprocess.call(sys.argv[2:])
events = open(watcher, 'rb').read() or b''
count = 0
while events:
    name_size = struct.unpack_from('iIII', events)[3]
    count += events[16:16 + name_size].rstrip(b'\0') == os.fsencode(path.name)
    events = events[16 + name_size:]
Path('opens').write_text(f'{count}\n')
sys.exit(status)
