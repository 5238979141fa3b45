"""terminal.py STEP... -- COMMAND...: runs a command on a pseudo-terminal, and prints what it writes.

A step `>TEXT` types the text, with Python's escapes. A step `<PATTERN` waits for a regular expression.
The exit status is that of the command, or 99 if a pattern never comes or the terminal's modes are not restored.
"""
import fcntl
import os
import pty
import re
import select
import signal
import struct
import sys
import termios

PATIENCE_S = 120  # only a broken test waits this long


def read(terminal):
    """Returns no bytes at the end."""
    try:
        data = os.read(terminal, 4096) if select.select([terminal], [], [], PATIENCE_S)[0] else b''
    except OSError:
        return b''
    sys.stdout.buffer.write(data.replace(b'\r', b''))
    return data


def follow(terminal, steps):
    unread = b''
    for step in steps:
        if step[0] == '>':
            os.write(terminal, step[1:].encode().decode('unicode_escape').encode())
            continue
        while not (match := re.search(step[1:].encode(), unread)):
            data = read(terminal)
            if not data:
                sys.stdout.buffer.write(f'\nnever came: {step}\n'.encode())
                return False
            unread += data
        unread = unread[match.end():]
    while read(terminal):
        pass
    return True


def main():
    split = sys.argv.index('--')
    pid, terminal = pty.fork()
    if pid == 0:
        fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack('4H', 50, 200, 0, 0))
        os.execvpe(sys.argv[split + 1], sys.argv[split + 1:], {**os.environ, 'TERM': 'dumb'})
    is_followed = follow(terminal, sys.argv[1:split])
    if not is_followed:
        os.kill(pid, signal.SIGKILL)
    wanted = termios.ICANON | termios.ECHO
    is_restored = termios.tcgetattr(terminal)[3] & wanted == wanted
    status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    return status if is_followed and is_restored else 99


sys.exit(main())
