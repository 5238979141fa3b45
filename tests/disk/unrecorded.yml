# The kinds of state that squall produces although no recording has them, each with the reason why Linux can leave it.
# A state is "PROGRAM CUT FILES", with the wildcards of a shell. Function names are those of Linux 6.1.

- reason: >
    ext4 logs a new size before the data are written: at once within the file's last block (ext4_da_write_end), and otherwise when it
    starts to write (mpage_map_and_submit_extent). A commit at that moment leaves zeros. The recordings show this for other programs.
  filesystems: [ext4]
  states:
    - append * a=O4096,_1024
    - append * a=O4096,A512,_512
    - append-in-page * a=O100,A50,_50
    - append-across-pages * a=O3584,_1536
    - append-across-pages * a=O3584,A512,_1024
    - range-synced-log * a=O4096,_1024
    - range-synced-table during a=O200 b=_4096
    - rename-then-append during a=A100 c=O4096,_100
    - replace * a=O200 b=_100
    - replace-* during a=O200 b=_100
    - swapped-manifest during a=O200 b=_100 c=O100
    - replace * a=_100
    - rewrite * a=_100
    - new-file-then-truncate * a=_700
    - two-files * *_100*
    - idle-37s after a=_100 b=

- reason: >
    When any write of a file completes, btrfs logs the size that the file has by then (btrfs_inode_safe_disk_i_size_write). A later append
    that is still in flight reads as zeros.
  filesystems: [btrfs]
  states:
    - append * a=O4096,A512,_512
    - append-in-page * a=O100,A50,_50
    - append-across-pages * a=O3584,A512,_1024
    - direct-log * a=O4096,A4096,_4096

- reason: >
    A rename only starts the write (btrfs_rename), and a commit does not wait for it without the mount option flushoncommit
    (btrfs_wait_delalloc_flush). The recording of replace-syncdir shows this.
  filesystems: [btrfs]
  states: ['replace * a=', 'replace-fallocate * a=_100']

- reason: >
    The pages of a file, and different files, can be written by separate requests. Those complete in any order, and a commit can come
    between two of them. The recorded disk completes its requests in order.
  filesystems: [ext4, xfs, btrfs]
  states:
    - append-across-pages * a=O3584,A512
    - append-across-pages * a=O3584,_512,A1024
    - mmap * a=O4096,B512,O3584
    - overwrite * a=O4096,B512,O3584
    - punched-hole * a=B512,_7680,O4096
    - two-files * a= b=B100

- reason: >
    The journal's timer can commit between any two steps, and the remaining steps can run before the next commit. The recordings have
    either a commit after each step or none.
  filesystems: [ext4, xfs, btrfs]
  states:
    - replace-fallocate after a=O200 b=
    - two-files after a=
    - two-files after a=A100
    - two-files after a=A100 b=
    - punched-hole after a=O8192,A512,O3584
    - preallocated-log * b=O200 c=A100,B100,_7992

- reason: >
    The same holds for 30 s on XFS and btrfs, whose timers are slower. An idle program is recorded at only one phase of these timers.
  filesystems: [xfs, btrfs]
  states:
    - idle-replace* after a=O200 b=*
    - idle-replace after a=
    - idle-replace-fallocate after a=_100
    - idle-rewrite after a=
    - idle-rewrite after a=O1024

- reason: >
    The kernel writes data after 30 to 35 s, and the next commit can come at once or a whole period of its timer later. An idle program is
    recorded at only one phase of these timers.
  filesystems: [ext4, xfs, btrfs]
  states: ['idle-37s after a= b=']

- reason: The same holds for longer on XFS and btrfs, whose timers have a period of 30 s.
  filesystems: [xfs, btrfs]
  states: ['idle-50s after a= b=']

- reason: >
    fdatasync skips the journal if only timestamps have changed since the file's last fsync (xfs_fsync_seq). In these programs it is the
    file's first, because sync(2) does not count. The second fdatasync of preallocated-log shows the state.
  filesystems: [xfs]
  states:
    - rename-then-log after a=O200 b=A100 c=B100,O3996
    - rename-then-msync after a=O200 b=A100 c=B100,O3996
    - unlink-then-dsync after a=O200 c=B100,O3996

- reason: A disk can keep any sectors of an overwritten block. A recording tries only some of the subsets.
  filesystems: [ext4, xfs]
  states: ['overwrite-then-truncate * a=O512,A188,O324']
