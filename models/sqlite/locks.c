/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SQLite's locking rules, as in unixLock, unixUnlock, unixShmLock and unixShmMap (os_unix.c), but
 * without operating system locks: all connections are in one list. The list is reached through a
 * slot of the process, so a crash discards it. A database leaves the list with its last connection,
 * and a WAL index with its last user. */
#include "locks.h"

#include <assert.h>
#include <sqlite3.h>

enum {
    REGIONS_MAX = 64, /* 32 KiB each: some 260 000 frames of WAL */
    EXCLUSIVE = -1,
};

struct locks_database {
    struct locks_link link; /* first */
    int level;              /* the highest level of any holder */
    uint32_t readers;       /* connections with SHARED or more */
    uint32_t index_users;
    uint32_t region_count;
    void *regions[REGIONS_MAX];
    int index_locks[SQLITE_SHM_NLOCK]; /* holders of a shared lock, or EXCLUSIVE */
    char name[];
};

/* Where the node keeps its first database. */
static void **first_of(struct sq_env *env)
{
    static const char key = 0;
    return env->mem->slot(env, &key);
}

static struct locks_database *after(const struct locks_database *database)
{
    return (struct locks_database *)database->link.next;
}

void *const *locks_of(struct sq_env *env)
{
    return first_of(env);
}

void locks_open(struct sq_env *env, const char *name, struct locks_holder *holder)
{
    void **first = first_of(env);
    struct locks_database *database = *first;
    while (database != NULL && strcmp(database->name, name) != 0) {
        database = after(database);
    }
    if (database == NULL) {
        const size_t name_size = strlen(name) + 1;
        database = env->mem->alloc(env, sizeof(*database) + name_size);
        memset(database, 0, sizeof(*database));
        memcpy(database->name, name, name_size);
        database->link.next = *first;
        *first = database;
    }
    database->link.connections++;
    *holder = (struct locks_holder){.database = database};
}

static void list_remove(struct sq_env *env, const struct locks_database *database)
{
    void **first = first_of(env);
    if (*first == database) {
        *first = database->link.next;
        return;
    }
    struct locks_database *before = *first;
    while (after(before) != database) {
        before = after(before);
    }
    before->link.next = database->link.next;
}

void locks_close(struct sq_env *env, struct locks_holder *holder)
{
    struct locks_database *database = holder->database;
    if (database == NULL) {
        return;
    }
    locks_index_unmap(env, holder);
    locks_lower(holder, SQLITE_LOCK_NONE);
    holder->database = NULL;
    if (--database->link.connections == 0) {
        list_remove(env, database);
        env->mem->free(env, database);
    }
}

/* ---------------------------------------------------------------------- the file */

int locks_raise(struct locks_holder *holder, int level)
{
    struct locks_database *database = holder->database;
    if (holder->level >= level) {
        return SQLITE_OK;
    }
    if (database == NULL) {
        holder->level = level;
        return SQLITE_OK;
    }
    if (holder->level != database->level &&
        (database->level >= SQLITE_LOCK_PENDING || level > SQLITE_LOCK_SHARED)) {
        return SQLITE_BUSY;
    }
    if (level == SQLITE_LOCK_EXCLUSIVE && database->readers > 1) {
        if (holder->level == SQLITE_LOCK_RESERVED) {
            holder->level = SQLITE_LOCK_PENDING;
            database->level = SQLITE_LOCK_PENDING;
        }
        return SQLITE_BUSY;
    }
    database->readers += holder->level == SQLITE_LOCK_NONE;
    holder->level = level;
    database->level = level > database->level ? level : database->level;
    return SQLITE_OK;
}

void locks_lower(struct locks_holder *holder, int level)
{
    struct locks_database *database = holder->database;
    if (holder->level <= level) {
        return;
    }
    if (database != NULL) {
        if (holder->level > SQLITE_LOCK_SHARED) { /* no other holder has more than SHARED */
            database->level = SQLITE_LOCK_SHARED;
        }
        if (level == SQLITE_LOCK_NONE && --database->readers == 0) {
            database->level = SQLITE_LOCK_NONE;
        }
    }
    holder->level = level;
}

bool locks_are_reserved(const struct locks_holder *holder)
{
    const int level = holder->database != NULL ? holder->database->level : holder->level;
    return level >= SQLITE_LOCK_RESERVED;
}

/* ---------------------------------------------------------------------- the WAL index */

int locks_index_map(struct sq_env *env, struct locks_holder *holder, uint32_t region, size_t size,
                    bool extends, void volatile **pointer)
{
    struct locks_database *database = holder->database;
    *pointer = NULL;
    if (database == NULL || region >= REGIONS_MAX) {
        return SQLITE_IOERR_SHMMAP;
    }
    database->index_users += !holder->has_index;
    holder->has_index = true;
    while (extends && database->region_count <= region) {
        void *memory = env->mem->alloc(env, size);
        memset(memory, 0, size);
        database->regions[database->region_count++] = memory;
    }
    if (region < database->region_count) {
        *pointer = database->regions[region];
    }
    return SQLITE_OK;
}

/* Does another connection hold a conflicting lock? */
static bool is_taken(const struct locks_holder *holder, uint32_t index, bool wants_shared)
{
    const int lock = holder->database->index_locks[index];
    const bool is_own = ((holder->exclusive >> index) & 1) != 0;
    return !is_own && (wants_shared ? lock == EXCLUSIVE : lock != 0);
}

int locks_index_change(struct locks_holder *holder, uint32_t first, uint32_t count, int flags)
{
    struct locks_database *database = holder->database;
    const bool takes = (flags & SQLITE_SHM_LOCK) != 0;
    const bool is_shared = (flags & SQLITE_SHM_SHARED) != 0;
    assert(database != NULL);
    assert(first + count <= SQLITE_SHM_NLOCK);
    for (uint32_t i = first; takes && i < first + count; i++) {
        if (is_taken(holder, i, is_shared)) {
            return SQLITE_BUSY;
        }
    }
    for (uint32_t i = first; i < first + count; i++) {
        uint32_t *held = is_shared ? &holder->shared : &holder->exclusive;
        if (((*held >> i) & 1) == takes) {
            continue;
        }
        *held ^= 1u << i;
        if (is_shared) {
            database->index_locks[i] += takes ? 1 : -1;
        } else {
            database->index_locks[i] = takes ? EXCLUSIVE : 0;
        }
    }
    return SQLITE_OK;
}

void locks_index_unmap(struct sq_env *env, struct locks_holder *holder)
{
    struct locks_database *database = holder->database;
    if (database == NULL || !holder->has_index) {
        return;
    }
    (void)locks_index_change(holder, 0, SQLITE_SHM_NLOCK, SQLITE_SHM_UNLOCK | SQLITE_SHM_SHARED);
    (void)locks_index_change(holder, 0, SQLITE_SHM_NLOCK, SQLITE_SHM_UNLOCK | SQLITE_SHM_EXCLUSIVE);
    holder->has_index = false;
    if (--database->index_users == 0) {
        while (database->region_count > 0) {
            env->mem->free(env, database->regions[--database->region_count]);
        }
    }
}
