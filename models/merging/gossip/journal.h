/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Journal: persists the gossip state on the node's disk as a file of successive deltas. A file that
 * has grown to twice the size of the state is replaced by a new one.
 *
 * A power loss leaves a prefix of the file, which is a state that the node once had. */
#ifndef SQUALL_MODELS_GOSSIP_JOURNAL_H
#define SQUALL_MODELS_GOSSIP_JOURNAL_H

#include "gossip.h"

struct gossip_answer;

struct gossip_journal {
    struct gossip *gossip;
    bool syncs;
    bool only_grows; /* set by callers that never remove entries: the file is never replaced */
    bool needs_file; /* there is no file yet, or a write failed */
    sq_file file;
    uint64_t size;
    uint64_t checksum;           /* checksum of the last record, which covers all earlier ones */
    uint64_t first_size;         /* size of the file when it was created */
    struct merge_buffer written; /* version vector at the last delta */
    uint64_t heard;              /* its one-word summary */
    struct gossip_answer *waiting;
    bool is_woken;
    sq_fiber writer;                        /* 0: the writer fiber is not in use */
    void (*on_written)(struct sq_env *env); /* called before the responses; may be NULL */
};

/* Loads the state from disk into `gossip`, which must be empty. */
enum sq_status gossip_journal_open(struct gossip_journal *journal, struct gossip *gossip,
                                   bool syncs);
/* Writes new events, and with `syncs` makes them durable. Only one fiber may call it at a time. */
enum sq_status gossip_journal_write(struct gossip_journal *journal);

/* Starts the writer fiber, which the functions below require. */
void gossip_journal_start(struct gossip_journal *journal);
/* Makes the writer fiber write any new events. */
void gossip_journal_wake(struct gossip_journal *journal);
/* Responds to a request once all events so far are written. Requests that wait at the same time
 * share a write and a sync. */
void gossip_journal_answer(struct gossip_journal *journal, struct sq_reply_to to,
                           const void *answer, size_t size);

#endif
