/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A tape records a run's calls to libraft and SQLite, and the results of their callbacks. record.c
 * writes it, and replay.c replays it to the libraries alone.
 *
 * A tape has one stream of records per library and node process. A record is a call with its
 * arguments, or the result of a callback (for a page, for the time) made during the preceding call.
 * The file has a struct tape_head, then `calls` stream numbers that give the call order, and then
 * the streams, each after a struct tape_stream. Structs have the layout of this machine and build,
 * because a tape serves one measurement. */
#ifndef SQUALL_TESTS_BENCH_BARE_TAPE_H
#define SQUALL_TESTS_BENCH_BARE_TAPE_H

#include <raft.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum tape_library {
    TAPE_SQLITE,
    TAPE_RAFT,
};

struct tape_head {
    uint64_t streams;
    uint64_t calls;
};

struct tape_stream {
    uint64_t library;
    uint64_t size; /* bytes of its records */
};

enum tape_kind {
    TAPE_END,
    /* Calls of SQLite; a: the statement's number, from 0 in the order of preparation */
    TAPE_OPEN,        /* b: flags; bytes: the name */
    TAPE_EXEC,        /* bytes: the text */
    TAPE_PREPARE,     /* b: flags; bytes: the text */
    TAPE_STEP,        /* */
    TAPE_RESET,       /* */
    TAPE_FINALIZE,    /* */
    TAPE_BIND_INT,    /* b: the parameter, c: the value */
    TAPE_BIND_TEXT,   /* b: the parameter; bytes */
    TAPE_BIND_BLOB,   /* b: the parameter, c: the size; bytes */
    TAPE_COLUMN_INT,  /* b: the column */
    TAPE_COLUMN_BLOB, /* b: the column */
    TAPE_COLUMN_SIZE, /* b: the column */
    TAPE_COLUMN_TEXT, /* b: the column */
    TAPE_AUTOCOMMIT,  /* */
    /* Results of its VFS callbacks */
    TAPE_VFS_OPEN,   /* a: result, b: the device's characteristics, c: size of its sectors */
    TAPE_VFS_READ,   /* a: result, b: offset, c: size; bytes */
    TAPE_VFS_SIZE,   /* a: bytes of the file */
    TAPE_VFS_ACCESS, /* a: is it there? */
    TAPE_VFS_DELETE, /* a: result */
    /* Calls of libraft; a request's number is that of tape_slots */
    TAPE_INIT,      /* a: the id, b: version of the state machine; bytes: the address */
    TAPE_SET,       /* a: enum tape_setting, b: the value */
    TAPE_BOOTSTRAP, /* a: servers; bytes: a struct tape_server for each */
    TAPE_START,     /* */
    TAPE_APPLY,     /* c: the size; bytes: the command */
    TAPE_BARRIER,   /* */
    TAPE_TICK,      /* */
    TAPE_RECEIVE,   /* bytes: struct raft_message, then what it points to */
    TAPE_APPENDED,  /* a: the request, b: status */
    TAPE_SENT,      /* a: the request, b: status */
    TAPE_STORED,    /* a: the request, b: status */
    TAPE_FETCHED,   /* a: the request, b: status; bytes: a snapshot, if it went well */
    TAPE_WORKED,    /* a: the request, b: status, c: bytes of the snapshot that was made */
    /* Results of its I/O and state machine callbacks */
    TAPE_LOAD,     /* a: term, b: vote, c: first index; bytes: a snapshot or none, entries */
    TAPE_TIME,     /* a: milliseconds */
    TAPE_RANDOM,   /* a: the number */
    TAPE_SNAPSHOT, /* a: result, c: bytes */
};

enum tape_setting {
    TAPE_ELECTION_TIMEOUT,
    TAPE_HEARTBEAT_TIMEOUT,
    TAPE_INSTALL_SNAPSHOT_TIMEOUT,
    TAPE_SNAPSHOT_THRESHOLD,
    TAPE_SNAPSHOT_TRAILING,
    TAPE_PRE_VOTE,
    TAPE_CATCH_UP_ROUNDS,
    TAPE_CATCH_UP_ROUND_DURATION,
};

struct tape_record {
    uint32_t kind;
    uint32_t size; /* with its bytes, a multiple of 8 */
    int64_t a;
    int64_t b;
    int64_t c;
    int64_t result; /* of a call, which the replay must get as well */
};

struct tape_server {
    uint64_t id;
    int64_t role;
    char address[16];
};

/* Entries are struct raft_entry, whose pointers mean nothing, and then their data, each padded to 8
 * bytes. A snapshot is this with its servers and its data. */
struct tape_snapshot {
    uint64_t index; /* 0: there is none */
    uint64_t term;
    uint64_t configuration_index;
    uint64_t servers;
    uint64_t size;
};

static inline const void *tape_bytes(const struct tape_record *record)
{
    return record + 1;
}

static inline size_t tape_pad(size_t size)
{
    return (size + 7) & ~(size_t)7;
}

/* In-flight requests get the lowest free number, in both recording and replay, so that both
 * identify a completed request in the same way. */
struct tape_slot {
    void *request; /* NULL: the number is free */
    union {
        raft_io_append_cb appended;
        raft_io_send_cb sent;
        raft_io_snapshot_put_cb stored;
        raft_io_snapshot_get_cb fetched;
        raft_io_async_work_cb worked;
    } on_done;
};

struct tape_slots {
    struct tape_slot *slots;
    uint32_t capacity;
    uint32_t lowest; /* none below it is free */
};

static inline struct tape_slot *tape_slot_take(struct tape_slots *slots, void *request)
{
    uint32_t i = slots->lowest;
    while (i < slots->capacity && slots->slots[i].request != NULL) {
        i++;
    }
    if (i == slots->capacity) {
        const uint32_t capacity = i == 0 ? 64 : 2 * i;
        slots->slots = realloc(slots->slots, capacity * sizeof(*slots->slots));
        memset(&slots->slots[i], 0, (capacity - i) * sizeof(*slots->slots));
        slots->capacity = capacity;
    }
    slots->lowest = i + 1;
    slots->slots[i].request = request;
    return &slots->slots[i];
}

static inline struct tape_slot tape_slot_end(struct tape_slots *slots, uint32_t number)
{
    const struct tape_slot slot = slots->slots[number];
    slots->slots[number].request = NULL;
    if (number < slots->lowest) {
        slots->lowest = number;
    }
    return slot;
}

#endif
