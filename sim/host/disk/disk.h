/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node's disk: inodes and names apart, a cached image and a durable image with the list of
 * unsynced operations between them, and a device with latency, IOPS and bandwidth that serves
 * one request after another.
 *
 * Every operation is a struct disk_call. disk_begin starts it (what is visible in the page
 * cache changes now) and says when it is done; the caller lets that much virtual time pass and
 * then calls disk_end, which delivers results and, for a sync, moves the durable frontier.
 * done_ns == now means that nothing needs to be waited for. A power loss between the two finds
 * the operation in flight: any of its sectors may have reached the medium. */
#ifndef SQUALL_SIM_DISK_H
#define SQUALL_SIM_DISK_H

#include "sim/base/rng.h"
#include "sim/host/disk/disk_pool.h"
#include "sim/spec/run.h"

struct disk;
struct disk_directory;
struct disk_inode;

enum disk_method {
    DISK_OPEN,
    DISK_CLOSE,
    DISK_READ,
    DISK_WRITE,
    DISK_SYNC,
    DISK_TRUNCATE,
    DISK_SIZE,
    DISK_REMOVE,
    DISK_RENAME,
    DISK_SYNC_DIR,
    DISK_LINK,     /* only with disk_call.announced */
    DISK_ALLOCATE, /* the same */
};

struct disk_call {
    enum disk_method method;
    /* in */
    const char *name;    /* OPEN, REMOVE, RENAME (from) */
    const char *name_to; /* RENAME */
    sq_file file;
    /* Replaces `file`; the caller keeps it alive. SYNC_DIR: the directory, or NULL for all. */
    struct disk_inode *inode;
    /* Not 0: the call only asks the filters, with these bits of enum spec_io_method. The caller
     * makes the change itself (disk_tree) if the status is SQ_OK after disk_begin. */
    uint32_t announced;
    uint32_t flags;     /* enum sq_open_flags */
    void *data;         /* READ: filled by disk_end */
    const void *source; /* WRITE: taken by disk_begin */
    size_t size;        /* SYNC: of the range; 0: the whole file */
    uint64_t offset; /* READ, WRITE, SYNC; TRUNCATE: new size */
    uint64_t uncovered; /* SYNC: it leaves out this many of the file's latest operations */
    bool saves_status;  /* SYNC: it is an fsync, and not only an fdatasync */
    bool is_direct;     /* WRITE: the device has completed it (O_DIRECT) */
    /* out, valid after disk_end */
    enum sq_status status;
    size_t got;         /* READ; WRITE: a beginning of the data, all where status is SQ_OK and no
                           filter cuts it */
    uint64_t file_size; /* SIZE */
    sq_file opened;     /* OPEN */
    /* out, valid after disk_begin */
    int64_t began_ns;
    int64_t done_ns;
    /* set by filters, private */
    int64_t extra_ns;
    bool is_lost_sync;
    bool is_rotten;
    size_t cut;       /* WRITE: only so many bytes are written; 0: all */
    uint64_t ticket;  /* of a SYNC in flight */
    const char *path; /* name of the file that is meant, for filters */
    bool is_cached;   /* READ: nothing of it comes from the device; for filters */
};

/* A fault in front of the disk. Filters are asked in order of insertion, when a call begins;
 * they may set extra_ns (added), status (the call fails with it: a failing write changes
 * nothing, what a failing sync does says spec->failed_sync), is_lost_sync, is_rotten, cut. */
struct disk_filter {
    void (*apply)(struct disk_filter *filter, struct disk_call *call,
                  uint32_t method_bit); /* enum spec_io_method bits */
    struct disk_filter *next;
};

/* What the last write has touched, and the next one will. It stands at the beginning of each disk,
 * for who looks ahead (sim/host/prefetch.c). */
#define DISK_TRAIL 7
struct disk_trail {
    const void *places[DISK_TRAIL];
};

static inline const struct disk_trail *disk_trail(const struct disk *disk)
{
    return (const struct disk_trail *)(const void *)disk;
}

/* `spec` must outlive the disk. All memory comes from the pool, which has to outlive the disk and
 * gets it back with disk_reset, not with disk_free; NULL: a pool of its own. */
struct disk *disk_new(struct disk_pool *shared);
void disk_free(struct disk *disk);
/* Empty disk for a new run. Keeps memory warm: cost is proportional to what the last run
 * touched. */
void disk_reset(struct disk *disk, const struct spec_disk *spec, struct rng rng);
/* Changes the device and the file system's rules for the next calls. The contents stay. */
void disk_use_spec(struct disk *disk, const struct spec_disk *spec);
void disk_renew_chance(struct disk *disk, uint64_t chance); /* rng_renew */

void disk_begin(struct disk *disk, int64_t now_ns, struct disk_call *call);
/* After a crash or a power loss in between, a sync ends with SQ_E_CRASH, a read with
 * SQ_E_INVALID. */
void disk_end(struct disk *disk, struct disk_call *call);
bool disk_exists(const struct disk *disk, const char *name);
/* The size of a file in the page cache; UINT64_MAX: there is no such file. */
uint64_t disk_file_size(const struct disk *disk, const char *name);
/* The inode of an open file, or NULL. */
struct disk_inode *disk_file_inode(const struct disk *disk, sq_file file);
/* The names and, through them, the inodes. Changes to them are dated `now_ns`. */
struct disk_directory *disk_tree(struct disk *disk, int64_t now_ns);
/* As struct sq_disk_ops.list. */
const char *disk_list(struct disk *disk, uint32_t index);
/* True if that entry of the list is an unchanged file or a directory of a container's image or of
 * its mounts. No fault reaches it, and disk_glance cannot read it. */
bool disk_is_from_image(const struct disk *disk, uint32_t index);

/* The process died: its open files are closed, syncs in flight are forgotten (their data stay
 * dirty). */
void disk_crash(struct disk *disk);
/* The host lost power: what was neither synced nor written back survives not at all, wholly, or as
 * a random subset of operations, in-flight and surviving writes torn by sectors (drawn from the
 * disk's stream). Afterwards cache == durable. */
void disk_power_loss(struct disk *disk, int64_t now_ns);
/* The same where how much survives is not left to chance. `state`: of SPEC_SURVIVAL_CHOSEN. */
void disk_power_loss_of(struct disk *disk, int64_t now_ns, enum spec_survival survival,
                        uint64_t state);
/* Two steps of a power loss, for a disk whose other users keep running. The first settles what is
 * old enough to have been written without a sync. */
void disk_write_back(struct disk *disk, int64_t now_ns);
void disk_lose_unsynced(struct disk *disk, enum spec_survival survival, uint64_t state);
/* How many states there are to choose from (disk_power.c says which), at least 1. */
uint64_t disk_states(struct disk *disk, int64_t now_ns);
/* Of the last power loss: was anything unsynced, and was some of it discarded? */
bool disk_had_unsynced(const struct disk *disk);
bool disk_has_discarded(const struct disk *disk);
void disk_wipe(struct disk *disk);
/* The next start of the node's container discards all files outside its volumes and bind mounts. */
void disk_discard_layer(struct disk *disk);

void disk_filter_add(struct disk *disk, struct disk_filter *filter);
void disk_filter_remove(struct disk *disk, struct disk_filter *filter);

/* As struct sq_disks. */
uint64_t disk_unsafe(const struct disk *disk, int64_t now_ns, const char *name);
bool disk_is_safe(const struct disk *disk, int64_t now_ns, uint64_t mark);

/* What a file holds, for who looks on from outside: nothing changes, and no time passes. */
struct disk_glance {
    bool is_durable; /* as the medium has it; else as the page cache does */
    uint64_t offset;
    void *data; /* gets what lies there */
    size_t size;
    /* out */
    size_t got;
    uint64_t file_size;
    bool is_synced;   /* medium and page cache have the same */
    uint64_t version; /* with another content it is another one, unless the medium has rotted */
};
/* False: there is no such file. Only is_synced is valid then. */
bool disk_glance(const struct disk *disk, const char *name, struct disk_glance *glance);

/* For tests, digests and reports. */
uint64_t disk_used_bytes(const struct disk *disk);
uint64_t disk_syncs(const struct disk *disk);
/* How long the device has been busy by `at_ns`, which is not before the latest call. It is never
 * reset: use differences. */
uint64_t disk_busy_ns(const struct disk *disk, int64_t at_ns);
/* Hash of all durable names and contents. */
uint64_t disk_durable_digest(const struct disk *disk);

#endif
