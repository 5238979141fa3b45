/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that a node's connections to one database share, as in SQLite's unix VFS: the file
 * locks and, in WAL mode, the WAL index with its eight locks. A node represents all processes on
 * its host that use the database, and each connection may be one of them. Databases are identified
 * by name.
 *
 * None of this state is on disk. A node crash discards it, including all locks. The next connection
 * finds no index and rebuilds it from the WAL. */
#ifndef SQUALL_MODELS_SQLITE_LOCKS_H
#define SQUALL_MODELS_SQLITE_LOCKS_H

#include "squall.h"

struct locks_database;

/* The list header at the start of each struct locks_database. */
struct locks_link {
    struct locks_link *next;
    uint32_t connections;
};

/* The lock state of one connection. Zeroed: it shares nothing, and every lock is granted. */
struct locks_holder {
    struct locks_database *database;
    int level;          /* file lock: SQLITE_LOCK_NONE to SQLITE_LOCK_EXCLUSIVE */
    uint32_t shared;    /* shared locks on the index, as bits */
    uint32_t exclusive; /* exclusive locks on the index, as bits */
    bool has_index;
};

void locks_open(struct sq_env *env, const char *name, struct locks_holder *holder);
/* Releases the holder's locks. */
void locks_close(struct sq_env *env, struct locks_holder *holder);
/* The address of the node's pointer to its first struct locks_link, which may be NULL. The address
 * is stable while the node runs. */
void *const *locks_of(struct sq_env *env);
/* Does any database of the node have more than one connection? Checked on every VFS call. */
static inline bool locks_are_shared(void *const *databases)
{
    const struct locks_link *link = *databases;
    while (link != NULL && link->connections == 1) {
        link = link->next;
    }
    return link != NULL;
}

/* xLock and xUnlock. xLock returns SQLITE_OK or SQLITE_BUSY. If readers block an EXCLUSIVE lock, a
 * PENDING lock remains, which keeps new readers out. */
int locks_raise(struct locks_holder *holder, int level);
void locks_lower(struct locks_holder *holder, int level);
/* Does any connection hold a RESERVED or stronger lock? */
bool locks_are_reserved(const struct locks_holder *holder);

/* xShmMap, xShmLock and xShmUnmap. */
int locks_index_map(struct sq_env *env, struct locks_holder *holder, uint32_t region, size_t size,
                    bool extends, void volatile **pointer);
int locks_index_change(struct locks_holder *holder, uint32_t first, uint32_t count, int flags);
void locks_index_unmap(struct sq_env *env, struct locks_holder *holder);

#endif
