/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of an export. It is private to disk_history.c and disk_history_commit.c. */
#ifndef SQUALL_SIM_DEBUG_DISK_HISTORY_STATE_H
#define SQUALL_SIM_DEBUG_DISK_HISTORY_STATE_H

#include "sim/debug/cause.h"
#include "sim/debug/git_bare.h"
#include "sim/debug/git_import.h"

#define WHOLE_BYTES 65536 /* a file up to this size is a file */
#define PART_BYTES  16384
#define PARTS_MAX   (DISK_HISTORY_FILE_BYTES / PART_BYTES)
#define NAME_BYTES  256
#define FILES_MAX   (UINT32_C(1) << 24)
#define GAUGES_MAX  10000
#define WORDS_BYTES 4096 /* limit of one event's description */

/* A file as the last commit of a branch has it. */
struct kept {
    char name[NAME_BYTES];
    struct vec parts; /* uint64_t: their hashes */
    uint64_t size;
    uint64_t version;
    uint64_t from; /* bytes that may have changed since */
    uint64_t to;
    bool is_there;
    bool is_split;
    bool is_touched;
};

struct branch {
    const char *name;
    bool is_durable;
    bool has_commit;
    bool is_open;       /* a commit is being written */
    struct text events; /* the current event's changes, one per line */
    struct map by_name; /* hash -> struct kept *; collisions are ignored */
    struct vec touched; /* struct kept * */
    struct vec free;    /* the same, for other files */
};

struct gauge {
    char name[NAME_BYTES];
    uint64_t value;
};

struct export;

struct recorded {
    struct disk_filter filter; /* first */
    struct export *export;
    const struct node *node;
    struct git_import import;
    struct branch main;
    struct branch durable;
    struct cause cause;
    struct vec gauges; /* struct gauge */
    bool has_new_gauges;
    bool is_lively;                  /* a lifecycle event: commit even if no file has changed */
    bool is_other;                   /* any file may have changed */
    bool is_synced;                  /* the medium may have more than before */
    char failed[GIT_BARE_NAME_SIZE]; /* HEAD of its own repository before the failure, or "" */
    bool is_own; /* its process keeps a repository, which is exported unchanged */
    bool is_raw; /* the power failed, and no process has looked at the disk since */
};

struct export
{
    struct trace_sink sink; /* first */
    struct world *world;
    const struct disk_history_order *order;
    struct recorded *nodes;
    struct node_set awake; /* something happened to them */
    bool is_on;
    struct text path; /* scratch */
    uint8_t data[WHOLE_BYTES];
    struct err *err;
};

void export_touch_all(struct recorded *recorded);
/* "author" or "tagger", with the time that a node's clock has when nothing is wrong with it. */
void export_write_who(const struct recorded *recorded, const char *role, const char *who);
bool export_take_all(struct export *export);

#endif
