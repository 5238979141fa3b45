/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SQLite's view of a simulated node. SQLite itself is the unmodified library; everything here goes
 * through its public interface (sqlite3_config, sqlite3_vfs_register).
 *
 * The VFS behaves as SQLite's own unix VFS does where that matters for what survives a power loss:
 *   - xSync is fdatasync; the first sync of a journal or WAL that this open may have created is
 *     followed by a sync of the directory, for a journal whose name is lost protects nothing. The
 *     database file itself gets no such sync (unix does none either): its name is made durable by
 *     the journal's, so with no journal it may be lost.
 *   - xDelete syncs the directory only when asked (PRAGMA synchronous=EXTRA does). With FULL a
 *     committed transaction in journal mode DELETE can come back undone, because its journal does.
 *     That is SQLite's documented behaviour.
 *   - xAccess(EXISTS) does not see empty files.
 *   - A directory sync that fails is ignored by xSync, and reported by xDelete.
 *   - A read that fails with EIO is SQLITE_IOERR_CORRUPTFS, which SQLite hands on as
 *     SQLITE_CORRUPT; vfs_read_failures tells the two apart.
 *   - Sector size 4096; POWERSAFE_OVERWRITE unless the database is opened with psow=0, or file
 *     control takes it back.
 *
 * Locks and the WAL index are those of locks.h. As long as a database has several connections,
 * every call takes a few microseconds, drawn at random, so that another connection may run between
 * any two steps of one, as it may where they belong to several threads or processes. With one
 * connection nothing can come in between, and calls take what the disk takes.
 *
 * Memory: each block has a header that names the node it belongs to, or NULL for the process, so
 * that a block can be freed from anywhere. SQLite keeps nothing of a connection in its globals
 * (page caches are separate because no page memory is configured; look-aside is part of the
 * connection), so dropping a node's heap leaves no dangling pointer.
 *
 * SQLite's random generator is the one global that would leak between nodes: vfs_enter and
 * `seeded_afresh` below forget its state whenever another node may have used it. */
#include "vfs.h"
#include "../plant.h"
#include "locks.h"

#include <assert.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    NAME_BYTES_MAX = 255, /* of the simulated disk */
    SECTOR_BYTES = 4096,
    CALL_NS_MAX = 20000, /* with several connections */
};

struct vfs_file {
    sqlite3_file base; /* first: SQLite casts */
    struct sq_env *env;
    sq_file file;
    struct locks_holder locks;
    void *const *databases;   /* locks_of */
    bool is_name_unsynced;    /* the directory needs a sync after the next sync of this file */
    bool is_removed_at_close; /* a temporary file */
    bool powersafe_overwrite;
    bool persist_wal;
    enum sq_status last_failure;
    char name[NAME_BYTES_MAX + 1];
};

/* ---------------------------------------------------------------------- heap */

struct block {
    struct sq_env *owner; /* NULL: the process */
    size_t size;
};

static_assert(sizeof(struct block) == 16, "blocks stay aligned to 16");

/* Rounded up as malloc does, on which libdqlite 1.11.1 relies: it writes up to seven bytes behind
 * its list of the pages in a transaction. */
static size_t room_for(int size)
{
    return sizeof(struct block) + (((size_t)size + 15) & ~(size_t)15);
}

static void *heap_alloc(int size)
{
    assert(size > 0);
    struct sq_env *owner = sq_env_current();
    size_t total = room_for(size);
    struct block *block = owner != NULL ? owner->mem->try_alloc(owner, total) : malloc(total);
    if (block == NULL) {
        return NULL;
    }
    block->owner = owner;
    block->size = (size_t)size;
    return block + 1;
}

static void heap_free(void *pointer)
{
    if (pointer == NULL) {
        return;
    }
    struct block *block = (struct block *)pointer - 1;
    if (block->owner != NULL) {
        block->owner->mem->free(block->owner, block);
    } else {
        free(block);
    }
}

static void *heap_realloc(void *pointer, int size)
{
    assert(pointer != NULL);
    assert(size > 0);
    struct block *block = (struct block *)pointer - 1;
    struct sq_env *owner = block->owner;
    size_t total = room_for(size);
    block = owner != NULL ? owner->mem->try_realloc(owner, block, total) : realloc(block, total);
    if (block == NULL) {
        return NULL;
    }
    assert(block->owner == owner);
    block->size = (size_t)size;
    return block + 1;
}

static int heap_size(void *pointer)
{
    return pointer == NULL ? 0 : (int)((struct block *)pointer - 1)->size;
}

static int heap_round_up(int size)
{
    return (size + 7) & ~7;
}

static int heap_init(void *unused)
{
    (void)unused;
    return SQLITE_OK;
}

static void heap_shutdown(void *unused)
{
    (void)unused;
}

/* ---------------------------------------------------------------------- files */

static inline void seeded_afresh(void)
{
    sqlite3_randomness(0, NULL);
}

static struct vfs_file *file_of(sqlite3_file *base)
{
    struct vfs_file *file = (struct vfs_file *)base;
    assert(file->env == sq_env_current());
    return file;
}

/* Another connection may run now. */
static void step_aside(const struct vfs_file *file)
{
    struct sq_env *env = file->env;
    if (locks_are_shared(file->databases)) {
        env->cpu->pass(env, 1 + (sq_time)env->rand->below(env, CALL_NS_MAX));
    }
    seeded_afresh();
}

/* After every call to the disk. */
static int outcome(struct vfs_file *file, enum sq_status status, int otherwise)
{
    step_aside(file);
    if (status == SQ_OK) {
        return SQLITE_OK;
    }
    file->last_failure = status;
    return status == SQ_E_NOSPC ? SQLITE_FULL : otherwise;
}

/* The process counts them from the first one on (vfs_read_failures). */
static void **read_failures(struct sq_env *env)
{
    static const char key = 0;
    return env->mem->slot(env, &key);
}

static void count_read_failure(struct sq_env *env)
{
    void **place = read_failures(env);
    uint64_t *count = *place;
    if (count == NULL) {
        count = env->mem->alloc(env, sizeof(*count));
        *count = 0;
        *place = count;
    }
    ++*count;
}

static int file_read(sqlite3_file *base, void *data, int size, sqlite3_int64 offset)
{
    struct vfs_file *file = file_of(base);
    size_t got = 0;
    enum sq_status status =
        file->env->disk->read(file->env, file->file, data, (size_t)size, (uint64_t)offset, &got);
    if (status != SQ_OK) {
        count_read_failure(file->env);
        (void)outcome(file, status, SQLITE_IOERR_READ);
        return status == SQ_E_IO ? SQLITE_IOERR_CORRUPTFS : SQLITE_IOERR_READ;
    }
    (void)outcome(file, status, SQLITE_OK);
    if (got < (size_t)size) {
        memset((char *)data + got, 0, (size_t)size - got);
        return SQLITE_IOERR_SHORT_READ;
    }
    return SQLITE_OK;
}

/* SQLite's unix VFS goes on where a write was cut short (os_unix.c: unixWrite), and so does this
 * call of the disk. */
static int file_write(sqlite3_file *base, const void *data, int size, sqlite3_int64 offset)
{
    struct vfs_file *file = file_of(base);
    enum sq_status status =
        file->env->disk->write(file->env, file->file, data, (size_t)size, (uint64_t)offset);
    return outcome(file, status, SQLITE_IOERR_WRITE);
}

static int file_truncate(sqlite3_file *base, sqlite3_int64 size)
{
    struct vfs_file *file = file_of(base);
    enum sq_status status = file->env->disk->truncate(file->env, file->file, (uint64_t)size);
    return outcome(file, status, SQLITE_IOERR_TRUNCATE);
}

static int file_sync(sqlite3_file *base, int flags)
{
    (void)flags;
    struct vfs_file *file = file_of(base);
    struct sq_env *env = file->env;
    bool is_skipped =
        (PLANTED(env, JOURNAL_NOT_SYNCED) && strstr(file->name, "-journal") != NULL) ||
        (PLANTED(env, WAL_NOT_SYNCED) && strstr(file->name, "-wal") != NULL);
    int code = is_skipped ? SQLITE_OK
                          : outcome(file, env->disk->sync(env, file->file), SQLITE_IOERR_FSYNC);
    if (code != SQLITE_OK || !file->is_name_unsynced) {
        return code;
    }
    (void)outcome(file, env->disk->sync_dir(env), SQLITE_IOERR_DIR_FSYNC);
    file->is_name_unsynced = false;
    return SQLITE_OK;
}

static int file_size(sqlite3_file *base, sqlite3_int64 *size)
{
    struct vfs_file *file = file_of(base);
    uint64_t bytes = 0;
    enum sq_status status = file->env->disk->size(file->env, file->file, &bytes);
    *size = (sqlite3_int64)bytes;
    return outcome(file, status, SQLITE_IOERR_FSTAT);
}

static int file_lock(sqlite3_file *base, int lock)
{
    struct vfs_file *file = file_of(base);
    const int code = locks_raise(&file->locks, lock);
    step_aside(file);
    return code;
}

static int file_unlock(sqlite3_file *base, int lock)
{
    struct vfs_file *file = file_of(base);
    locks_lower(&file->locks, lock);
    step_aside(file);
    return SQLITE_OK;
}

static int file_check_reserved_lock(sqlite3_file *base, int *is_reserved)
{
    struct vfs_file *file = file_of(base);
    *is_reserved = locks_are_reserved(&file->locks);
    step_aside(file);
    return SQLITE_OK;
}

/* Negative asks, 0 and 1 set. */
static void control_flag(bool *flag, int *argument)
{
    if (*argument < 0) {
        *argument = *flag;
    } else {
        *flag = *argument != 0;
    }
}

static int file_control(sqlite3_file *base, int operation, void *argument)
{
    struct vfs_file *file = file_of(base);
    switch (operation) {
    case SQLITE_FCNTL_LOCKSTATE:
        *(int *)argument = file->locks.level;
        return SQLITE_OK;
    case SQLITE_FCNTL_LAST_ERRNO:
        *(int *)argument = (int)file->last_failure;
        return SQLITE_OK;
    case SQLITE_FCNTL_PERSIST_WAL:
        control_flag(&file->persist_wal, argument);
        return SQLITE_OK;
    case SQLITE_FCNTL_POWERSAFE_OVERWRITE:
        control_flag(&file->powersafe_overwrite, argument);
        return SQLITE_OK;
    case SQLITE_FCNTL_VFSNAME:
        *(char **)argument = sqlite3_mprintf("%s", VFS_NAME);
        return SQLITE_OK;
    case SQLITE_FCNTL_HAS_MOVED:
        *(int *)argument = 0;
        return SQLITE_OK;
    case SQLITE_FCNTL_SIZE_HINT: /* allowed to do nothing */
        return SQLITE_OK;
    default:
        return SQLITE_NOTFOUND;
    }
}

static int file_sector_size(sqlite3_file *base)
{
    (void)base;
    return SECTOR_BYTES;
}

static int file_characteristics(sqlite3_file *base)
{
    return file_of(base)->powersafe_overwrite ? SQLITE_IOCAP_POWERSAFE_OVERWRITE : 0;
}

/* ---------------------------------------------------------------------- WAL index */

static int file_shm_map(sqlite3_file *base, int region, int size, int extend,
                        void volatile **pointer)
{
    struct vfs_file *file = file_of(base);
    return locks_index_map(file->env, &file->locks, (uint32_t)region, (size_t)size, extend != 0,
                           pointer);
}

static int file_shm_lock(sqlite3_file *base, int offset, int count, int flags)
{
    struct vfs_file *file = file_of(base);
    const int code = locks_index_change(&file->locks, (uint32_t)offset, (uint32_t)count, flags);
    step_aside(file);
    return code;
}

/* Orders what processors see of each other: there one may have gone on, and another not yet. */
static void file_shm_barrier(sqlite3_file *base)
{
    step_aside(file_of(base));
}

static int file_shm_unmap(sqlite3_file *base, int is_deleted)
{
    (void)is_deleted; /* an index without users is gone in any case */
    struct vfs_file *file = file_of(base);
    locks_index_unmap(file->env, &file->locks);
    step_aside(file);
    return SQLITE_OK;
}

/* Pages are not mapped into memory, so SQLite reads them. */
static int file_fetch(sqlite3_file *base, sqlite3_int64 offset, int size, void **pages)
{
    (void)base, (void)offset, (void)size;
    *pages = NULL;
    return SQLITE_OK;
}

/* A system call where the VFS offers mapped pages, whether or not there are any. */
static int file_unfetch(sqlite3_file *base, sqlite3_int64 offset, void *pages)
{
    (void)offset, (void)pages;
    step_aside(file_of(base));
    return SQLITE_OK;
}

static int file_close(sqlite3_file *base)
{
    struct vfs_file *file = file_of(base);
    locks_close(file->env, &file->locks);
    file->env->disk->close(file->env, file->file);
    if (file->is_removed_at_close) {
        (void)file->env->disk->remove(file->env, file->name);
    }
    seeded_afresh();
    base->pMethods = NULL;
    return SQLITE_OK;
}

static const sqlite3_io_methods file_methods = {
    .iVersion = 3,
    .xClose = file_close,
    .xRead = file_read,
    .xWrite = file_write,
    .xTruncate = file_truncate,
    .xSync = file_sync,
    .xFileSize = file_size,
    .xLock = file_lock,
    .xUnlock = file_unlock,
    .xCheckReservedLock = file_check_reserved_lock,
    .xFileControl = file_control,
    .xSectorSize = file_sector_size,
    .xDeviceCharacteristics = file_characteristics,
    .xShmMap = file_shm_map,
    .xShmLock = file_shm_lock,
    .xShmBarrier = file_shm_barrier,
    .xShmUnmap = file_shm_unmap,
    .xFetch = file_fetch,
    .xUnfetch = file_unfetch,
};

/* ---------------------------------------------------------------------- file system */

/* The VFS that was the default before; serves the process outside of nodes. */
static sqlite3_vfs *outer_of(const sqlite3_vfs *vfs)
{
    return vfs->pAppData;
}

static int vfs_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *base, int flags,
                    int *flags_out)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xOpen(outer_of(vfs), name, base, flags, flags_out);
    }
    struct vfs_file *file = (struct vfs_file *)base;
    memset(file, 0, sizeof(*file));
    file->env = env;
    if (name == NULL) {
        snprintf(file->name, sizeof(file->name), "squall-temp-%016llx",
                 (unsigned long long)env->rand->u64(env));
    } else {
        int length = snprintf(file->name, sizeof(file->name), "%s", name);
        if (length <= 0 || length > NAME_BYTES_MAX) {
            return SQLITE_CANTOPEN;
        }
    }
    uint32_t how = ((flags & SQLITE_OPEN_CREATE) != 0 ? SQ_OPEN_CREATE : 0) |
                   ((flags & SQLITE_OPEN_EXCLUSIVE) != 0 ? SQ_OPEN_EXCLUSIVE : 0);
    enum sq_status status = env->disk->open(env, file->name, how, &file->file);
    file->databases = locks_of(env);
    int code = outcome(file, status, SQLITE_CANTOPEN);
    if (code != SQLITE_OK) {
        return code;
    }
    int journals = SQLITE_OPEN_MAIN_JOURNAL | SQLITE_OPEN_SUPER_JOURNAL | SQLITE_OPEN_WAL;
    file->is_name_unsynced = (flags & SQLITE_OPEN_CREATE) != 0 && (flags & journals) != 0;
    file->is_removed_at_close = (flags & SQLITE_OPEN_DELETEONCLOSE) != 0;
    file->powersafe_overwrite =
        sqlite3_uri_boolean((flags & SQLITE_OPEN_URI) != 0 ? name : NULL, "psow", 1) != 0;
    if ((flags & SQLITE_OPEN_MAIN_DB) != 0) {
        locks_open(env, file->name, &file->locks);
    }
    base->pMethods = &file_methods;
    if (flags_out != NULL) {
        *flags_out = flags;
    }
    return SQLITE_OK;
}

static int vfs_delete(sqlite3_vfs *vfs, const char *name, int sync_directory)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xDelete(outer_of(vfs), name, sync_directory);
    }
    enum sq_status status = env->disk->remove(env, name);
    seeded_afresh();
    if (status != SQ_OK) {
        return status == SQ_E_NOENT ? SQLITE_IOERR_DELETE_NOENT : SQLITE_IOERR_DELETE;
    }
    if (sync_directory != 0) {
        status = env->disk->sync_dir(env);
        seeded_afresh();
    }
    return status == SQ_OK ? SQLITE_OK : SQLITE_IOERR_DIR_FSYNC;
}

static int vfs_access(sqlite3_vfs *vfs, const char *name, int flags, int *result)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xAccess(outer_of(vfs), name, flags, result);
    }
    *result = env->disk->exists(env, name);
    seeded_afresh();
    if (*result == 0 || flags != SQLITE_ACCESS_EXISTS) {
        return SQLITE_OK;
    }
    sq_file file = 0;
    uint64_t size = 0;
    enum sq_status status = env->disk->open(env, name, 0, &file);
    if (status == SQ_OK) {
        status = env->disk->size(env, file, &size);
        env->disk->close(env, file);
    }
    seeded_afresh();
    *result = size > 0;
    return status == SQ_OK || status == SQ_E_NOENT ? SQLITE_OK : SQLITE_IOERR_ACCESS;
}

static int vfs_full_pathname(sqlite3_vfs *vfs, const char *name, int size, char *result)
{
    if (sq_env_current() == NULL) {
        return outer_of(vfs)->xFullPathname(outer_of(vfs), name, size, result);
    }
    int length = snprintf(result, (size_t)size, "%s", name);
    return length >= 0 && length < size ? SQLITE_OK : SQLITE_CANTOPEN;
}

static int vfs_randomness(sqlite3_vfs *vfs, int size, char *data)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xRandomness(outer_of(vfs), size, data);
    }
    env->rand->fill(env, data, (size_t)size);
    return size;
}

static int vfs_sleep(sqlite3_vfs *vfs, int microseconds)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xSleep(outer_of(vfs), microseconds);
    }
    env->clock->sleep(env, (sq_time)microseconds * 1000);
    seeded_afresh();
    return microseconds;
}

static int vfs_time_milliseconds(sqlite3_vfs *vfs, sqlite3_int64 *now)
{
    struct sq_env *env = sq_env_current();
    if (env == NULL) {
        return outer_of(vfs)->xCurrentTimeInt64(outer_of(vfs), now);
    }
    /* Julian day 2440587.5 is 1970-01-01. */
    *now = INT64_C(210866760000000) + env->clock->realtime(env) / 1000000;
    return SQLITE_OK;
}

static int vfs_time_days(sqlite3_vfs *vfs, double *now)
{
    sqlite3_int64 milliseconds = 0;
    int code = vfs_time_milliseconds(vfs, &milliseconds);
    *now = (double)milliseconds / 86400000.0;
    return code;
}

static int vfs_last_error(sqlite3_vfs *vfs, int size, char *text)
{
    if (sq_env_current() == NULL) {
        return outer_of(vfs)->xGetLastError(outer_of(vfs), size, text);
    }
    if (size > 0) {
        text[0] = '\0';
    }
    return 0;
}

/* ---------------------------------------------------------------------- public */

/* Ends the program unless a step of the configuration succeeded. */
static void require(int code, const char *step)
{
    if (code != SQLITE_OK) {
        fprintf(stderr,
                "SQLite rejected '%s' (code %d). Call vfs_prepare before any other use of SQLite\n",
                step, code);
        abort();
    }
}

void vfs_prepare(void)
{
    static bool is_prepared = false; /* library configuration: the same for all worlds */
    static sqlite3_vfs vfs = {
        .iVersion = 2,
        .mxPathname = 512,
        .zName = VFS_NAME,
        .xOpen = vfs_open,
        .xDelete = vfs_delete,
        .xAccess = vfs_access,
        .xFullPathname = vfs_full_pathname,
        .xRandomness = vfs_randomness,
        .xSleep = vfs_sleep,
        .xCurrentTime = vfs_time_days,
        .xGetLastError = vfs_last_error,
        .xCurrentTimeInt64 = vfs_time_milliseconds,
    };
    static const sqlite3_mem_methods heap = {
        heap_alloc,    heap_free, heap_realloc,  heap_size,
        heap_round_up, heap_init, heap_shutdown, NULL,
    };
    if (is_prepared) {
        return;
    }
    assert(sq_env_current() == NULL);
    require(sqlite3_config(SQLITE_CONFIG_SINGLETHREAD), "single thread");
    require(sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0), "no memory statistics");
    require(sqlite3_config(SQLITE_CONFIG_MALLOC, &heap), "heap");
    require(sqlite3_initialize(), "initialize");
    sqlite3_vfs *outer = sqlite3_vfs_find(NULL);
    assert(outer != NULL);
    vfs.pAppData = outer;
    vfs.szOsFile = (int)sizeof(struct vfs_file);
    if (vfs.szOsFile < outer->szOsFile) {
        vfs.szOsFile = outer->szOsFile;
    }
    if (vfs.mxPathname < outer->mxPathname) {
        vfs.mxPathname = outer->mxPathname;
    }
    require(sqlite3_vfs_register(&vfs, 1), "registration of the VFS");
    is_prepared = true;
}

uint64_t vfs_read_failures(struct sq_env *env)
{
    const uint64_t *count = *read_failures(env);
    return count != NULL ? *count : 0;
}

void vfs_enter(void)
{
    assert(sq_env_current() != NULL);
    seeded_afresh();
}
