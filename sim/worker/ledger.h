/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the workers of a pool and their twins have established, so that none of them repeats it. It
 * is a set of keys in shared memory. A key that finds no room is lost, which only costs time. */
#ifndef SQUALL_WORKER_LEDGER_H
#define SQUALL_WORKER_LEDGER_H

#include "sim/base/vec.h"

#include <stdint.h>

enum ledger_fact {
    LEDGER_REPEATED,    /* by digest: an unforked repetition had it too */
    LEDGER_CONFIRMED,   /* by signature: that failure is no effect of a fork */
    LEDGER_SIZES_INERT, /* by system and failure: it does not depend on memory sizes */
    LEDGER_TOLD,        /* by index: that story has been begun */
    LEDGER_SIZES_TRIED, /* by system: its first memory control has been begun */
    LEDGER_REFERENCE,   /* by its key: that run without faults has been begun */
};

/* A ledger that is NULL keeps nothing. */
struct ledger *ledger_new(void);
void ledger_free(struct ledger *ledger);
/* True if the key is new, and has been kept. */
bool ledger_add(struct ledger *ledger, enum ledger_fact fact, uint64_t key);
bool ledger_has(const struct ledger *ledger, enum ledger_fact fact, uint64_t key);

/* These enclose work whose result may spare the others theirs. The first process with a key goes
 * ahead. The others wait until it has called ledger_end or has died, and then run side by side. */
void ledger_begin(struct ledger *ledger, enum ledger_fact fact, uint64_t key);
void ledger_end(const struct ledger *ledger, enum ledger_fact fact, uint64_t key);

/* A cache of byte strings, in which later ones overwrite the oldest. */
void ledger_put_bytes(struct ledger *ledger, uint64_t key, const struct vec *bytes);
/* Replaces `bytes`. False: the key is not there, and `bytes` is meaningless. */
bool ledger_get_bytes(const struct ledger *ledger, uint64_t key, struct vec *bytes);

#endif
