/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Background maintenance of a database: checkpoints and backups. Each task has its own fiber and
 * connection, separate from those that serve requests, and runs until the node ends. */
#ifndef SQUALL_MODELS_SQLITE_UPKEEP_H
#define SQUALL_MODELS_SQLITE_UPKEEP_H

#include "kv.h"

struct upkeep {
    struct kv *kv;
    sq_time interval; /* mean pause between two rounds; > 0 */
};

/* Repeatedly runs a PASSIVE checkpoint, which copies as much of the WAL as it can without waiting.
 * This imitates a WAL replicator, or a thread that keeps checkpoints off the commit path. */
void upkeep_checkpoint(struct sq_env *env, void *upkeep);

/* Copies the database to `backup.db` with SQLite's online backup, checks the copy's integrity, and
 * reports INTEGRITY to the checkers. */
void upkeep_back_up(struct sq_env *env, void *upkeep);

#endif
