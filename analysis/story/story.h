/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A story is the list of events in a run, or around a violation. It is built from the trace
 * (sim/worker/story/recorder.h) or the results file, and written as a diagram or for external tools
 * (reports/story/). Each actor has a lane: nodes first, then loads. */
#ifndef SQUALL_ANALYSIS_STORY_H
#define SQUALL_ANALYSIS_STORY_H

#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <stdint.h>

#define STORY_OPEN        INT64_MAX
#define STORY_NOBODY      UINT32_MAX
#define STORY_EVENTS_MAX  (UINT32_C(1) << 22)
#define STORY_NAME_SIZE   64
#define STORY_TARGETS_MAX 3

/* Event kinds and their names in the results file. The names keep their meaning. */
#define STORY_KIND_MAP(X)                                                                          \
    X(STORY_OPERATION, "operation") /* a client request, until response or timeout */              \
    X(STORY_MESSAGE, "message")     /* from `who` to `whom` */                                     \
    X(STORY_HANDLING, "handling")   /* a process handles one event */                              \
    X(STORY_DISK, "disk")                                                                          \
    X(STORY_LIFE, "life")                                                                          \
    X(STORY_FAULT, "fault")                                                                        \
    X(STORY_NOTE, "note")   /* a note from a node */                                               \
    X(STORY_VALUE, "value") /* a counted quantity changes to `value` */                            \
    X(STORY_FINDING, "finding")

enum story_kind {
#define STORY_KIND_ENUM(code, name) code,
    STORY_KIND_MAP(STORY_KIND_ENUM)
#undef STORY_KIND_ENUM
        STORY_KIND_COUNT
};

/* The relevance of an event to the story's violation. */
enum story_weight {
    STORY_ASIDE,   /* unrelated */
    STORY_NEAR,    /* other operations on the same keys, disk requests */
    STORY_AROUND,  /* node lifecycles; faults and leader changes before the first operation */
    STORY_CAUSE,   /* faults and leader changes between the first operation and the violation */
    STORY_CARRIES, /* messages of the operations that show the violation */
    STORY_SHOWS,   /* these operations, and the finding */
    STORY_WEIGHT_COUNT
};

/* What a diagram does with an event (relevance.h). Other formats list all events. */
enum story_relevance {
    STORY_CONTEXT, /* it is drawn */
    STORY_PROOF,   /* it is drawn and numbered */
    STORY_DETAIL,  /* it is only counted */
};

struct story_event {
    int64_t start_ns;
    int64_t end_ns; /* OPEN: not seen; equal to the start: an instant. Lost message: time of loss */
    uint64_t start_order; /* beginnings and ends in the order in which they happened; */
    uint64_t end_order;   /* UINT64_MAX with OPEN */
    enum story_kind kind;
    enum story_weight weight;
    enum story_relevance relevance;
    uint32_t cycle_place; /* in the cycle of dependencies that is the violation, from 1; 0: none */
    uint32_t targets[STORY_TARGETS_MAX]; /* FAULT: the lanes of its nodes */
    uint32_t target_count;               /* 0: it has no node, or too many */
    bool hits_leader;                    /* its only target was the leader when it began */
    uint32_t who;                        /* lane, or NOBODY */
    uint32_t whom;                       /* MESSAGE: the same */
    uint32_t operation; /* id of the client's operation that it is part of, or NOBODY */
    uint32_t handling;  /* MESSAGE: the event that handles it, or NOBODY */
    /* MESSAGE: dropped; LIFE: the node is down; OPERATION: cut off by the run's end; FAULT: reruns
     * have confirmed that it is guilty; DISK: it may have damaged the files */
    bool is_lost;
    bool is_pinned;   /* story_choose keeps it, in addition to those that it chooses */
    bool is_crossing; /* FINDING: a crossed threshold, and no failed check */
    size_t text;      /* story_text */
    int64_t value;
};

struct story_lane {
    char name[STORY_NAME_SIZE];
    bool is_client;
};

struct story {
    struct vec lanes; /* struct story_lane */
    /* struct story_event, in recording order; after story_choose, by start_ns, then start_order */
    struct vec events;
    struct text texts;                   /* one after another, each with its NUL */
    uint32_t left_out[STORY_KIND_COUNT]; /* omitted events, by kind */
    struct text preface; /* lines that readers need before the events, such as which run it is */
    struct text explanation;  /* of the violation: lines of text. A heading ends with a colon */
    const char *withdrawn_by; /* the doubt about its finding, which the caller sets; NULL: none */
    const char *message;      /* of its finding, which the caller sets for a diagram; NULL: none */
};

void story_init(struct story *story);
void story_release(struct story *story);
void story_clear(struct story *story);
uint32_t story_add_lane(struct story *story, const char *name, bool is_client);
/* The lane with this name, created if necessary. */
uint32_t story_lane_of(struct story *story, const char *name, bool is_client);
/* Adds an instantaneous event, valid until the next call. If the story is full, counts the event as
 * omitted and returns NULL. */
struct story_event *story_add(struct story *story, enum story_kind kind, uint32_t who,
                              int64_t at_ns);
/* Adds a pinned, instantaneous event after the run. Only `kind`, `who`, `start_ns`, `is_lost` and
 * `relevance` are read. */
void story_insert(struct story *story, const struct story_event *model, const char *text);
/* Adds a pinned copy of an event of a story with the same lanes. */
void story_pin(struct story *story, const struct story_event *event, const char *text);
void story_set_text(struct story *story, struct story_event *event, const char *text);
static inline const char *story_text(const struct story *story, const struct story_event *event)
{
    return text_of(&story->texts) + event->text;
}
static inline struct story_event *story_at(const struct story *story, uint32_t index)
{
    return vec_at(&story->events, index);
}
const char *story_lane_name(const struct story *story, uint32_t lane);
/* Adds `before`, and a duration with three digits. */
void story_add_span(struct text *out, const char *before, int64_t ns);
const char *story_kind_name(enum story_kind kind);
bool story_kind_find(const char *name, enum story_kind *kind);
/* Copies the most relevant events and counts the omitted ones. `most` is the approximate number to
 * keep, at most a few dozen for readability. */
void story_choose(const struct story *whole, uint32_t most, struct story *chosen);
/* Copies the events that are no details, with the lanes that they need, and counts the others. */
void story_condense(const struct story *story, struct story *condensed);

/* Assigns slots, counted from 0, to the events of one kind and lane, so that overlapping spans are
 * side by side. `slots` has an entry per event of the story; other entries are unchanged. Returns
 * the number of slots. */
uint32_t story_lay(const struct story *story, enum story_kind kind, uint32_t who, uint32_t *slots);

#endif
