/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The last operation of each session, in memory: a hash table by id. */
#ifndef SQUALL_MODELS_SQLITE_SESSIONS_H
#define SQUALL_MODELS_SQLITE_SESSIONS_H

#include "squall.h"

struct session {
    uint64_t id; /* 0: free */
    uint64_t sequence;
    uint64_t value;
};

struct sessions {
    struct sq_env *env;
    struct session *slots; /* open addressing, linear probing */
    uint32_t capacity;     /* power of two */
    uint32_t count;
};

/* For the store's digest. */
uint64_t session_hash(const struct session *session);

void sessions_init(struct sessions *sessions, struct sq_env *env);
/* Finds a session; the result's id is 0 if there is none. Valid until the table changes. */
const struct session *sessions_find(const struct sessions *sessions, uint64_t id);
void sessions_remember(struct sessions *sessions, struct session session);
/* Empties the table but keeps its memory. */
void sessions_forget(struct sessions *sessions);

#endif
