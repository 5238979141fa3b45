/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Freshness: is a results file older than the shards in its directory? The answer comes from the
 * content of the files, so copying or touching them changes nothing. */
#ifndef SQUALL_CAMPAIGN_FRESHNESS_H
#define SQUALL_CAMPAIGN_FRESHNESS_H

#include "analysis/results/results.h"
#include "sim/base/arena.h"
#include "sim/base/vec.h"

/* Identifies the content of a results file or shard. */
struct stamp {
    const char *path;
    const char *problem; /* why the file is unusable; NULL: it is usable */
    enum err_code code;  /* the problem's error code */
    struct err_kind kind;
    uint64_t campaign;   /* hash of the scenario, settings, seeds and build; 0: none is stored */
    uint64_t content;    /* hash of the campaign and all runs */
    uint64_t invocation; /* hash of the content and the last `squall run` on the file */
    char started_at[32]; /* start of the newest `squall run` */
    uint32_t index;      /* the shard of the last `squall run` */
    uint32_t of;
    bool has_only_shards; /* no unsharded `squall run` wrote to it */
};

/* Appends the paths (const char *) of DIRECTORY/shard-I-of-N/results.sqlite. */
void freshness_find_shards(const char *directory, struct arena *arena, struct vec *paths);

/* Never fails: an unreadable file gets a `problem`. */
void stamp_read(struct stamp *stamp, const char *path, struct arena *arena);

/* Was `shard` written after `results`, whose stamp is `own`? `is_sibling`: the shard is in the
 * directory of `results`. */
bool freshness_is_newer(const struct stamp *shard, bool is_sibling, struct results *results,
                        const struct stamp *own);

/* Records in `results` that it is at least as new as these shards (struct stamp). */
[[nodiscard]] bool freshness_record(struct results *results, const struct vec *shards,
                                    struct err *err);
/* The same for all shards in `directory`. */
[[nodiscard]] bool freshness_record_directory(struct results *results, const char *directory,
                                              struct err *err);

/* Returns why the results file at `path` is stale and how to update it. NULL: it is current.
 * Also records that text as a warning, which the caller prints. */
const char *freshness_check(const char *path, struct arena *arena);

#endif
