/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bugs that can be planted into squall's own models, and how. This file is put before the
 * sources of the models (`-include`) when tests/bugs' plug-ins are compiled; there PLANTED asks the
 * node's option `plant`. models/plant.h says what PLANTED is elsewhere.
 *
 * A bug is what somebody might really write: a line that was forgotten, an index that is one off,
 * an answer that goes out too early. The libraries under the models stay as they are. */
#ifndef SQUALL_TESTS_BUGS_PLANTS_H
#define SQUALL_TESTS_BUGS_PLANTS_H

#include "squall.h"

#define PLANT_MAP(X) \
    /* any model (plugin.c) */ \
    X(DEAD, "dead") \
    /* models/raft: io and store */                                                                \
    X(VOTE_NOT_PERSISTED, "vote-not-persisted")                                                    \
    X(ACKNOWLEDGED_BEFORE_WRITTEN, "acknowledged-before-written")                                  \
    X(WAKE_UP_LOST, "wake-up-lost")                                                                \
    X(LOADED_PAYLOAD_OF_ANOTHER, "loaded-payload-of-another")                                      \
    X(LEADER_OVERWRITES, "leader-overwrites")                                                      \
    X(SENDER_ONE_OFF, "sender-one-off")                                                            \
    X(NO_TICK_AFTER_RESTART, "no-tick-after-restart")                                              \
    X(LOG_NOT_SYNCED, "log-not-synced")                                                            \
    X(LOG_NOT_TRUNCATED, "log-not-truncated")                                                      \
    X(PAYLOADS_MIXED_UP, "payloads-mixed-up")                                                      \
    X(LOG_TERM_FORGED, "log-term-forged")                                                          \
    X(REFUSAL_COUNTS, "refusal-counts")                                                            \
    /* models/raft: replica and state machines */                                                  \
    X(ANSWERED_BEFORE_COMMITTED, "answered-before-committed")                                      \
    X(LEASE_NEVER_EXPIRES, "lease-never-expires")                                                  \
    X(FOLLOWER_READS, "follower-reads")                                                            \
    X(SESSION_IGNORED, "session-ignored")                                                          \
    X(APPLY_SKIPPED, "apply-skipped")                                                              \
    X(RESTORE_LOSES_KEY, "restore-loses-key")                                                      \
    X(TRANSACTION_NOT_REPEATED, "transaction-not-repeated")                                        \
    X(APPLIED_ON_ARRIVAL, "applied-on-arrival")                                                    \
    /* models/primary-backup */                                                                    \
    X(ALL_MEANS_ONE, "all-means-one")                                                              \
    X(MESSAGE_CUT_SHORT, "message-cut-short")                                                      \
    /* models/quorum */                                                                            \
    X(OWN_COPY_FORETOLD, "own-copy-foretold")                                                      \
    /* models/merging/merge */                                                                     \
    X(EQUAL_SUMS_ARE_ONE, "equal-sums-are-one")                                                    \
    X(RIVALS_DROPPED, "rivals-dropped")                                                            \
    X(ONE_NAME_FOR_EACH, "one-name-for-each")                                                      \
    X(ONE_ENTRY_A_HEIGHT, "one-entry-a-height")                                                    \
    X(TAKEN_COMES_BACK, "taken-comes-back")                                                        \
    X(ONE_INSERTION_A_PLACE, "one-insertion-a-place")                                              \
    X(REMOVAL_WINS, "removal-wins")                                                                \
    /* models/merging/gossip, models/merging/crdt */                                               \
    X(REMOVAL_NOT_PASSED_ON, "removal-not-passed-on")                                              \
    X(ADDED_TWICE, "added-twice")                                                                  \
    X(ONE_AUTHOR_A_MESSAGE, "one-author-a-message")                                                \
    /* models/merging/presence */                                                                  \
    X(OLD_PROCESS_STAYS, "old-process-stays")                                                      \
    /* models/merging/living */                                                                    \
    X(LATE_CHANGE_SKIPPED, "late-change-skipped")                                                  \
    X(OLD_PART_STAYS, "old-part-stays")                                                            \
    X(REMINDED_ONCE, "reminded-once")                                                              \
    X(TOLD_AGAIN, "told-again")                                                                    \
    /* models/merging/branch */                                                                    \
    X(OBJECT_NOT_SYNCED, "object-not-synced")                                                      \
    X(PUSH_OVERWRITES, "push-overwrites")                                                          \
    X(PARENT_FORGOTTEN, "parent-forgotten")                                                        \
    /* models/merging/content */                                                                   \
    X(ANSWERS_NOT_CHECKED, "answers-not-checked")                                                  \
    /* models/merging/tree */                                                                      \
    X(TEST_FORGOTTEN, "test-forgotten")                                                            \
    X(UNSENT_FORGOTTEN, "unsent-forgotten")                                                        \
    /* models/merging/facts */                                                                     \
    X(CAUSES_FORGOTTEN, "causes-forgotten")                                                        \
    /* models/mvcc */                                                                              \
    X(REVISION_FROM_LAST_PUT, "revision-from-last-put")                                            \
    X(PAST_READS_LATEST, "past-reads-latest")                                                      \
    X(TOMBSTONE_COMPACTED, "tombstone-compacted")                                                  \
    X(PROGRESS_OVERTAKES, "progress-overtakes")                                                    \
    X(RENEWAL_FORGOTTEN, "renewal-forgotten")                                                      \
    X(TOKEN_IGNORED, "token-ignored")                                                              \
    /* models/sqlite */                                                                            \
    X(JOURNAL_NOT_SYNCED, "journal-not-synced")                                                    \
    X(WAL_NOT_SYNCED, "wal-not-synced")                                                            \
    X(LOOKS_APART, "looks-apart")                                                                  \
    X(STEPS_APART, "steps-apart")

enum plant {
    PLANT_NONE,
#define PLANT_ENUM(code, name) PLANT_##code,
    PLANT_MAP(PLANT_ENUM)
#undef PLANT_ENUM
};

/* Does the node of `env` have this bug? */
bool plant_is(const struct sq_env *env, enum plant plant);

#define PLANTED(env, bug) plant_is(env, PLANT_##bug)

#endif
