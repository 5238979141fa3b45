/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Trace: the digest of the ordered event stream and the flight recorder (ring of the last
 * records), always on; and, on request, sinks that see every record: a text writer, a file of all
 * records. Only values go in, never addresses. */
#ifndef SQUALL_SIM_TRACE_H
#define SQUALL_SIM_TRACE_H

#include "sim/base/hash.h"

#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define TRACE_RING   4096
#define TRACE_NOBODY UINT32_MAX

/* What happened. Values are part of the digest: append only. */
#define TRACE_KIND_MAP(X)                                                                          \
    X(TRACE_NONE, "none")                                                                          \
    X(TRACE_BOOT, "boot")                                                                          \
    X(TRACE_LIFE, "life")                                                                          \
    X(TRACE_DELIVER, "deliver")                                                                    \
    X(TRACE_SEND, "send")                                                                          \
    X(TRACE_DROP, "drop")                                                                          \
    X(TRACE_TIMER, "timer")                                                                        \
    X(TRACE_WAKE, "wake")                                                                          \
    X(TRACE_CPU, "cpu")                                                                            \
    X(TRACE_FAULT, "fault")                                                                        \
    X(TRACE_LOAD, "load")                                                                          \
    X(TRACE_STUB, "stub")                                                                          \
    X(TRACE_INVOKE, "invoke")                                                                      \
    X(TRACE_ATTEMPT, "attempt")                                                                    \
    X(TRACE_COMPLETE, "complete")                                                                  \
    X(TRACE_SEEN, "seen")                                                                          \
    X(TRACE_DISK, "disk")                                                                          \
    X(TRACE_LOG, "log")                                                                            \
    X(TRACE_RESEND, "resend")                                                                      \
    X(TRACE_BEGIN, "begin") /* a process handles something, until TRACE_END or its death */        \
    X(TRACE_END, "end")

enum trace_kind {
#define TRACE_KIND_ENUM(code, name) code,
    TRACE_KIND_MAP(TRACE_KIND_ENUM)
#undef TRACE_KIND_ENUM
        TRACE_KIND_COUNT
};

struct trace_record {
    int64_t time_ns;
    uint32_t kind; /* enum trace_kind */
    uint32_t node; /* or TRACE_NOBODY, or node_count + load */
    uint64_t word; /* what it means depends on the kind */
    uint64_t extra;
};

/* Log lines and handling are told to sinks alone: no digest has them. */
static inline bool trace_is_counted(uint32_t kind)
{
    return kind != TRACE_LOG && kind != TRACE_BEGIN && kind != TRACE_END;
}

/* Sees every record, in order. `subject` is what the record is about, good during the call, or
 * NULL; of SEND, DELIVER and DROP a struct packet, DISK a struct disk_call, FAULT a struct
 * sq_fault_event, INVOKE, ATTEMPT and COMPLETE a struct sq_operation, BEGIN and END a struct item,
 * SEEN and LOG a text. */
struct trace_sink {
    void (*on_record)(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                      const void *subject);
    struct trace_sink *next;
};

/* Where a LOG comes from: its word. */
enum trace_source {
    TRACE_SAID,    /* sq_trace_ops.log */
    TRACE_PRINTED, /* to stdout or stderr */
    TRACE_DETAIL,  /* sq_trace_ops.detail */
    TRACE_OUTPUT,  /* a line of a real program's log */
};

struct trace {
    uint64_t digest;
    uint64_t count;            /* records so far */
    struct trace_record *ring; /* TRACE_RING of them */
    struct trace_sink *sinks;
    const void *subject; /* of the next record */
    bool is_detailed;    /* libraries are to tell what they do */
    bool is_starting;    /* the run is in its startup phase, which sinks see at time 0 */
};

void trace_init(struct trace *trace);
void trace_release(struct trace *trace);
void trace_reset(struct trace *trace);
void trace_sink_add(struct trace *trace, struct trace_sink *sink);
/* Takes a sink out again. */
void trace_sink_remove(struct trace *trace, struct trace_sink *sink);
/* For sinks only: a record that is not counted. */
void trace_tell(struct trace *trace, const struct trace_record *record);
const char *trace_kind_name(uint32_t kind);

/* What the next record is about: called just before it. */
static inline void trace_about(struct trace *trace, const void *subject)
{
    trace->subject = subject;
}

static inline void trace_record(struct trace *trace, int64_t time_ns, enum trace_kind kind,
                                uint32_t node, uint64_t word, uint64_t extra)
{
    struct trace_record *record = &trace->ring[trace->count & (TRACE_RING - 1)];
    *record = (struct trace_record){time_ns, kind, node, word, extra};
    trace->count++;
    uint64_t what = (((uint64_t)kind << 32) | node) ^ (word * UINT64_C(0x9fb21c651e98df25));
    trace->digest =
        hash_mix(trace->digest ^ (uint64_t)time_ns, what ^ ((extra << 29) | (extra >> 35)));
    if (__builtin_expect(trace->sinks != NULL, 0)) {
        trace_tell(trace, record);
    }
}

#endif
