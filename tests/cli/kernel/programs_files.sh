#!/bin/bash
# The file system of programs: single calls, files of the host, and databases through a power loss.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >files.yaml <<'END'
squall: 2
name: files
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./files]}}
checks: [{always: process.runs}]
seeds: 1
END

# run_program COMMAND [OPTION...]
run_program()
{
    command=$1
    shift
    squall run files.yaml -j1 --restart --allow-processes --set "system.options.command=[$command]" "$@"
}

power_loss()
{
    run_program "$@" --seeds 1..4 \
        --set 'faults=[{name: power, kind: NodeChaos, action: power-loss, at: 1s, duration: 500ms}]'
}

run_natively()
(
    mkdir native && cd native && ../files
)

# The probe exits after its checks, so the report quotes its last line.
expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -pthread -o files "$root/tests/process/files.c"
expect 0 'all checks passed' -- run_natively
expect 1 'all checks passed' '!line [0-9]+: errno' '!refused-' -- run_program ./files --seeds 1..3 --recheck 100% # not squall's wording

# ---------------------------------------------------------------------------------------------- files of the host
mkdir inputs
cat >host.py <<'END'
import os, sys, time
directory = sys.argv[1]
names = ['%0200d' % i for i in range(400)]
if sys.argv[2:]:
    sys.exit(any(os.mknod(directory + '/' + name) for name in names))
assert os.listdir(directory) == names
first, second = (os.stat(directory + '/' + name) for name in names[:2])
assert (first.st_mtime, first.st_ctime, first.st_uid) == (946684800, 946684800, 0)
assert first.st_ino + 4093 == second.st_ino  # files of one size are numbered in order (SHM_HOST_CLASSES)
assert not os.access(directory, os.W_OK)
assert open('/proc/self/fd/4095/conf/a').read() == 'x' == open('/squall-node/conf/a').read()
time.sleep(100)
END
python3 host.py inputs create
expect 0 -- run_program "python3, -S, ./host.py, \"$work/inputs\"" --set 'system.options.files={conf/a: x}'
expect 1 "'a/b'.*Not a directory" -- \
    run_program ./files --set 'system.options.files={a: x, a/b: y}'

# ---------------------------------------------------------------------------------------------- page cache
# Overwrites a synced page at 0.5 s, syncs, and reports what it reads back.
cat >cache.py <<'END'
import contextlib, os, sys, time
file = os.open('data', os.O_RDWR | os.O_CREAT | (os.O_DIRECT if 'direct' in sys.argv else 0))
for letter in b'o', b'n':
    os.pwrite(file, letter * 4096, 0)
    with contextlib.suppress(OSError):
        if letter == b'o' or 'dirty' not in sys.argv:
            os.fsync(file)
    time.sleep(0.5)
if 'evict' in sys.argv:
    os.posix_fadvise(file, 0, 0, os.POSIX_FADV_DONTNEED)
data = os.pread(file, 4096, 0)
sys.exit('data is ' + {b'o' * 4096: 'old', b'n' * 4096: 'new'}.get(data, 'corrupt'))
END

# read_back ARGUMENTS ACTION
read_back()
{
    run_program "python3, -S, ./cache.py, $1" --set "faults=[{name: disk, kind: IOChaos, action: $2, at: 0.4s, duration: 1s}]"
}
expect 1 'data is new' -- read_back cached 'fault, methods: [fsync]'
expect 1 'data is old' -- read_back evict 'fault, methods: [fsync]'
expect 1 'data is old' -- read_back direct 'fault, methods: [fsync]'
expect 1 'data is new' -- read_back cached bitRot
expect 1 'data is corrupt' -- read_back evict bitRot # not squall's wording
expect 1 'data is corrupt' -- read_back direct bitRot # not squall's wording
expect 1 'data is new' -- read_back 'evict, dirty' bitRot

cat >full.py <<'END'
import ctypes, os, sys, time
plain, sparse, reserved = (os.open(name, os.O_RDWR | os.O_CREAT) for name in 'abc')
os.write(plain, b'x' * 5000)
os.ftruncate(sparse, 8192)
ctypes.CDLL(None).fallocate(reserved, 1, ctypes.c_long(0), ctypes.c_long(8192))  # FALLOC_FL_KEEP_SIZE
time.sleep(1)
failed = []
for name, call, *arguments in (
        ('overwrite', os.pwrite, plain, b'y' * 5000, 0), ('append', os.pwrite, plain, b'y', 5000),
        ('hole', os.pwrite, sparse, b'y', 0), ('reserved', os.pwrite, reserved, b'y', 0),
        ('beyond', os.pwrite, reserved, b'y', 8192), ('truncate', os.ftruncate, plain, 10)):
    try:
        call(*arguments)
    except OSError:
        failed.append(name)
sys.exit(f'errors in {" ".join(failed)}.')
END

# failing_writes FILESYSTEM ERRNO
failing_writes()
{
    run_program 'python3, -S, ./full.py' --set "disk.default.filesystem=$1" \
        --set "faults=[{name: disk, kind: IOChaos, action: fault, errno: $2, methods: [write], at: 0.5s, duration: 1s}]"
}
expect 1 'errors in append hole beyond\.' -- failing_writes ext4 ENOSPC # not squall's wording
expect 1 'errors in append hole beyond\.' -- failing_writes xfs ENOSPC # not squall's wording
expect 1 'errors in overwrite append hole reserved beyond truncate\.' -- failing_writes btrfs ENOSPC # not squall's wording
expect 1 'errors in overwrite append hole reserved beyond truncate\.' -- failing_writes ext4 EIO # not squall's wording

# An open with O_TRUNC is a truncation, so a kill can come between it and the first write.
cat >rewrite.sh <<'END'
[ ! -e state ] || { echo "the file has $(wc -c <state) bytes"; exit 1; }
echo old >state
cat state
sleep 1
echo new >state
sleep 9
END
expect 1 'the file has 0 bytes' -- run_program 'sh, ./rewrite.sh' \
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, when: {io: state, calls: truncate}, duration: 1ms}]' # not squall's wording

# ---------------------------------------------------------------------------------------------- databases
cat >wal.py <<'END'
import os, sqlite3, sys, time
record = os.open('record', os.O_RDWR | os.O_CREAT | os.O_DSYNC)
recorded = int(os.read(record, 8) or 0)
database = sqlite3.connect('data.db', isolation_level=None)
assert database.execute('PRAGMA journal_mode=WAL').fetchone() == ('wal',)
database.execute('CREATE TABLE IF NOT EXISTS log (entry)')
database.execute('PRAGMA synchronous=' + sys.argv[1])
os.sync()
assert database.execute('PRAGMA integrity_check').fetchone() == ('ok',)
assert database.execute('SELECT count(*) FROM log').fetchone()[0] >= recorded, 'lost a commit'
while True:
    os.pwrite(record, b'%8d' % database.execute('INSERT INTO log VALUES (zeroblob(3000))').lastrowid, 0)
    time.sleep(0.02)
END
expect 0 -- power_loss 'python3, -S, ./wal.py, FULL' --recheck 100%
expect 1 'lost a commit' -- power_loss 'python3, -S, ./wal.py, NORMAL' --set disk.default.filesystem=posix

if "${CC:-cc}" -o lmdb_log "$root/tests/process/lmdb_log.c" -llmdb 2>/dev/null; then
    writemap=0x80000
    nosync=0x10000
    expect 0 -- power_loss './lmdb_log, "0"' --recheck 100%
    expect 0 -- power_loss "./lmdb_log, \"$writemap\"" --recheck 100%
    expect 1 'lost: ' -- power_loss "./lmdb_log, \"$nosync\"" --set disk.default.filesystem=posix
else
    skip LMDB 'liblmdb-dev is not installed'
fi
finish
