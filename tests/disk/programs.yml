# Small programs whose files are compared after power losses on Linux and in squall. steps.c defines the steps.
# `before` prepares the files, and is synced. The power fails during or after `steps`.

# Single operations
append: {before: write a 0 4096 O, steps: write a 4096 512 A; write a 4608 512 B}
append-in-page: {before: write a 0 100 O, steps: write a 100 50 A; write a 150 50 B}
append-across-pages: {before: write a 0 3584 O, steps: write a 3584 1536 A}
overwrite: {before: write a 0 8192 O, steps: write a 0 1024 A; write a 4096 512 B}
overwrite-and-grow: {before: write a 0 200 O, steps: write a 0 300 A}
mmap: {before: write a 0 8192 O, steps: store a 0 512 A; store a 4096 512 B}
new-file: {steps: open a; write a 0 1024 A; close a}
new-file-fsync: {steps: open a; write a 0 100 A; fsync a}
two-files: {steps: open a; write a 0 100 A; close a; open b; write b 0 100 B; close b}
fallocate: {before: open a, steps: fallocate a 0 8192; write a 0 100 A}
truncate-in-page: {before: write a 0 1024 O, steps: truncate a 100}
overwrite-then-truncate: {before: write a 0 1024 O, steps: write a 0 700 A; truncate a 700}
new-file-then-truncate: {steps: write a 0 700 A; truncate a 100}

# Ways to replace a file
replace: {before: write a 0 200 O, steps: open b; write b 0 100 A; close b; rename b}
replace-fsync: {before: write a 0 200 O, steps: open b; write b 0 100 A; fsync b; close b; rename b}
replace-syncdir: {before: write a 0 200 O, steps: open b; write b 0 100 A; close b; rename b; syncdir}
replace-fallocate: {before: write a 0 200 O, steps: open b; fallocate b 0 100; write b 0 100 A; close b; rename b}
rewrite: {before: write a 0 1024 O, steps: open-trunc a; write a 0 100 A; close a}

# What a sync of another file saves
rename-then-log:
  before: &three write a 0 200 O; write b 0 100 A; write c 0 4096 O
  steps: rename b; write c 0 100 B; fdatasync c
rename-then-append: {before: *three, steps: rename b; write c 4096 100 B; fdatasync c}
rename-then-msync: {before: *three, steps: rename b; store c 0 100 B; msync c}
rename-then-log-fsync: {before: *three, steps: sleep - 20; rename b; write c 0 100 B; fsync c}
rename-then-idle-fsync: {before: *three, steps: rename b; fsync c}
rename-then-fsync: {before: write a 0 200 O; write b 0 100 A, steps: rename b; fsync a}
unlink-then-dsync: {before: write a 0 200 O; write c 0 4096 O, steps: unlink a; open-dsync c; write c 0 100 B}
truncate-then-unlink: {before: write a 0 200 O; write b 0 100 O, steps: truncate a 0; unlink b; syncdir}

# Imitations of stores
preallocated-log:
  before: write a 0 200 O; write b 0 200 O; fallocate c 0 8192
  steps: unlink a; write c 0 100 A; fdatasync c; unlink b; write c 100 100 B; fdatasync c
recycled-segment:
  before: write b 0 4096 O
  steps: rename b; write a 0 1024 A; fdatasync a
swapped-manifest:
  before: write a 0 200 O; write c 0 100 O
  steps: open b; write b 0 100 A; fdatasync b; close b; rename b; unlink c
direct-log:
  before: write a 0 4096 O
  steps: open-direct a; write a 4096 4096 A; write a 8192 4096 B
direct-page:
  before: write a 0 4096 O; write c 0 100 O
  steps: open-direct a; write a 0 1024 A; unlink c; syncdir
range-synced-log:
  before: write a 0 4096 O
  steps: write a 4096 1024 A; sync_file_range a
range-synced-table:
  before: write a 0 200 O
  steps: open b; write b 0 4096 A; sync_file_range b; close b; rename b; syncdir
punched-hole:
  before: write a 0 12288 O
  steps: write a 8192 512 A; punch a 0 8192; write a 0 512 B

# Writeback. These run without other activity, and the power fails only after their steps.
# The file b starts the kernel's timers early.
idle-37s: {is_idle: true, steps: open b; sleep - 1000; open a; write a 0 100 A; close a; sleep - 37000}
idle-50s: {is_idle: true, steps: open b; sleep - 20000; open a; write a 0 100 A; close a; sleep - 50000}
idle-75s: {is_idle: true, steps: open a; write a 0 100 A; close a; sleep - 75000}
idle-replace: {is_idle: true, before: write a 0 200 O, steps: open b; write b 0 100 A; close b; rename b; sleep - 10000}
idle-rewrite: {is_idle: true, before: write a 0 1024 O, steps: open-trunc a; write a 0 100 A; close a; sleep - 10000}
idle-replace-fallocate:
  is_idle: true
  before: write a 0 200 O
  steps: open b; fallocate b 0 100; write b 0 100 A; close b; rename b; sleep - 10000
