/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The records of the outbox (shm.h). Each has a header, which may be followed by data. The comment
 * of a kind names its member of struct shm_record, and then its data. */
#ifndef SQUALL_PROCESS_SHM_RECORD_H
#define SQUALL_PROCESS_SHM_RECORD_H

#include <stdint.h>

/* The first kind of each area. */
#define SHM_RECORDS_NET  0x100
#define SHM_RECORDS_FILE 0x200

enum shm_record_kind {
    RECORD_LOG,       /* log; the text */
    RECORD_REFUSED,   /* refused; the argument */
    RECORD_INPUT,     /* input; a path outside the node's directory */
    RECORD_CALL,      /* call; struct shm_call */
    RECORD_COMMAND,   /* no member; a program that starts and its first operand, with NULs */
    RECORD_OUTPUT,    /* output; the text */
    RECORD_COMPUTE,   /* compute */
    RECORD_ENDLESS,   /* no member; the uint32_t slot of a thread whose loop cannot end */
    RECORD_STEP,      /* no member; struct shm_step. Later records belong to its timer. */
    RECORD_DATAGRAM,  /* no member; struct shm_datagram and its payload, for other nodes */
    RECORD_QUERY,     /* the same over IPv4, for the name server */
    RECORD_ADDRESSES, /* no member; shm_hosts.added has changed, or struct shm_neighbor_request */
    RECORD_MEMORY,    /* no member; struct shm_memory_event */
    RECORD_PAUSE,     /* no member; struct shm_pause */
    RECORD_RESUME,    /* no member; struct shm_resume */
    RECORD_NO_PAUSES, /* no member; the name of a program that has no pause points */
    RECORD_WATCHDOG,  /* watchdog; struct watchdog_device */
    RECORD_SHORT_IO,  /* short_io */
    RECORD_UNIX,      /* no member; struct shm_unix_target */
    RECORD_ENDED,     /* ended */
    RECORD_EXIT,      /* ended, for the first process */
};

/* Records about a TCP socket or the console, which tcp_record handles. */
enum shm_net_record {
    RECORD_CONNECT = SHM_RECORDS_NET, /* net */
    RECORD_NO_PORT,    /* net; the struct shm_endpoint for which connect has found no port */
    RECORD_LISTEN,     /* net */
    RECORD_SEND,       /* send; the bytes, or none if only `push` has changed */
    RECORD_TAKEN,      /* taken: a window update */
    RECORD_QUICK_ACK,  /* net */
    RECORD_END,        /* net: a shutdown for writing */
    RECORD_OPTIONS,    /* net: the option of a timer or a buffer has changed */
    RECORD_DISCONNECT, /* net: resets the connection, or stops listening */
    RECORD_CLOSE,      /* close: the last reference is gone */
    RECORD_MESSAGE,    /* message; before a send, its first bytes */
};

/* Records that disk_record handles. */
enum shm_file_record {
    RECORD_DISK = SHM_RECORDS_FILE, /* disk */
    RECORD_DISK_NOTICE,             /* notice */
    RECORD_DISK_STAGE,              /* stage; the bytes */
};

/* Why a call was refused. */
enum shm_refusal {
    REFUSAL_CONNECT, /* connection to an address that no program has */
    REFUSAL_PROGRAM,
    REFUSAL_WRITE,   /* write to a file outside the node's directory */
    REFUSAL_CHANGE,  /* any other change outside the node's directory */
    REFUSAL_HIDDEN,  /* a file in /proc or /sys */
    REFUSAL_ADDRESS, /* an invalid pointer */
    REFUSAL_UNSUPPORTED,
    REFUSAL_ENTROPY,   /* no call has failed: a file has a random number instruction */
    REFUSAL_NO_EFFECT, /* the call has succeeded, but a part of it is not simulated */
    REFUSAL_THREAD_LIMIT,
    REFUSAL_DEVICE,            /* a name in /dev that does not exist */
    REFUSAL_LEAK_CHECK,        /* no call has failed: LeakSanitizer is turned off */
    REFUSAL_COPIED_BREAKPOINT, /* no call has failed: the program has run a copy of one */
    REFUSAL_CPU_QUERY, /* a file may have an unreplaced query. With an error, it does not fault. */
    REFUSAL_IGNORED_OPTION, /* no call has failed: Linux would have applied a socket option */
    REFUSAL_COUNT,
};

/* A bit of shm_writer.description: the text is from a sanitizer's runtime. */
#define SHM_WRITER_SANITIZER (UINT32_C(1) << 30)

/* The process and the description that wrote some text. */
struct shm_writer {
    int32_t pid;
    uint32_t description;
};

struct shm_record_log {
    struct shm_writer writer;
    bool is_assertions; /* the description is the file of assertions */
};

/* Text on a standard stream of a process that squall has spawned. A descendant may write it. */
struct shm_record_output {
    struct shm_writer writer;
    int32_t spawned_pid;
    uint32_t stream; /* 1, 2 or SHM_STREAM_MODES */
};

struct shm_record_refused {
    uint16_t number; /* of the system call */
    uint8_t reason;  /* enum shm_refusal */
    uint8_t error;
    int32_t pid;
    int32_t group;
    uint32_t calls; /* the low bits of shm.calls */
};

struct shm_record_input {
    bool is_listed;
};

struct shm_record_call {
    uint32_t number; /* of the system call */
};

struct shm_record_compute {
    uint32_t thread; /* it waits until the CPU has done its owed_ns */
};

struct shm_record_watchdog {
    bool is_ping;
};

/* A call that the fault `short-io` has cut short. */
struct shm_record_short_io {
    uint32_t size;
    uint32_t whole_size; /* without the fault */
    bool is_write;
};

struct shm_record_ended {
    int32_t pid;
    int32_t real_pid;
    uint16_t status; /* as in wait(2) */
    uint16_t
        lacks_program; /* its image could not execute it; a shell exits with the same statuses */
    uint32_t calls;    /* the low bits of shm.calls */
};

/* Every record of enum shm_net_record begins with its socket. */
struct shm_record_net {
    uint32_t socket;
};

/* When the last partial segment of a write is sent. */
enum shm_push {
    PUSH_NOW,   /* TCP_NODELAY */
    PUSH_NAGLE, /* when the previous partial segment is acknowledged */
    PUSH_CORK,  /* TCP_CORK: when it is full, or after 200 ms */
    /* MSG_MORE: the same, but the next acknowledgement changes them to PUSH_NOW and PUSH_NAGLE */
    PUSH_MORE_NOW,
    PUSH_MORE_NAGLE,
    PUSH_LATER, /* the next record continues the write */
};

static inline bool shm_push_has_more(enum shm_push push)
{
    return push == PUSH_MORE_NOW || push == PUSH_MORE_NAGLE;
}

struct shm_record_send {
    uint32_t socket;
    bool is_continued; /* the previous record has an earlier part of the same write */
    bool is_plain;     /* the peer is a program, and the window needs no refill */
    bool is_queued;    /* the sender has put the data into the peer's socket on this node */
    uint8_t push;      /* enum shm_push */
};

/* A thread is at a step (sim/spec/step.h). */
struct shm_record_message {
    uint32_t socket;
    uint8_t point; /* enum step_point */
    bool is_repeated;
};

struct shm_record_taken {
    uint32_t socket;
    uint32_t bytes;
};

struct shm_record_close {
    uint32_t socket;
    uint32_t state; /* enum shm_socket_state, before the close */
};

struct shm_record_disk {
    uint32_t thread; /* its struct shm_disk has the request */
};

/* A call of the file system that has no result. */
struct shm_record_notice {
    uint32_t op; /* enum fs_op */
    uint32_t file;
    int32_t pid;
    uint32_t thread;
};

/* A part of the thread's next write, which exceeds SHM_CHUNK. */
struct shm_record_stage {
    uint32_t thread;
    uint32_t write_size;
    uint32_t offset; /* of this part in the write */
};

struct shm_record {
    uint32_t kind; /* enum shm_record_kind, shm_net_record or shm_file_record */
    uint32_t size; /* bytes of data that follow, before padding to a multiple of 8 */
    union {
        struct shm_record_log log;
        struct shm_record_output output;
        struct shm_record_refused refused;
        struct shm_record_input input;
        struct shm_record_call call;
        struct shm_record_compute compute;
        struct shm_record_watchdog watchdog;
        struct shm_record_short_io short_io;
        struct shm_record_ended ended;
        struct shm_record_net net;
        struct shm_record_send send;
        struct shm_record_message message;
        struct shm_record_taken taken;
        struct shm_record_close close;
        struct shm_record_disk disk;
        struct shm_record_notice notice;
        struct shm_record_stage stage;
    };
};

static_assert(sizeof(struct shm_record) == 24,
              "another size changes when the outbox is full, and so the digests");

/* An intercepted system call, for the detailed trace. */
struct shm_call {
    int64_t arg[3];
    int64_t result;
    uint32_t size;
    char text[100]; /* the start of the data read or written, or the path */
};

/* The state of a node that has become idle. */
struct shm_step {
    int64_t timer_ns; /* when it runs again, or SHM_NEVER */
    uint64_t calls;
    uint64_t history;
};

/* The bytes that a record takes in the outbox. */
static inline uint32_t shm_record_bytes(const struct shm_record *record)
{
    return (uint32_t)sizeof(*record) + ((record->size + 7) & ~7U);
}

#endif
