/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The simulated disk as the engine sees it: calls, open files, the device's queue, faults. The
 * parts are disk_inode (contents), disk_directory (names), disk_power (what a power loss leaves)
 * and disk_pool (memory).
 *
 * A call has two halves. disk_begin changes what the page cache shows, asks the faults and books
 * the device; disk_end delivers. Between them virtual time passes and other fibers of the node
 * may do anything, so a call keeps no pointer into the disk: a read looks its file up again, a
 * sync is a numbered entry in a table of flights that remembers how far the lists of operations
 * reached when it began. Operations that come later stay unsynced. When a process dies its
 * flights are forgotten, and their tickets name nothing any more.
 *
 * The device serves one request at a time, in the order of disk_begin: it starts when it is
 * free, and takes the latency drawn plus the transfer, but at least 1/iops. Reads that find all
 * their pages in the page cache, or only holes, do not reach it; a write goes to the page cache
 * and costs its own latency only. The page cache never forgets while the host has power. What is
 * written becomes dirty bytes and is transferred by the next sync of that file; a truncation
 * transfers nothing. Fractions of a nanosecond are rounded up.
 *
 * disk_journal.c decides which names a sync saves, and what becomes durable without a sync.
 *
 * Faults. A call that a filter fails takes as long as if it had not failed and draws the same,
 * so a fault does not move the draws of later calls. A failed sync loses the data: Linux marks
 * their pages clean all the same, and a program that tries again is told "ok" (Rebello et al., "Can
 * Applications Recover from fsync Failures?", ATC 2020). What other syncs have under way is not
 * touched. A lost sync takes its time and says "ok"; a later honest one makes up for it. A rotten
 * read flips a bit of the medium below, which stays flipped; only bytes that come from the device
 * can rot.
 *
 * A write that does not fit puts as many whole pages as there is room for, as write(2) does, and
 * fails.
 *
 * Not modelled: the device's time for what is written back, and errors that it meets; file systems
 * that go read-only when their journal cannot be written; eviction from the page cache, and a limit
 * on dirty pages that would throttle writers. */
#include "sim/host/disk/disk.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/disk/disk_async.h"
#include "sim/host/disk/disk_state.h"

#include <string.h>

/* No call is ever done later than this: sums of durations saturate here and still can be added. */
#define TIME_NS_MAX     (INT64_MAX / 4)
#define FILE_INDEX_BITS 12
#define FILES_MAX       ((1U << FILE_INDEX_BITS) - 1)
#define GENERATION_MASK ((1U << (32 - FILE_INDEX_BITS)) - 1)
#define FLIGHTS_MAX     (UINT32_C(1) << 20)
#define LIST_END        UINT32_MAX

/* An open file. A sq_file is the generation and the index + 1. */
struct handle {
    struct disk_inode *inode; /* NULL: free */
    uint32_t generation;
    uint32_t next_free;
};

/* A sync that has begun and not ended. */
struct flight {
    struct disk_inode *inode; /* referenced; NULL for all directories */
    uint64_t frontier;
    uint64_t directory_frontier;
    uint64_t entries;     /* of the journal */
    uint64_t dirty_bytes; /* that it took over */
    bool commits;
    bool is_used;
    uint32_t next_free;
};

/* ------------------------------------------------------------------------------------------------
 * life */

/* The disk itself lives in the pool, so that only the base layer asks the system for memory. */
struct disk_home {
    struct disk_pool own; /* empty: it shares that of others */
    struct disk disk;
};

struct disk *disk_new(struct disk_pool *shared)
{
    struct disk_pool own;
    disk_pool_init(&own);
    struct disk_home *home =
        arena_alloc(shared != NULL ? &shared->arena : &own.arena, sizeof(*home));
    home->own = own;
    struct disk *disk = &home->disk;
    struct disk_pool *pool = shared != NULL ? shared : &home->own;
    disk_inode_table_init(&disk->inodes, pool);
    disk_directory_init(&disk->directory, &disk->inodes, &pool->arena);
    disk_power_init(&disk->power);
    vec_init(&disk->handles, sizeof(struct handle), FILES_MAX);
    vec_init(&disk->flights, sizeof(struct flight), FLIGHTS_MAX);
    disk->handle_free = LIST_END;
    disk->flight_free = LIST_END;
    return disk;
}

static void release(struct disk *disk)
{
    vec_release(&disk->flights);
    vec_release(&disk->handles);
    disk_power_release(&disk->power);
    disk_directory_release(&disk->directory);
    disk_inode_table_release(&disk->inodes);
    struct disk_pool own = CONTAINER_OF(disk, struct disk_home, disk)->own;
    disk_pool_release(&own);
}

void disk_release_memories(struct disk *disk)
{
    for (uint32_t i = 0; i < DISK_MEMORIES; i++) {
        if (disk->memories[i] != NULL) {
            release(disk->memories[i]);
            disk->memories[i] = NULL;
        }
    }
}

static void lose_memories(struct disk *disk)
{
    disk->boot_id = 0;
    disk->counts = (struct fs_device_counts){0};
    disk_release_memories(disk);
}

void disk_free(struct disk *disk)
{
    if (disk != NULL) {
        lose_memories(disk);
        release(disk);
    }
}

/* Everything on the disk and in memory goes; the numbers of files start again. */
static void make_empty(struct disk *disk)
{
    lose_memories(disk);
    disk->discards_layer = false;
    disk_directory_reset(&disk->directory);
    disk_inode_table_reset(&disk->inodes);
    vec_clear(&disk->flights);
    disk->flight_free = LIST_END;
    disk->free_at_ns = 0;
    disk->life++;
}

void disk_renew_chance(struct disk *disk, uint64_t chance)
{
    rng_renew(&disk->rng, chance);
}

void disk_reset(struct disk *disk, const struct spec_disk *spec, struct rng rng)
{
    ASSERT(disk != NULL);
    ASSERT(spec != NULL);
    ASSERT(spec->sector_bytes == 512 || spec->sector_bytes == 4096);
    make_empty(disk);
    vec_clear(&disk->handles);
    disk->handle_free = LIST_END;
    disk->rng = rng;
    disk->filters = NULL;
    disk->power.watch = NULL;
    disk->syncs = 0;
    disk_use_spec(disk, spec);
}

void disk_use_spec(struct disk *disk, const struct spec_disk *spec)
{
    disk->spec = spec;
    disk->inodes.spec = spec;
    disk->operation_ns_min = spec->iops == 0 ? 0 : (NS_PER_S + spec->iops - 1) / spec->iops;
}

/* ------------------------------------------------------------------------------------------------
 * time */

static int64_t add_ns(int64_t left, int64_t right)
{
    ASSERT(left >= 0);
    ASSERT(right >= 0);
    return left > TIME_NS_MAX - right ? TIME_NS_MAX : left + right;
}

static inline int64_t sample(struct disk *disk, const struct dist *dist)
{
    int64_t value = dist->kind == DIST_CONSTANT ? dist->a : dist_sample(dist, &disk->rng);
    return value < TIME_NS_MAX ? value : TIME_NS_MAX;
}

/* How long `bytes` take, rounded up. */
static int64_t transfer_ns(uint64_t bytes, int64_t bandwidth)
{
    if (bytes == 0 || bandwidth == 0) {
        return 0;
    }
    ASSERT(bandwidth > 0);
    uint64_t rate = (uint64_t)bandwidth;
    if (bytes < UINT64_C(1) << 33 && rate < UINT64_C(1) << 62) {
        return (int64_t)((bytes * (uint64_t)NS_PER_S + rate - 1) / rate);
    }
    unsigned __int128 ns = ((unsigned __int128)bytes * (uint64_t)NS_PER_S + rate - 1) / rate;
    return ns < (unsigned __int128)TIME_NS_MAX ? (int64_t)ns : TIME_NS_MAX;
}

/* Books the device for one operation; the time when it is done. */
static int64_t occupy(struct disk *disk, int64_t now_ns, bool is_read, uint64_t bytes)
{
    const struct spec_disk *spec = disk->spec;
    struct fs_device_count *count = is_read ? &disk->counts.reads : &disk->counts.syncs;
    int64_t transfer = transfer_ns(bytes, is_read ? spec->read_bandwidth : spec->write_bandwidth);
    int64_t cost = add_ns(sample(disk, is_read ? &spec->read : &spec->sync), transfer);
    cost = cost < disk->operation_ns_min ? disk->operation_ns_min : cost;
    int64_t start = now_ns > disk->free_at_ns ? now_ns : disk->free_at_ns;
    disk->free_at_ns = add_ns(start, cost);
    disk->booked_ns += (uint64_t)(disk->free_at_ns - start);
    disk->counts.busy_ns = add_ns(disk->counts.busy_ns, cost);
    count->requests++;
    count->bytes += (int64_t)bytes;
    count->wait_ns = add_ns(count->wait_ns, disk->free_at_ns - now_ns);
    return disk->free_at_ns;
}

/* ------------------------------------------------------------------------------------------------
 * files, flights */

static struct handle *handle_of(const struct disk *disk, sq_file file)
{
    uint32_t index = (file & FILES_MAX) - 1;
    if (index >= disk->handles.count) {
        return NULL;
    }
    struct handle *handle = (struct handle *)disk->handles.items + index;
    bool is_current = handle->inode != NULL && handle->generation == file >> FILE_INDEX_BITS;
    return is_current ? handle : NULL;
}

/* The open file that the call means; without one the call fails. */
static struct disk_inode *inode_of(const struct disk *disk, struct disk_call *call)
{
    if (call->inode != NULL) {
        return call->inode;
    }
    const struct handle *handle = handle_of(disk, call->file);
    if (handle == NULL) {
        call->status = SQ_E_INVALID;
        return NULL;
    }
    return handle->inode;
}

static bool has_free_handle(const struct disk *disk)
{
    return disk->handle_free != LIST_END || disk->handles.count < FILES_MAX;
}

static sq_file open_handle(struct disk *disk, struct disk_inode *inode)
{
    uint32_t index = disk->handle_free;
    if (index == LIST_END) {
        index = disk->handles.count;
        vec_push(&disk->handles);
    } else {
        disk->handle_free = ((struct handle *)vec_at(&disk->handles, index))->next_free;
    }
    struct handle *handle = vec_at(&disk->handles, index);
    ASSERT(handle->inode == NULL);
    handle->inode = inode;
    disk_inode_use(&disk->inodes, inode);
    return handle->generation << FILE_INDEX_BITS | (index + 1);
}

static void close_handle(struct disk *disk, struct handle *handle)
{
    struct disk_inode *inode = handle->inode;
    handle->inode = NULL;
    handle->generation = (handle->generation + 1) & GENERATION_MASK;
    handle->next_free = disk->handle_free;
    disk->handle_free = (uint32_t)(handle - (struct handle *)disk->handles.items);
    disk_journal_on_close(&disk->inodes, inode);
    disk_inode_unuse(&disk->inodes, inode);
}

/* A new entry; the ticket of the call names it. */
static struct flight *take_flight(struct disk *disk, struct disk_call *call,
                                  struct disk_inode *inode)
{
    uint32_t index = disk->flight_free;
    struct flight *flight = NULL;
    if (index == LIST_END) {
        index = disk->flights.count;
        flight = vec_push(&disk->flights);
    } else {
        flight = vec_at(&disk->flights, index);
        disk->flight_free = flight->next_free;
    }
    ASSERT(!flight->is_used);
    const bool commits = disk_journal_begin_sync(&disk->inodes, inode, call);
    *flight = (struct flight){.inode = inode,
                              .directory_frontier = disk->directory.sequence,
                              .entries = disk->inodes.journal.entries,
                              .commits = commits,
                              .is_used = true};
    if (inode != NULL) {
        disk_inode_reference(inode);
    }
    call->ticket = (uint64_t)disk->life << 32 | index;
    return flight;
}

/* The flight of a ticket; NULL when the process that took it has died. */
static struct flight *flight_of(const struct disk *disk, uint64_t ticket)
{
    if (ticket >> 32 != disk->life) {
        return NULL;
    }
    struct flight *flight = vec_at(&disk->flights, (uint32_t)ticket);
    ASSERT(flight->is_used);
    return flight;
}

static void free_flight(struct disk *disk, struct flight *flight)
{
    struct disk_inode *inode = flight->inode;
    flight->is_used = false;
    flight->inode = NULL;
    flight->next_free = disk->flight_free;
    disk->flight_free = (uint32_t)(flight - (struct flight *)disk->flights.items);
    if (inode != NULL) {
        disk_inode_unreference(&disk->inodes, inode);
    }
}

/* ------------------------------------------------------------------------------------------------
 * beginning */

static inline void ask_filters(struct disk *disk, struct disk_call *call, const char *path,
                               uint32_t method_bit)
{
    call->path = path;
    for (struct disk_filter *filter = disk->filters; filter != NULL; filter = filter->next) {
        filter->apply(filter, call, method_bit);
    }
    ASSERT(call->extra_ns >= 0);
}

static bool is_name(const char *name)
{
    return name != NULL && name[0] != '\0' &&
           strnlen(name, DISK_NAME_BYTES_MAX + 1) <= DISK_NAME_BYTES_MAX;
}

/* The flat API cannot open or replace a directory. */
static bool is_file_name(const struct disk *disk, const char *name)
{
    const struct disk_directory *tree = &disk->directory;
    if (!is_name(name) || !tree->has_tree) {
        return is_name(name);
    }
    const struct disk_name *entry = disk_directory_find_at(tree, disk_directory_place(tree, name));
    return entry == NULL || !disk_inode_is_directory(entry->cached);
}

static void begin_open(struct disk *disk, struct disk_call *call)
{
    if (!is_file_name(disk, call->name)) {
        call->status = SQ_E_INVALID;
        return;
    }
    const struct disk_name *name = disk_directory_find(&disk->directory, call->name);
    bool is_created = name == NULL && (call->flags & SQ_OPEN_CREATE) != 0;
    ask_filters(disk, call, call->name,
                is_created ? SPEC_IO_OPEN | SPEC_IO_DIRECTORY : SPEC_IO_OPEN);
    if (call->status != SQ_OK) {
        return;
    }
    uint32_t exclusive = SQ_OPEN_CREATE | SQ_OPEN_EXCLUSIVE;
    if (name == NULL && !is_created) {
        call->status = SQ_E_NOENT;
    } else if (name != NULL && (call->flags & exclusive) == exclusive) {
        call->status = SQ_E_EXIST;
    } else if (!has_free_handle(disk)) {
        call->status = SQ_E_UNAVAILABLE;
    } else if (is_created) {
        struct disk_inode *inode = disk_inode_new(&disk->inodes, call->name);
        disk_directory_create(&disk->directory, disk_directory_place(&disk->directory, call->name),
                              inode);
        call->opened = open_handle(disk, inode);
    } else {
        call->opened = open_handle(disk, name->cached);
        if ((call->flags & SQ_OPEN_TRUNCATE) != 0) {
            disk_inode_truncate(&disk->inodes, name->cached, 0);
        }
    }
}

static void begin_close(struct disk *disk, struct disk_call *call)
{
    struct handle *handle = handle_of(disk, call->file);
    if (handle == NULL) {
        call->status = SQ_E_INVALID;
        return;
    }
    close_handle(disk, handle);
}

static void begin_read(struct disk *disk, struct disk_call *call)
{
    const struct disk_inode *inode = inode_of(disk, call);
    if (inode == NULL) {
        return;
    }
    ASSERT(call->data != NULL || call->size == 0);
    uint64_t pages = disk_inode_uncached_pages(&disk->inodes, inode, call->offset, call->size);
    call->is_cached = pages == 0;
    ask_filters(disk, call, inode->label, SPEC_IO_READ);
    if (pages > 0) {
        call->done_ns = occupy(disk, call->done_ns, true, pages * DISK_PAGE_BYTES);
    }
}

/* How many bytes of the write there is room for, from its beginning on. */
static size_t room_for(const struct disk *disk, const struct disk_inode *inode,
                       const struct disk_call *call)
{
    if (call->size > UINT32_MAX / 2 || call->offset > DISK_FILE_BYTES_MAX ||
        call->size > DISK_FILE_BYTES_MAX - call->offset) {
        return 0;
    }
    if (disk->spec->capacity_bytes == INT64_MAX) {
        return call->size;
    }
    uint64_t limit = (uint64_t)disk->spec->capacity_bytes / DISK_PAGE_BYTES;
    uint64_t used = disk->inodes.used_pages;
    return disk_inode_fitting(inode, call->offset, call->size, limit > used ? limit - used : 0);
}

static void leave_trail(struct disk *disk, const struct disk_inode *inode, uint64_t end)
{
    const struct disk_page *page = disk_inode_page(inode, (end - 1) / DISK_PAGE_BYTES);
    disk->trail = (struct disk_trail){{inode, (const char *)inode + 64, disk->handles.items,
                                       disk->flights.items, inode->undo.data, page,
                                       page->data + end % DISK_PAGE_BYTES}};
}

static void begin_write(struct disk *disk, struct disk_call *call)
{
    struct disk_inode *inode = inode_of(disk, call);
    if (inode == NULL) {
        return;
    }
    ASSERT(call->source != NULL || call->size == 0);
    ask_filters(disk, call, inode->label, SPEC_IO_WRITE);
    if (call->flags != DISK_WRITE_WAITED) {
        call->done_ns = add_ns(call->done_ns, sample(disk, &disk->spec->write));
    }
    if (call->status != SQ_OK || call->size == 0) {
        return;
    }
    size_t size = room_for(disk, inode, call);
    if (size < call->size) {
        call->status = SQ_E_NOSPC;
    }
    if (call->cut > 0 && call->cut < size) {
        size = call->cut;
        call->status = SQ_OK;
    }
    call->got = size;
    if (size > 0) {
        disk_inode_write(&disk->inodes, inode, call->source, size, call->offset);
        leave_trail(disk, inode, call->offset + size);
    }
    if (size > 0 && call->is_direct) {
        disk_inode_last(inode)->is_direct = true;
        disk_journal_on_written(&disk->inodes, inode, disk_undo_span(disk_inode_last(inode)));
    }
}

static void begin_truncate(struct disk *disk, struct disk_call *call)
{
    struct disk_inode *inode = inode_of(disk, call);
    if (inode == NULL) {
        return;
    }
    ask_filters(disk, call, inode->label, SPEC_IO_WRITE);
    if (call->status != SQ_OK) {
        return;
    }
    if (call->offset > DISK_FILE_BYTES_MAX) {
        call->status = SQ_E_NOSPC;
        return;
    }
    disk_inode_truncate(&disk->inodes, inode, call->offset);
}

/* A sync of the file fails. What others that began before write just now is theirs. */
static void fail_sync(struct disk *disk, struct disk_inode *inode)
{
    for (uint32_t i = 0; i < disk->flights.count; i++) {
        const struct flight *flight = vec_at(&disk->flights, i);
        if (flight->is_used && flight->inode == inode) {
            disk_inode_settle(&disk->inodes, inode, flight->frontier);
        }
    }
    switch (disk->spec->failed_sync) {
    case SPEC_FAILED_CLEAN:
        disk_inode_fail(&disk->inodes, inode);
        break;
    case SPEC_FAILED_REVERTED:
        disk_inode_fail_back(&disk->inodes, inode);
        break;
    case SPEC_FAILED_DIRTY:
        break;
    }
}

static void begin_sync(struct disk *disk, struct disk_call *call)
{
    struct disk_inode *inode = inode_of(disk, call);
    if (inode == NULL) {
        return;
    }
    ask_filters(disk, call, inode->label, SPEC_IO_SYNC);
    disk_inode_write_back(&disk->inodes, inode, disk_written_until(disk, call->done_ns));
    const uint64_t bytes =
        call->size > 0 && call->size < inode->dirty_bytes ? call->size : inode->dirty_bytes;
    call->done_ns = occupy(disk, call->done_ns, false, bytes);
    if (call->status != SQ_OK) {
        fail_sync(disk, inode);
        return;
    }
    struct flight *flight = take_flight(disk, call, inode);
    flight->frontier = inode->sequence - call->uncovered;
    flight->dirty_bytes = bytes;
    inode->dirty_bytes -= bytes;
}

static void begin_sync_dir(struct disk *disk, struct disk_call *call)
{
    const bool has_path = call->inode != NULL && call->inode != disk->directory.root;
    ask_filters(disk, call, has_path ? call->inode->label : NULL, SPEC_IO_DIRECTORY);
    call->done_ns = occupy(disk, call->done_ns, false, 0);
    if (call->status == SQ_OK) {
        take_flight(disk, call, call->inode);
    }
}

static void begin_size(const struct disk *disk, struct disk_call *call)
{
    const struct disk_inode *inode = inode_of(disk, call);
    if (inode != NULL) {
        call->path = inode->label;
        call->file_size = inode->size;
    }
}

/* REMOVE and RENAME. */
static void begin_change(struct disk *disk, struct disk_call *call)
{
    bool is_rename = call->method == DISK_RENAME;
    if (!is_name(call->name) || (is_rename && !is_file_name(disk, call->name_to))) {
        call->status = SQ_E_INVALID;
        return;
    }
    ask_filters(disk, call, call->name, SPEC_IO_DIRECTORY);
    if (call->status != SQ_OK) {
        return;
    }
    struct disk_name *name = disk_directory_find(&disk->directory, call->name);
    if (name == NULL) {
        call->status = SQ_E_NOENT;
    } else if (is_rename) {
        disk_directory_rename(&disk->directory, name,
                              disk_directory_place(&disk->directory, call->name_to));
    } else {
        disk_directory_remove(&disk->directory, name);
    }
}

void disk_begin(struct disk *disk, int64_t now_ns, struct disk_call *call)
{
    ASSERT(disk->spec != NULL);
    ASSERT(now_ns >= 0);
    disk->inodes.now_ns = now_ns;
    call->status = SQ_OK;
    call->got = 0;
    call->file_size = 0;
    call->opened = 0;
    call->began_ns = now_ns;
    call->done_ns = now_ns;
    call->extra_ns = 0;
    call->is_lost_sync = false;
    call->is_rotten = false;
    call->cut = 0;
    call->ticket = 0;
    call->path = NULL;
    switch (call->announced != 0 ? DISK_LINK : call->method) {
    case DISK_LINK:
    case DISK_ALLOCATE:
        ask_filters(disk, call, call->name, call->announced);
        break;
    case DISK_OPEN:
        begin_open(disk, call);
        break;
    case DISK_CLOSE:
        begin_close(disk, call);
        break;
    case DISK_READ:
        begin_read(disk, call);
        break;
    case DISK_WRITE:
        begin_write(disk, call);
        break;
    case DISK_SYNC:
        begin_sync(disk, call);
        break;
    case DISK_TRUNCATE:
        begin_truncate(disk, call);
        break;
    case DISK_SIZE:
        begin_size(disk, call);
        break;
    case DISK_REMOVE:
    case DISK_RENAME:
        begin_change(disk, call);
        break;
    case DISK_SYNC_DIR:
        begin_sync_dir(disk, call);
        break;
    }
    call->done_ns = add_ns(call->done_ns, call->extra_ns);
    ASSERT(call->done_ns >= now_ns);
}

/* ------------------------------------------------------------------------------------------------
 * ending */

static void end_read(struct disk *disk, struct disk_call *call)
{
    struct disk_inode *inode = inode_of(disk, call);
    if (inode == NULL) {
        return;
    }
    if (call->is_rotten) {
        uint64_t bytes = disk_inode_uncached_bytes(&disk->inodes, inode, call->offset, call->size);
        if (bytes > 0) {
            uint64_t bit = rng_below(&disk->rng, 8 * bytes);
            struct disk_watch *watch = disk->power.watch;
            if (watch == NULL || watch->may_flip(watch, call, inode)) {
                disk_inode_flip(&disk->inodes, inode, call->offset, bit);
            }
        }
    }
    call->got = disk_inode_read(inode, call->data, call->size, call->offset);
    disk_inode_mark_cached(&disk->inodes, inode, call->offset, call->size);
}

static void end_sync(struct disk *disk, struct disk_call *call)
{
    struct flight *flight = flight_of(disk, call->ticket);
    if (flight == NULL) {
        call->status = SQ_E_CRASH;
        return;
    }
    if (!call->is_lost_sync) {
        if (call->size > 0) {
            disk_inode_end_range(&disk->inodes, flight->inode, call, flight->frontier);
        } else if (flight->inode != NULL) {
            disk_inode_settle(&disk->inodes, flight->inode, flight->frontier);
        }
        if (flight->commits) {
            struct disk_journal *journal = &disk->inodes.journal;
            disk_journal_commit(journal, flight->entries);
            /* The clock is rewound at time 0, so `began_ns` may lie ahead. */
            journal->committed_ns =
                max_i64(journal->committed_ns, min_i64(call->began_ns, disk->inodes.now_ns));
            disk_directory_settle(&disk->directory, flight->directory_frontier);
        } else if (disk->spec->directory == SPEC_DIRECTORY_OWN || call->method == DISK_SYNC_DIR) {
            disk_directory_settle_own(&disk->directory, flight->inode, flight->directory_frontier,
                                      disk->spec->directory == SPEC_DIRECTORY_OWN);
        }
    }
    free_flight(disk, flight);
    disk->syncs++;
}

void disk_end(struct disk *disk, struct disk_call *call)
{
    ASSERT(disk != NULL);
    if (call->status != SQ_OK) {
        return;
    }
    if (call->method == DISK_READ) {
        end_read(disk, call);
    } else if (call->method == DISK_SYNC || call->method == DISK_SYNC_DIR) {
        end_sync(disk, call);
    }
}

bool disk_exists(const struct disk *disk, const char *name)
{
    return is_name(name) && disk_directory_find(&disk->directory, name) != NULL;
}

uint64_t disk_file_size(const struct disk *disk, const char *name)
{
    const struct disk_name *entry =
        is_name(name) ? disk_directory_find(&disk->directory, name) : NULL;
    return entry != NULL ? entry->cached->size : UINT64_MAX;
}

struct disk_inode *disk_file_inode(const struct disk *disk, sq_file file)
{
    const struct handle *handle = handle_of(disk, file);
    return handle != NULL ? handle->inode : NULL;
}

struct disk_directory *disk_tree(struct disk *disk, int64_t now_ns)
{
    disk->inodes.now_ns = now_ns;
    return &disk->directory;
}

const char *disk_list(struct disk *disk, uint32_t index)
{
    return disk_directory_list(&disk->directory, index);
}

/* ------------------------------------------------------------------------------------------------
 * disasters */

static void close_all(struct disk *disk)
{
    /* From the last to the first, so that the next incarnation gets the first slot first. */
    for (uint32_t i = disk->handles.count; i > 0; i--) {
        struct handle *handle = vec_at(&disk->handles, i - 1);
        if (handle->inode != NULL) {
            close_handle(disk, handle);
        }
    }
}

void disk_crash(struct disk *disk)
{
    ASSERT(disk != NULL);
    close_all(disk);
    for (uint32_t i = disk->flights.count; i > 0; i--) {
        struct flight *flight = vec_at(&disk->flights, i - 1);
        if (flight->is_used) {
            if (flight->inode != NULL) {
                flight->inode->dirty_bytes += flight->dirty_bytes;
            }
            free_flight(disk, flight);
        }
    }
    disk->life++;
}

void disk_power_loss(struct disk *disk, int64_t now_ns)
{
    disk_power_loss_of(disk, now_ns, SPEC_SURVIVAL_DRAWN, 0);
}

uint64_t disk_states(struct disk *disk, int64_t now_ns)
{
    disk_write_back(disk, now_ns);
    return disk_power_states(&disk->inodes, &disk->directory, disk->spec);
}

void disk_lose_unsynced(struct disk *disk, enum spec_survival survival, uint64_t state)
{
    disk->power.state = state;
    disk_power_lose(&disk->power, &disk->inodes, &disk->directory, disk->spec, survival,
                    &disk->rng);
}

void disk_power_loss_of(struct disk *disk, int64_t now_ns, enum spec_survival survival,
                        uint64_t state)
{
    ASSERT(disk->spec != NULL);
    disk_crash(disk);
    lose_memories(disk);
    disk_write_back(disk, now_ns);
    disk_lose_unsynced(disk, survival, state);
    disk->booked_ns = disk_busy_ns(disk, now_ns);
    disk->free_at_ns = 0;
}

bool disk_had_unsynced(const struct disk *disk)
{
    return disk->power.had_unsynced;
}

bool disk_has_discarded(const struct disk *disk)
{
    return disk->power.has_discarded;
}

void disk_wipe(struct disk *disk)
{
    ASSERT(disk != NULL);
    disk_crash(disk);
    make_empty(disk);
}

void disk_discard_layer(struct disk *disk)
{
    disk->discards_layer = true;
}

/* ------------------------------------------------------------------------------------------------
 * faults */

void disk_filter_add(struct disk *disk, struct disk_filter *filter)
{
    ASSERT(filter != NULL);
    ASSERT(filter->apply != NULL);
    struct disk_filter **end = &disk->filters;
    while (*end != NULL && *end != (struct disk_filter *)disk->power.watch) {
        ASSERT(*end != filter);
        end = &(*end)->next;
    }
    filter->next = *end;
    *end = filter;
}

void disk_filter_remove(struct disk *disk, struct disk_filter *filter)
{
    struct disk_filter **at = &disk->filters;
    while (*at != filter) {
        ASSERT(*at != NULL);
        at = &(*at)->next;
    }
    *at = filter->next;
    filter->next = NULL;
}

uint64_t disk_busy_ns(const struct disk *disk, int64_t at_ns)
{
    return disk->booked_ns - (disk->free_at_ns > at_ns ? (uint64_t)(disk->free_at_ns - at_ns) : 0);
}
