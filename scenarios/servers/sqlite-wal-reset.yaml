squall: 2
name: sqlite-wal-reset
summary: A checkpoint races with a WAL reset, and corrupts an unmodified SQLite database
description: >
  Can a process checkpoint an SQLite database while two others write to it? Not safely before 3.51.3
  (sqlite.org/wal.html#walresetbug). A checkpoint reads the WAL's header. A writer then resets the
  WAL, and the checkpoint marks the new frames as copied. They never reach the database. The window
  has no system call, so it needs a pause inside computation. The story of `squall replay` usually
  shows that pause below sqlite3WalCheckpoint, and a write at offset 0 of the WAL during it.
labels: {class: defect, tier: server}
time: {warmup: 0s, limit: 60s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    requires: {cc: gcc, /usr/include/sqlite3.h: libsqlite3-dev}
    # Unlike Debian's shared library, the static one has the names of SQLite's internal functions.
    setup: [cc, -O2, -g, -o, processes, ./sqlite_processes.c, "-l:libsqlite3.a", -lm]
    command: [sh, -c, exec ./processes]
    oneShot: true
faults:  # each injection selects other code for its pauses
  - {name: preempt, kind: StressChaos, action: stall, percent: 10%, maxDelay: 10ms, every: 2s, duration: 1999ms}
expect:
  violated: [process.runs]
  library: [sqlite3.h ..3.44.5, sqlite3.h 3.45.0..3.50.6, sqlite3.h 3.51.0..3.51.2]
seeds: 1..20
