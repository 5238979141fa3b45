/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A VFS for one connection. Reads go to the simulated disk while the simulation is paused. A file
 * is copied before SQLite writes to it. The connection has exclusive access, so it keeps the WAL
 * index in its own memory and needs no shared memory. Temporary tables stay in memory.
 *
 * Each connection registers its own VFS, because SQLite gives a VFS no other way to identify the
 * caller. */
#include "analysis/check/database.h"

#include "sim/base/base.h"
#include "sim/base/time.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define COPY_BYTES_MAX  (UINT64_C(1) << 30)
#define JULIAN_DAY_1970 INT64_C(210866760000000) /* ms */

struct open_file {
    sqlite3_file base; /* first: SQLite casts */
    struct database *database;
    struct database_file *file;
};

/* ---------------------------------------------------------------------- files */

static const struct sq_disks *disks_of(const struct database *database)
{
    return database->look->disks;
}

static struct database_file *find_file(struct database *database, const char *name)
{
    for (uint32_t i = 0; i < database->file_count; i++) {
        if (strcmp(database->files[i].name, name) == 0) {
            return &database->files[i];
        }
    }
    if (database->file_count == DATABASE_FILES_MAX || strlen(name) >= sizeof(database->name)) {
        return NULL;
    }
    struct database_file *file = &database->files[database->file_count++];
    const uint64_t size =
        disks_of(database)->size(disks_of(database)->context, database->node, name);
    *file = (struct database_file){.is_there = size != UINT64_MAX, .size = size};
    snprintf(file->name, sizeof(file->name), "%s", name);
    return file;
}

static uint64_t read_file(const struct database *database, const struct database_file *file,
                          uint64_t offset, void *data, uint64_t size)
{
    if (!file->is_copy) {
        const struct sq_disks *disks = disks_of(database);
        return disks->read(disks->context, database->node, file->name, offset, data, size);
    }
    const uint64_t left = offset < file->size ? file->size - offset : 0;
    const uint64_t got = size < left ? size : left;
    if (got > 0) {
        memcpy(data, file->data + offset, got);
    }
    return got;
}

/* Makes the file a private copy of the given size, padded with zeros. */
static bool own_file(const struct database *database, struct database_file *file, uint64_t size)
{
    const uint64_t bytes = file->size > size ? file->size : size;
    if (file->is_copy && bytes <= file->room) {
        return true;
    }
    const uint64_t room = 2 * bytes + 4096;
    uint8_t *data = bytes <= COPY_BYTES_MAX ? sqlite3_realloc64(file->data, room) : NULL;
    if (data == NULL) {
        return false;
    }
    const uint64_t kept = file->is_copy ? file->size : read_file(database, file, 0, data, bytes);
    memset(data + kept, 0, room - kept);
    file->data = data;
    file->room = room;
    file->is_copy = true;
    return true;
}

static int file_read(sqlite3_file *base, void *data, int size, sqlite3_int64 offset)
{
    const struct open_file *open = (struct open_file *)base;
    const uint64_t got =
        read_file(open->database, open->file, (uint64_t)offset, data, (uint64_t)size);
    if (got == (uint64_t)size) {
        return SQLITE_OK;
    }
    memset((char *)data + got, 0, (size_t)size - got);
    return SQLITE_IOERR_SHORT_READ;
}

static int file_write(sqlite3_file *base, const void *data, int size, sqlite3_int64 offset)
{
    const struct open_file *open = (struct open_file *)base;
    struct database_file *file = open->file;
    const uint64_t end = (uint64_t)offset + (uint64_t)size;
    if (!own_file(open->database, file, end)) {
        return SQLITE_FULL;
    }
    memcpy(file->data + offset, data, (size_t)size);
    file->size = end > file->size ? end : file->size;
    return SQLITE_OK;
}

static int file_truncate(sqlite3_file *base, sqlite3_int64 size)
{
    const struct open_file *open = (struct open_file *)base;
    struct database_file *file = open->file;
    if (!own_file(open->database, file, (uint64_t)size)) {
        return SQLITE_FULL;
    }
    memset(file->data + size, 0, file->room - (uint64_t)size);
    file->size = (uint64_t)size;
    return SQLITE_OK;
}

static int file_size(sqlite3_file *base, sqlite3_int64 *size)
{
    *size = (sqlite3_int64)((const struct open_file *)base)->file->size;
    return SQLITE_OK;
}

static int file_close(sqlite3_file *base)
{
    base->pMethods = NULL;
    return SQLITE_OK;
}

static int do_nothing(sqlite3_file *, int)
{
    return SQLITE_OK;
}

/* The process that had locks is not there. */
static int find_no_lock(sqlite3_file *, int *is_reserved)
{
    *is_reserved = 0;
    return SQLITE_OK;
}

static int control_nothing(sqlite3_file *, int, void *)
{
    return SQLITE_NOTFOUND;
}

static int sector_size(sqlite3_file *)
{
    return 4096;
}

static int characteristics(sqlite3_file *)
{
    return 0;
}

/* Version 1: neither a shared index nor mapped pages. */
static const sqlite3_io_methods file_methods = {
    .iVersion = 1,
    .xClose = file_close,
    .xRead = file_read,
    .xWrite = file_write,
    .xTruncate = file_truncate,
    .xSync = do_nothing,
    .xFileSize = file_size,
    .xLock = do_nothing,
    .xUnlock = do_nothing,
    .xCheckReservedLock = find_no_lock,
    .xFileControl = control_nothing,
    .xSectorSize = sector_size,
    .xDeviceCharacteristics = characteristics,
};

/* ---------------------------------------------------------------------- file system */

static int vfs_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *base, int flags,
                    int *flags_out)
{
    struct open_file *open = (struct open_file *)base;
    struct database_file *file = name == NULL ? NULL : find_file(vfs->pAppData, name);
    base->pMethods = NULL;
    if (file == NULL || (!file->is_there && (flags & SQLITE_OPEN_CREATE) == 0)) {
        return SQLITE_CANTOPEN;
    }
    if (!file->is_there) {
        sqlite3_free(file->data);
        file->data = NULL;
        file->room = 0;
        file->size = 0;
        file->is_there = true;
        file->is_copy = true;
    }
    *open = (struct open_file){{&file_methods}, vfs->pAppData, file};
    if (flags_out != NULL) {
        *flags_out = flags;
    }
    return SQLITE_OK;
}

static int vfs_delete(sqlite3_vfs *vfs, const char *name, int)
{
    struct database_file *file = find_file(vfs->pAppData, name);
    if (file == NULL || !file->is_there) {
        return SQLITE_IOERR_DELETE_NOENT;
    }
    file->is_there = false;
    return SQLITE_OK;
}

/* SQLite's own VFS does not see empty files either. */
static int vfs_access(sqlite3_vfs *vfs, const char *name, int flags, int *result)
{
    const struct database_file *file = find_file(vfs->pAppData, name);
    *result = file != NULL && file->is_there && (flags != SQLITE_ACCESS_EXISTS || file->size > 0);
    return SQLITE_OK;
}

static int vfs_full_pathname(sqlite3_vfs *, const char *name, int size, char *result)
{
    const int length = snprintf(result, (size_t)size, "%s", name);
    return length >= 0 && length < size ? SQLITE_OK : SQLITE_CANTOPEN;
}

static int vfs_randomness(sqlite3_vfs *, int size, char *data)
{
    memset(data, 0, (size_t)size);
    return size;
}

static int vfs_sleep(sqlite3_vfs *, int microseconds)
{
    return microseconds;
}

static int vfs_time_milliseconds(sqlite3_vfs *vfs, sqlite3_int64 *now)
{
    const struct database *database = vfs->pAppData;
    *now = JULIAN_DAY_1970 +
           (TIME_EPOCH_NS + database->date_shift_ns + database->look->time) / 1000000;
    return SQLITE_OK;
}

static int vfs_time_days(sqlite3_vfs *vfs, double *now)
{
    sqlite3_int64 milliseconds = 0;
    const int code = vfs_time_milliseconds(vfs, &milliseconds);
    *now = (double)milliseconds / 86400000.0;
    return code;
}

static int vfs_last_error(sqlite3_vfs *, int size, char *text)
{
    if (size > 0) {
        text[0] = '\0';
    }
    return 0;
}

/* ---------------------------------------------------------------------- opening */

static bool is_database(const struct database *database, const char *name)
{
    static const char magic[16] = "SQLite format 3"; /* with its NUL */
    char start[sizeof(magic)];
    const struct sq_disks *disks = disks_of(database);
    return disks->read(disks->context, database->node, name, 0, start, sizeof(start)) ==
               sizeof(start) &&
           memcmp(start, magic, sizeof(start)) == 0;
}

/* The only database of the node. */
static bool find_database(struct database *database, struct err *err)
{
    const struct sq_disks *disks = disks_of(database);
    database->name[0] = '\0';
    for (uint32_t i = 0;; i++) {
        const char *name = disks->list(disks->context, database->node, i);
        if (name == NULL) {
            break;
        }
        if (!is_database(database, name)) {
            continue;
        }
        if (database->name[0] != '\0') {
            return err_set(
                err, ERR_INPUT,
                "found several databases, including '%s' and '%s'. Select one with 'database'",
                database->name, name);
        }
        snprintf(database->name, sizeof(database->name), "%s", name);
    }
    return database->name[0] != '\0' || err_set(err, ERR_INPUT, "no SQLite database was found");
}

static bool name_database(struct database *database, const char *file, struct err *err)
{
    const struct sq_disks *disks = disks_of(database);
    if (disks->size(disks->context, database->node, file) == UINT64_MAX) {
        return err_set(err, ERR_INPUT, "file '%s' does not exist", file);
    }
    snprintf(database->name, sizeof(database->name), "%s", file);
    return true;
}

static void make_vfs(struct database *database)
{
    snprintf(database->vfs_name, sizeof(database->vfs_name), "look-%" PRIxPTR, (uintptr_t)database);
    database->vfs = (sqlite3_vfs){
        .iVersion = 2,
        .szOsFile = sizeof(struct open_file),
        .mxPathname = sizeof(database->name) + 16, /* "-journal" */
        .zName = database->vfs_name,
        .pAppData = database,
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
}

bool database_open(struct database *database, const struct sq_look *look, sq_node node,
                   const char *file, struct err *err)
{
    ASSERT(look->disks != NULL);
    ASSERT(sq_env_current() == NULL); /* SQLite's memory would be the node's */
    *database = (struct database){.look = look, .node = node};
    if (file != NULL ? !name_database(database, file, err) : !find_database(database, err)) {
        return false;
    }
    make_vfs(database);
    sqlite3_vfs_register(&database->vfs, 0);
    const int code = sqlite3_open_v2(database->name, &database->connection, SQLITE_OPEN_READWRITE,
                                     database->vfs_name);
    if (code != SQLITE_OK) {
        err_set(err, ERR_INPUT, "'%s' cannot be opened: %s", database->name, sqlite3_errstr(code));
        database_close(database);
        return false;
    }
    sqlite3_db_config(database->connection, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
    sqlite3_exec(database->connection, "PRAGMA locking_mode=EXCLUSIVE; PRAGMA temp_store=MEMORY",
                 NULL, NULL, NULL);
    return true;
}

void database_close(struct database *database)
{
    sqlite3_close(database->connection);
    database->connection = NULL;
    sqlite3_vfs_unregister(&database->vfs);
    for (uint32_t i = 0; i < database->file_count; i++) {
        sqlite3_free(database->files[i].data);
    }
    database->file_count = 0;
}
