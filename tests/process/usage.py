"""usage.py CASE: what a program sees of its own use of CPUs, memory and file space."""
import errno
import os
import resource
import signal
import sys
import threading
import time
from pathlib import Path
from typing import Any, Callable


def cpu() -> None:
    def ticks() -> list[int]:
        return [int(word) for word in Path('/proc/stat').read_text().split()[1:5:3]]

    before = ticks()
    end = time.process_time() + 0.3
    while time.process_time() < end:
        os.stat('.')
    time.sleep(0.5)
    busy, idle = (new - old for new, old in zip(ticks(), before))
    assert 30 <= busy <= 35 and idle >= 48, (busy, idle)


def memory() -> None:
    def resident_mib() -> int:
        pages = int(Path('/proc/self/statm').read_text().split()[1])
        assert f'VmRSS:\t{pages * 4} kB' in Path('/proc/self/status').read_text()
        return pages // 256

    before = resident_mib()
    for _ in range(4):
        threading.Thread(target=time.sleep, args=(99,)).start()
    data = b'x' * (50 << 20)
    assert 50 <= resident_mib() - before <= 53, resident_mib() - before
    del data
    assert resident_mib() - before <= 3


def file_size() -> None:
    """The limit is 1,000 bytes. This case also passes on Linux."""
    def is_refused(call: Callable[..., object], *arguments: Any) -> bool:
        try:
            call(*arguments)
        except OSError as error:
            return error.errno == errno.EFBIG and signal.sigtimedwait([signal.SIGXFSZ], 0) is not None
        return False

    signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGXFSZ])
    file, copy = (os.open(name, os.O_RDWR | os.O_CREAT) for name in ('file', 'copy'))
    assert os.write(file, bytes(1500)) == 1000 and is_refused(os.write, file, b'x') and os.write(file, b'') == 0
    assert os.pwrite(file, b'xy', 999) == 1 and is_refused(os.write, os.open('file', os.O_WRONLY | os.O_APPEND), b'x')
    assert is_refused(os.ftruncate, file, 1001) and is_refused(os.truncate, 'file', 1001)
    assert is_refused(os.posix_fallocate, file, 1000, 1) and is_refused(os.ftruncate, os.memfd_create('x'), 1001)
    assert os.copy_file_range(file, copy, 900, 0, 400) == 600 and is_refused(os.copy_file_range, file, copy, 1, 0, 1000)
    resource.setrlimit(resource.RLIMIT_FSIZE, (10, 10))
    os.ftruncate(file, 500)
    if os.fork() == 0:
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGXFSZ])
        os.write(file, b'x')
    assert os.WTERMSIG(os.wait()[1]) == signal.SIGXFSZ


globals()[sys.argv[1]]()
print('passed', flush=True)
time.sleep(99)
