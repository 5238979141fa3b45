/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Selects the part of a run that is related to a violation. */
#ifndef SQUALL_WORKER_FOCUS_H
#define SQUALL_WORKER_FOCUS_H

#include "analysis/run/result.h"
#include "analysis/story/story.h"
#include "sim/core/world.h"

#define FOCUS_KEYS_MAX 32

/* A key, with the value that it was given. */
struct focus_key {
    uint64_t key;
    uint64_t value; /* 0: it was only read */
};

/* The time range, operations, keys and nodes relevant to a violation. */
struct focus {
    int64_t from_ns; /* nothing before it matters */
    int64_t until_ns;
    uint32_t node; /* the node that shows the violation, or SQ_NODE_NONE */
    uint32_t operations[RESULT_OPERATIONS_MAX];
    uint32_t operation_count; /* 0: the violation concerns only the nodes' internal protocol */
    bool is_cycle;            /* each operation must precede the next one, and the last the first */
    bool is_death;            /* its message quotes the last output, whatever that says */
    char message[RESULT_MESSAGE_SIZE]; /* of the violation */
    struct focus_key keys[FOCUS_KEYS_MAX];
    uint32_t key_count;
    struct node_set others; /* nodes of unrelated shards */
};

/* `world` must be that of the violating run, with all its operations still present. */
void focus_init(struct focus *focus, const struct world *world,
                const struct result_violation *violation);
/* How closely the operation is related to the violation. */
enum story_weight focus_weight(const struct focus *focus, const struct sq_operation *operation);
/* The operation's place in the violation's cycle, from 1; 0: there is none. */
uint32_t focus_cycle_place(const struct focus *focus, const struct sq_operation *operation);
/* A line that the violation quotes is its proof. Other lines are details, unless they report an
 * error. */
enum story_relevance focus_line_relevance(const struct focus *focus, const char *line);
/* Does the message have a key and its new value? */
bool focus_is_carried(const struct focus *focus, const struct packet *packet);
/* Do the words name one of the keys? */
bool focus_is_named(const struct focus *focus, const struct packet *packet, const char *words);

#endif
