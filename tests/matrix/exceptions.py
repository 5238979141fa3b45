"""The exceptions of the matrix.

Fix a wrong verdict in the checker. List here only what the definition of a check allows.
Each field of a rule is a list of shell patterns. Rules name their checks, so that a new check fails the test until it
is covered. A breakage may have an onset: `stale@end`.
"""

from typing import NamedTuple


class Rule(NamedTuple):
    reason: str
    checks: str = '*'
    workloads: str = '*'
    breakages: str = '*'
    stores: str = '*'


RAFT = ('raft.commit-current-term raft.committed-durable raft.election-safety raft.leader-append-only '
        'raft.leader-completeness raft.log-matching raft.no-stray-message raft.vote-once leader-stays')
REPLICAS = 'causal-delivery members-caught-up state-machine-agreement'
SESSIONS = ('causal causal-convergence causal-islands causal-memory pram read-your-writes monotonic-reads '
            'monotonic-writes writes-follow-reads')
ISOLATION = 'read-uncommitted read-committed repeatable-read snapshot-isolation serializable'
DURABILITY = ('no-lost-acked-write linearizable strict-serializable set counter queue log bank sound-by-type '
              'convergence confluence')
WEAK = f'{SESSIONS} {ISOLATION} sequential'
KEY_VALUE = ('register compare-and-set append set counter queue log unique-ids bank list-append rw-register members '
             'text mixed')

OUTAGE = ' '.join(f'{breakage}@{onset}' for breakage in ('silent', 'errors', 'not-found', 'empty')
                  for onset in ('middle', 'end'))
WRONG_DATA = 'forgets constant other-key drops-writes writes-twice stale'

# No store of the matrix can pass these checks. tests/cli/verdicts/assertions.sh has passing and failing stores.
NEVER_PASS = {'antithesis'}

# A check may pass on a broken store.
PERMITTED = [
    Rule('These invariants concern the inside of the nodes, and do not look at client requests.',
         f'{RAFT} model.always sqlite.integrity'),
    Rule('This check asks only whether updates are acknowledged during the load.',
         'stays-writable', breakages=f'{WRONG_DATA} *@end'),
    Rule('An empty response is a valid acknowledgement of a write.', 'stays-writable', 'register', 'empty'),
    Rule('These checks compare replicas, or orders of delivery, with each other. All of them are equally wrong.',
         f'{REPLICAS} convergence confluence', breakages=WRONG_DATA),
    Rule('These safety checks need no final reads, and the history before the outage is valid.',
         f'{WEAK} {REPLICAS} unique-ids', breakages=OUTAGE),
    Rule('A store that turns read-only loses nothing. Thresholds on the error rate detect it.',
         f'{WEAK} {REPLICAS} {DURABILITY} unique-ids revisions watch', breakages='rejects-writes@middle'),
    Rule('Generated IDs are not stored under a key, so there are no final reads.',
         'linearizable strict-serializable convergence', 'unique-ids', f'{OUTAGE} *@end'),
    Rule('Without final reads, no request reaches the broken store.',
         f'{WEAK} {REPLICAS} unique-ids', 'register unique-ids', '*@end'),
    Rule('The final reads come from new clients. Without real-time order, they may see any earlier state.',
         WEAK, breakages='forgets@end stale@end'),
    Rule("The same holds if the store has one key: another key's value is the initial state.",
         WEAK, 'set counter', 'other-key@end', 'program'),
    Rule('Islands exist only during a partition, and the final reads come after it.',
         'causal-islands', breakages='*@end'),
    Rule('Isolation levels have no real-time order. A read may see an old state, and an unread write may come last.',
         ISOLATION, breakages='forgets stale drops-writes'),
    Rule('A repeated write of a register is the same version to an isolation level.',
         ISOLATION, 'register rw-register', 'writes-twice'),
    Rule('Session guarantees ask whether an element is visible, not how often.',
         SESSIONS, 'append log list-append', 'writes-twice'),
    Rule('A poll shows a part of a log, and a dropped record leaves no gap. The log check follows each offset.',
         'causal-islands', 'log', 'drops-writes'),
    Rule('These guarantees start from what a client has read, and no client reads a dropped write.',
         'monotonic-reads writes-follow-reads', breakages='drops-writes'),
    Rule('These guarantees order the writes that one read sees. An old or empty state keeps that order.',
         'monotonic-writes writes-follow-reads', breakages='forgets stale other-key'),
    Rule('In a store that merges, a register may end with any value that was written to it.',
         'sound-by-type', 'register compare-and-set rw-register', 'forgets@middle drops-writes writes-twice stale'),
    Rule('Leases and locks have no final reads, and the history before the outage is valid.',
         'lease lock', 'lock', '*@end silent@middle errors@middle not-found@middle'),
    Rule('Wrong values of a protected resource end no lease. The lock check finds them.',
         'lease', 'lock', 'constant drops-writes'),
    Rule('A store that rejects valid holders still excludes the others. The lease check finds it.',
         'lock', 'lock', 'other-key stale rejects-writes@middle'),
    Rule('A lease that never expires still excludes the others. The lease check finds it.',
         'lock', 'lock', 'keeps-leases'),
    Rule('The watchers were up to date, and only the final gets are wrong. The revisions check finds that.',
         'watch', 'watch', 'forgets@end constant@end other-key@end'),
]

# The control does not pass.
INAPPLICABLE = [
    Rule('These checks belong to other workloads. They compare nothing here, so the run is unknown.',
         'bank counter log queue set unique-ids no-lost-acked-write'),
    Rule('These checks compare only the operations of the workload watch.', 'revisions watch', f'{KEY_VALUE} lock'),
    Rule('These checks compare only the operations of the workload lock.', 'lease lock', f'{KEY_VALUE} watch'),
    Rule('These checks ignore revisions, watches, leases and locks, and mvcc has no replicas or database.',
         f'{WEAK} {DURABILITY} {REPLICAS} {RAFT} sqlite.integrity', 'watch lock'),
    Rule('Overwrites, removals and conditional updates are not confluent, and IDs have no final state.',
         'confluence', 'register compare-and-set bank rw-register members text mixed unique-ids'),
    Rule('Only registers, and lists and sets that grow, are checked per island.',
         'causal-islands', 'compare-and-set counter queue bank members text mixed unique-ids'),
    Rule('The only model that reports causal delivery does not support these workloads.',
         'causal-delivery', 'unique-ids text mixed'),
    Rule('These stores report no assertions, so the run is unknown. tests/cli/verdicts/assertions.sh has some that do.',
         'antithesis'),
    Rule('Leases and locks store no data.', 'stays-writable', 'lock'),
    Rule('Generated IDs have no final state.', 'sound-by-type', 'unique-ids'),
    Rule('A program does not report the commands that it applies.', 'state-machine-agreement',
         stores='program client'),
]

# The breakage does not change any response.
HARMLESS = [
    Rule('Adding an element to a set twice is the same as adding it once.',
         workloads='set', breakages='writes-twice'),
    Rule('Generating an ID uses no key and stores no value.',
         workloads='unique-ids', breakages='other-key writes-twice'),
    Rule('A repeated write under a lock has the same value, or its fencing token is stale.',
         workloads='lock', breakages='writes-twice'),
]

ALL = PERMITTED + INAPPLICABLE + HARMLESS
