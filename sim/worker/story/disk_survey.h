/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Watches all disks of a run. It lists the calls that change them, the damage that faults do, and
 * the course of the run: boots, crashes and new leaders. In a rerun it also repairs chosen damage.
 */
#ifndef SQUALL_WORKER_DISK_SURVEY_H
#define SQUALL_WORKER_DISK_SURVEY_H

#include "sim/base/map.h"
#include "sim/core/world.h"
#include "sim/host/disk/disk_watch.h"

#define SURVEY_NONE      UINT32_MAX
#define SURVEY_CALLS_MAX (UINT32_C(1) << 19)

#define SURVEY_OPERATION_MAP(X)                                                                    \
    X(SURVEY_WRITE, "write")                                                                       \
    X(SURVEY_TRUNCATE, "truncate")                                                                 \
    X(SURVEY_CREATE, "create")                                                                     \
    X(SURVEY_RENAME, "rename")                                                                     \
    X(SURVEY_UNLINK, "unlink")                                                                     \
    X(SURVEY_FSYNC, "fsync")                                                                       \
    X(SURVEY_FSYNC_DIRECTORY, "fsync-directory")                                                   \
    X(SURVEY_ALLOCATE, "fallocate")                                                                \
    X(SURVEY_OPEN, "open")                                                                         \
    X(SURVEY_READ, "read")

enum survey_operation {
#define SURVEY_OPERATION_ENUM(code, name) code,
    SURVEY_OPERATION_MAP(SURVEY_OPERATION_ENUM)
#undef SURVEY_OPERATION_ENUM
};

/* A call that changes or syncs a disk, or that a fault has hit. */
struct survey_call {
    int64_t at_ns;
    const char *path;    /* "": the root directory */
    const char *path_to; /* of a rename; else NULL */
    uint64_t serial;     /* of the inode; 0: none */
    uint64_t offset;     /* a truncation: the new size */
    uint64_t size;       /* a truncation or unlink: the old size */
    uint64_t cut;        /* of a short write: the bytes written; else 0 */
    uint32_t node;
    uint32_t life; /* the node's incarnation */
    uint32_t disk;
    /* The first of the short writes that this write continues, or the first write that this sync
     * covers. Otherwise the call's own index. */
    uint32_t first;
    enum survey_operation operation;
    enum sq_status status;
    bool is_ignored; /* a sync that the disk acknowledged, but did not perform */
    bool overwrites; /* a write that begins before the end of its file */
    bool is_lost;    /* in a power loss */
};

#define SURVEY_FATE_MAP(X)                                                                         \
    X(SURVEY_UNDONE, "undone")                                                                     \
    X(SURVEY_TORN, "torn")                                                                         \
    X(SURVEY_FAILED, "failed")                                                                     \
    X(SURVEY_SHORT, "short")                                                                       \
    X(SURVEY_CORRUPTED, "corrupted")                                                               \
    /* A truncation, unlink, overwrite or new file shortly before its node went down. */           \
    X(SURVEY_INTERRUPTED, "interrupted")

enum survey_fate {
#define SURVEY_FATE_ENUM(code, name) code,
    SURVEY_FATE_MAP(SURVEY_FATE_ENUM)
#undef SURVEY_FATE_ENUM
};

struct survey_damage {
    struct survey_call call;
    uint32_t index;      /* of the call; SURVEY_NONE: none made it, as with a memory mapping */
    uint32_t call_count; /* when the damage was done */
    uint32_t life;       /* of the node, at that time */
    enum survey_fate fate;
    int64_t at_ns;
    uint64_t key;      /* identifies it in a rerun */
    uint64_t incident; /* one power loss, the faulty calls of one life, or all flips of a node */
    bool is_void;      /* a short write that the program has continued */
    bool is_exposed;   /* an unsynced write that a failed sync has discarded, not a power loss */
};

/* A boot, the end of a process, or a new leader. */
struct survey_mark {
    int64_t at_ns;
    uint32_t node;
    uint32_t life;
    enum sq_life what; /* SQ_LIFE_READY: the node has become the leader */
    /* Of an end, it includes the node's last disk call and all acknowledged writes. */
    uint64_t hash;
};

enum survey_remedy {
    SURVEY_SPARE,   /* it survives. A failed write or sync stores its data, but still fails */
    SURVEY_SUCCEED, /* a failed call succeeds */
};

/* What a rerun changes. */
struct survey_repair {
    const struct disk_survey *original;
    struct map remedies; /* key of a damage -> enum survey_remedy */
    /* At the node's boot after `life`, the file of this call returns to its state before the call.
     */
    uint32_t reverted;
    uint32_t life;
};

struct survey_node {
    uint64_t last_call; /* hash */
    uint32_t hits;      /* faulty calls in this life */
    uint32_t flips;
    bool is_leader;
};

struct disk_survey {
    struct trace_sink sink; /* first */
    struct world *world;
    const struct survey_repair *repair; /* NULL: this is the original run */
    /* Not 0: the faults and loads end at the mark with this number, from 1, and the final reads
     * follow. The caller sets it after disk_survey_begin. */
    uint32_t cut;
    struct arena arena;
    struct vec disks;   /* struct survey_disk *: those of the nodes, then the shared volumes */
    struct vec calls;   /* struct survey_call */
    struct vec damages; /* struct survey_damage, in order of time */
    struct vec marks;   /* struct survey_mark */
    struct map paths;   /* hash -> text in the arena */
    struct map origins; /* hash of an unsynced operation -> index of its call */
    struct map times;   /* the same -> its time, if it has no call */
    struct map dirty;   /* hash of a file -> index of the first write since its last sync */
    struct map shorts;  /* hash of a file -> index of the damage, if its last write was short */
    struct map streams; /* hash of a power loss -> the disk's struct rng before it */
    struct survey_node *nodes;
    uint64_t acknowledged;     /* hash of the set of acknowledged writes */
    int64_t latest_invoked_ns; /* among those */
    uint32_t powerless;        /* the node that lost power last */
    bool is_full;              /* a list has reached SURVEY_CALLS_MAX, and is incomplete */
    struct survey_copy *copy;  /* of the file to revert */
};

/* Call after the world was reset for the run. */
void disk_survey_begin(struct disk_survey *survey, struct world *world,
                       const struct survey_repair *repair);
/* Detaches from the world. The lists stay. */
void disk_survey_end(struct disk_survey *survey);
void disk_survey_release(struct disk_survey *survey);

/* Was the client's operation acknowledged, and does it write? */
bool survey_is_acknowledged_write(const struct sq_operation *operation);
/* The first later change that took effect before the damage, or in the life of a faulty call. NULL:
 * there is none, so the program has not built on the damaged operation. */
const struct survey_call *survey_find_successor(const struct disk_survey *survey,
                                                const struct survey_damage *damage);

static inline bool survey_is_end(enum sq_life what)
{
    return what == SQ_LIFE_CRASH || what == SQ_LIFE_POWER || what == SQ_LIFE_WIPE ||
           what == SQ_LIFE_EXIT;
}

static inline bool survey_is_power(const struct survey_damage *damage)
{
    return damage->fate == SURVEY_UNDONE || damage->fate == SURVEY_TORN;
}

static inline bool survey_changes_name(enum survey_operation operation)
{
    return operation == SURVEY_CREATE || operation == SURVEY_RENAME || operation == SURVEY_UNLINK;
}

#endif
