/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checkpoint and backup loops. Pauses are uniform between zero and twice the interval, so that the
 * rounds of several connections overlap. A backup copies PAGES pages per step and lets other
 * connections run in between. If one of them writes, SQLite restarts the backup
 * (sqlite.org/backup.html). */
#include "upkeep.h"
#include "vfs.h"

#include <sqlite3.h>

#define BACKUP "backup.db"

enum {
    PAGES = 256,
    STEP_NS = 250000, /* between two steps */
};

static void rest(struct sq_env *env, sq_time interval)
{
    env->clock->sleep(env, (sq_time)env->rand->below(env, 2 * (uint64_t)interval));
    vfs_enter();
}

void upkeep_checkpoint(struct sq_env *env, void *upkeep)
{
    const struct upkeep *self = upkeep;
    sqlite3 *db = kv_connection(self->kv);
    for (;;) {
        rest(env, self->interval);
        int code = sqlite3_wal_checkpoint_v2(db, NULL, SQLITE_CHECKPOINT_PASSIVE, NULL, NULL);
        if (code != SQLITE_OK && code != SQLITE_BUSY) {
            env->trace->log(env, "checkpoint: %s", sqlite3_errmsg(db));
        }
    }
}

/* Copies all pages; SQLITE_DONE when the copy is whole. */
static int copy(struct sq_env *env, sqlite3 *source, sqlite3 *target)
{
    sqlite3_backup *backup = sqlite3_backup_init(target, "main", source, "main");
    if (backup == NULL) {
        return sqlite3_errcode(target);
    }
    int code = SQLITE_OK;
    while (code == SQLITE_OK || code == SQLITE_BUSY || code == SQLITE_LOCKED) {
        code = sqlite3_backup_step(backup, PAGES);
        if (code != SQLITE_DONE) {
            env->clock->sleep(env, STEP_NS);
            vfs_enter();
        }
    }
    (void)sqlite3_backup_finish(backup);
    return code;
}

static void examine(struct sq_env *env)
{
    const struct kv_options options = {.journal = KV_JOURNAL_DELETE};
    char message[KV_MESSAGE_SIZE];
    struct kv *kv = NULL;
    enum sq_status status = kv_open(env, BACKUP, &options, &kv, message);
    if (status == SQ_OK) {
        status = kv_examine(kv, message);
    }
    kv_close(kv);
    if (status == SQ_OK || status == SQ_E_INVALID) {
        env->trace->see(env, SQ_SEE_INTEGRITY, status == SQ_OK, 0, 0,
                        status == SQ_OK ? NULL : message);
    }
}

void upkeep_back_up(struct sq_env *env, void *upkeep)
{
    const struct upkeep *self = upkeep;
    sqlite3 *source = kv_connection(self->kv);
    for (;;) {
        rest(env, self->interval);
        sqlite3 *target = NULL;
        int code =
            sqlite3_open_v2(BACKUP, &target, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE, VFS_NAME);
        if (code == SQLITE_OK) {
            code = copy(env, source, target);
        }
        (void)sqlite3_close(target);
        if (code == SQLITE_DONE) {
            examine(env);
        } else {
            env->trace->log(env, "backup: %s", sqlite3_errstr(code));
        }
    }
}
