/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fixture for the tests of sim/host/disk/disk.c: a standalone disk with a clock, and call wrappers
 * that check the basic invariants. */
#ifndef SQUALL_TESTS_UNIT_DISK_LAB_H
#define SQUALL_TESTS_UNIT_DISK_LAB_H

#include "sim/base/base.h"
#include "sim/host/disk/disk.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <string.h>

#define SEEDS 60
#define PAGE  ((size_t)4096)
#define MS    INT64_C(1000000)

struct fixture {
    struct disk *disk;
    struct spec_disk spec;
    int64_t now_ns;
};

static inline struct fixture fixture_new(enum spec_directory directory)
{
    return (struct fixture){
        .disk = disk_new(NULL),
        .spec = {.capacity_bytes = INT64_MAX, .directory = directory, .sector_bytes = 512},
    };
}

static inline void fixture_reset(struct fixture *fixture, uint64_t seed)
{
    fixture->now_ns = 0;
    disk_reset(fixture->disk, &fixture->spec, rng_stream(seed, "n1", 0, "disk"));
}

/* A call from its beginning to its end; the clock moves on to when it is done. */
static inline enum sq_status perform(struct fixture *fixture, struct disk_call *call)
{
    disk_begin(fixture->disk, fixture->now_ns, call);
    fixture->now_ns = call->done_ns;
    disk_end(fixture->disk, call);
    return call->status;
}

static inline sq_file opened(struct fixture *fixture, const char *name)
{
    struct disk_call call = {.method = DISK_OPEN, .name = name, .flags = SQ_OPEN_CREATE};
    CHECK_EQUAL(perform(fixture, &call), SQ_OK);
    CHECK(call.opened != 0);
    return call.opened;
}

static inline enum sq_status open_with(struct fixture *fixture, const char *name, uint32_t flags)
{
    struct disk_call call = {.method = DISK_OPEN, .name = name, .flags = flags};
    return perform(fixture, &call);
}

static inline enum sq_status closed(struct fixture *fixture, sq_file file)
{
    struct disk_call call = {.method = DISK_CLOSE, .file = file};
    return perform(fixture, &call);
}

static inline enum sq_status written(struct fixture *fixture, sq_file file, const void *data,
                                     size_t size, uint64_t offset)
{
    struct disk_call call = {
        .method = DISK_WRITE, .file = file, .source = data, .size = size, .offset = offset};
    return perform(fixture, &call);
}

/* Fills `size` bytes from `offset` on. */
static inline enum sq_status filled(struct fixture *fixture, sq_file file, char value, size_t size,
                                    uint64_t offset)
{
    static char data[1 << 20];
    ASSERT(size <= sizeof(data));
    memset(data, value, size);
    return written(fixture, file, data, size, offset);
}

static inline enum sq_status synced(struct fixture *fixture, sq_file file)
{
    struct disk_call call = {.method = DISK_SYNC, .file = file};
    return perform(fixture, &call);
}

static inline enum sq_status synced_dir(struct fixture *fixture)
{
    struct disk_call call = {.method = DISK_SYNC_DIR};
    return perform(fixture, &call);
}

static inline enum sq_status truncated(struct fixture *fixture, sq_file file, uint64_t size)
{
    struct disk_call call = {.method = DISK_TRUNCATE, .file = file, .offset = size};
    return perform(fixture, &call);
}

static inline enum sq_status removed(struct fixture *fixture, const char *name)
{
    struct disk_call call = {.method = DISK_REMOVE, .name = name};
    return perform(fixture, &call);
}

static inline enum sq_status renamed(struct fixture *fixture, const char *from, const char *to)
{
    struct disk_call call = {.method = DISK_RENAME, .name = from, .name_to = to};
    return perform(fixture, &call);
}

static inline int64_t size_of(struct fixture *fixture, sq_file file)
{
    struct disk_call call = {.method = DISK_SIZE, .file = file};
    CHECK_EQUAL(perform(fixture, &call), SQ_OK);
    return (int64_t)call.file_size;
}

/* Reads, and returns the number of bytes read. */
static inline size_t got(struct fixture *fixture, sq_file file, void *data, size_t size,
                         uint64_t offset)
{
    struct disk_call call = {
        .method = DISK_READ, .file = file, .data = data, .size = size, .offset = offset};
    CHECK_EQUAL(perform(fixture, &call), SQ_OK);
    return call.got;
}

/* The first byte of a file, '-' when there is no such file, '0' when it is empty. */
static inline char content_of(struct fixture *fixture, const char *name)
{
    struct disk_call call = {.method = DISK_OPEN, .name = name};
    if (perform(fixture, &call) != SQ_OK) {
        CHECK_EQUAL(call.status, SQ_E_NOENT);
        return '-';
    }
    char value = '0';
    got(fixture, call.opened, &value, 1, 0);
    CHECK_EQUAL(closed(fixture, call.opened), SQ_OK);
    return value;
}

static inline bool is_all(const char *data, char value, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (data[i] != value) {
            return false;
        }
    }
    return true;
}

/* Collects the first bytes that `name` has after a power loss, over many seeds. `prepare` performs
 * the preceding calls. */
static inline void see(struct fixture *fixture, void (*prepare)(struct fixture *fixture),
                       const char *name, char *seen)
{
    size_t count = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        fixture_reset(fixture, seed);
        prepare(fixture);
        disk_power_loss(fixture->disk, fixture->now_ns);
        char value = content_of(fixture, name);
        seen[count] = '\0';
        if (strchr(seen, value) == NULL) {
            seen[count] = value;
            count++;
        }
    }
    seen[count] = '\0';
    /* In alphabetical order, to be compared. */
    for (size_t i = 1; i < count; i++) {
        for (size_t j = i; j > 0 && seen[j] < seen[j - 1]; j--) {
            char swapped = seen[j];
            seen[j] = seen[j - 1];
            seen[j - 1] = swapped;
        }
    }
}

/* The same for a disk that differs in its directory only. */
static inline void see_outcomes(enum spec_directory directory,
                                void (*prepare)(struct fixture *fixture), const char *name,
                                char *seen)
{
    struct fixture fixture = fixture_new(directory);
    see(&fixture, prepare, name, seen);
    disk_free(fixture.disk);
}

struct fault {
    struct disk_filter filter;
    uint32_t methods;
    enum sq_status status;
    int64_t extra_ns;
    bool is_lost_sync;
    bool is_rotten;
    uint32_t seen; /* bits of all calls */
    uint32_t count;
    char path[16];
};

static inline void fault_apply(struct disk_filter *filter, struct disk_call *call,
                               uint32_t method_bit)
{
    struct fault *fault = (struct fault *)filter;
    fault->seen |= method_bit;
    fault->count++;
    snprintf(fault->path, sizeof(fault->path), "%s", call->path != NULL ? call->path : "-");
    if ((fault->methods & method_bit) != 0) {
        call->status = fault->status;
        call->extra_ns += fault->extra_ns;
        call->is_lost_sync = fault->is_lost_sync;
        call->is_rotten = fault->is_rotten;
    }
}

static inline struct fault fault_of(uint32_t methods)
{
    return (struct fault){.filter = {.apply = fault_apply}, .methods = methods, .status = SQ_OK};
}

#endif
