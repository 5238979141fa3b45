/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The first pass of the history reader (jepsen.c): pairs each completion with its invocation.
 * Both passes share the state declared here. */
#ifndef SQUALL_ANALYSIS_JEPSEN_EVENTS_H
#define SQUALL_ANALYSIS_JEPSEN_EVENTS_H

#include "analysis/history/edn.h"
#include "analysis/history/jepsen.h"

#define JEPSEN_EVENTS_MAX (UINT32_C(1) << 30)
#define JEPSEN_UNPAIRED   UINT32_MAX

struct jepsen_event {
    size_t at; /* byte offset of its record */
    int64_t id;
    int64_t time;   /* ns; -1: not given by the record */
    uint64_t place; /* its first position in the order of all invocations and completions */
    uint32_t takes; /* both records of a drain: the number of dequeues it represents; else 0 */
    uint32_t process;
    uint32_t pair;           /* of an invocation: its completion, or JEPSEN_UNPAIRED */
    enum sq_outcome outcome; /* OPEN: an invocation */
};

struct jepsen_reading {
    struct op_history *op_history;
    struct jepsen_source *source;
    struct edn_reader reader;
    struct edn_reader invocations; /* holds an invocation while `reader` holds its completion */
    const struct edn *invocation;  /* of the operation that is being added */
    struct map named;              /* text of a process -> its number */
    int64_t latest;                /* the largest time so far */
    int64_t queued;                /* an upper bound of the elements left in all queues */
    struct vec events;             /* struct jepsen_event */
    struct map open;               /* process -> its invocation without a completion */
    struct text word;              /* a value as text */
    struct err *err;
};

/* Sets the error and its position. Returns false. */
bool jepsen_refuse(struct jepsen_reading *reading, const struct edn *where, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The canonical text of a value; valid until the next call. */
const char *jepsen_word_of(struct jepsen_reading *reading, const struct edn *value);
/* Opens `reader` and fills `events`, all but their places. */
bool jepsen_read_events(struct jepsen_reading *reading);

#endif
