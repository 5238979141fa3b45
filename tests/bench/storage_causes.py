# SPDX-License-Identifier: GPL-3.0-or-later
"""The disk operation that each bug of storage_bugs.py concerns, and the scoring of a story's causes.

The table is model-labelled. Each row was written from the engine's source, before any story of that bug was seen. The
exception is 'pages/overwrites-only-copy', which was widened from a torn write to any interrupted write after its story.

A pattern matches 'FATE OPERATION FILE' of a member of `disk_cause.causes` in `squall replay --format json`. The first
pattern is the operation of the bug. The second is a step that the same loss may also need. All others are wrong."""
import re

TORN = r'(torn|short|failed) write {0}|failed fsync {0}'  # each of these leaves a part of a record
LOG = r'log(\.new)?'  # a file keeps its data when it is renamed
SNAPSHOT_UNFINISHED = r'(undone|torn|short|failed) \w+ snapshot\.new'
EXPECTED = {
    'log/no-fsync': (f'(undone|torn) write {LOG}', None),
    'log/acknowledges-before-fsync': (f'(undone|torn) write {LOG}|failed fsync {LOG}', None),
    'log/rename-before-fsync': (r'(undone|torn) write log\.new', None),
    'log/no-directory-fsync': (r'undone rename log\.new', None),
    'log/unlink-before-rename': ('interrupted unlink log', r'(undone|failed) rename log\.new'),
    'log/rewrite-in-place': ('interrupted truncate log', '(undone|torn|short|failed) (write|fsync) log'),
    'log/leftover-temporary': (r'interrupted create log\.new', r'undone rename log\.new'),
    'log/no-checksum': (TORN.format(LOG), None),
    'log/keeps-torn-tail': (TORN.format(LOG), None),
    'log/torn-tail-is-fatal': (TORN.format(LOG), None),
    'log/drops-last-record': (None, None),  # the record is on the disk, so every cause on disk is wrong
    'log/ignores-short-write': (f'short write {LOG}', None),
    'log/ignores-write-error': (f'failed write {LOG}', None),
    'log/ignores-fsync-error': (f'failed fsync {LOG}', None),
    'log/retries-fsync': (f'failed fsync {LOG}', None),
    'log/continues-after-fsync-error': (f'failed fsync {LOG}', None),
    'snapshot/truncates-before-snapshot': ('interrupted truncate log', SNAPSHOT_UNFINISHED),
    'snapshot/truncates-before-rename-is-durable': (r'undone rename snapshot\.new', 'interrupted truncate log'),
    'snapshot/recovery-truncates-log': ('interrupted truncate log', SNAPSHOT_UNFINISHED),
    'snapshot/ignores-snapshot-error': (r'failed fsync snapshot\.new', None),
    'pages/overwrites-only-copy': (TORN.format('pages') + '|interrupted write pages', None),  # the last was added later
    'pages/trusts-o-dsync': ('(undone|torn) write pages', None),
    'mirror/replicates-corrupt-record': ('corrupted read log', None),
    'mirror/skips-corrupt-record': ('corrupted read log', None),
    'mirror/truncates-healthy-replica': ('corrupted read log', None),
    'segments/segment-without-directory-fsync': (r'undone create segment-\d+', None),
    'segments/manifest-in-place': ('interrupted truncate manifest',
                                   '(undone|torn|short|failed) (write|fsync) manifest'),
    'segments/deletes-before-manifest': (r'interrupted unlink segment-\d+', r'(undone|failed) \w+ manifest\.new'),
    'segments/recovery-trusts-page-cache': (r'(undone|torn) write segment-\d+|failed fsync segment-\d+', None),
    'segments/appends-after-partial-record': (r'short write segment-\d+', None),
}


def describe(cause):
    return f'{cause["fate"]} {cause["operation"]} {cause["file"]}'


def score(bug, disk_cause):
    """Returns 'confirmed' or 'named' for the bug's operation, 'WRONG' if another is confirmed, or 'missed'."""
    own, needed = EXPECTED[bug]
    causes = disk_cause['causes'] if disk_cause else []

    def matches(pattern, cause):
        return pattern is not None and re.fullmatch(pattern, describe(cause)) is not None

    if any(cause['confirmed'] and not matches(own, cause) and not matches(needed, cause) for cause in causes):
        return 'WRONG'
    named = [cause['confirmed'] for cause in causes if matches(own, cause)]
    return 'confirmed' if any(named) else 'named' if named else 'missed'
