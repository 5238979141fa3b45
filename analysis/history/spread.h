/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tracks which process has which updates, and their arrival order, as nodes report them
 * (SQ_SEE_UPDATED, SQ_SEE_HEARD). A process is one incarnation of a node. */
#ifndef SQUALL_ANALYSIS_SPREAD_H
#define SQUALL_ANALYSIS_SPREAD_H

#include "sim/base/map.h"
#include "sim/base/vec.h"
#include "squall_check.h"

#include <stdint.h>

#define SPREAD_NONE UINT32_MAX

/* A process got an author's updates up to this number. */
struct spread_item {
    uint64_t author;
    uint64_t number;
    uint32_t next; /* next item of the same process, or NONE */
};

struct spread_update {
    uint64_t author;
    uint64_t number;
    uint64_t operation; /* the client operation that requested it; UINT64_MAX: none */
    uint32_t maker;     /* process */
    uint32_t last;      /* the maker's last item before it, or NONE */
    uint32_t next;      /* next update of the same author, or NONE */
};

struct spread_process {
    sq_node node;
    uint32_t first; /* index of its first item */
    uint32_t last;
};

/* The arrival of an update at a process. */
struct spread_arrival {
    sq_time time;
    uint64_t event;
    uint32_t process;
    uint32_t update;
};

struct spread {
    struct vec items;        /* struct spread_item */
    struct vec updates;      /* struct spread_update */
    struct vec processes;    /* struct spread_process */
    struct vec arrivals;     /* struct spread_arrival, makers' own ones as well */
    struct map process_of;   /* (node, incarnation) -> index */
    struct map first_of;     /* author -> first update */
    struct map last_of;      /* author -> last update */
    struct map has;          /* (process, author) -> number */
    struct map reached;      /* (process, author) -> the author's last update that has arrived */
    struct map requests;     /* client -> number of requests made */
    struct map operation_of; /* session << 32 | sequence -> operation */
};

void spread_init(struct spread *spread);
void spread_release(struct spread *spread);
void spread_clear(struct spread *spread);

/* Each client's operations must come in order. */
void spread_on_invoke(struct spread *spread, const struct sq_operation *operation);
/* Takes an SQ_SEE_UPDATED or SQ_SEE_HEARD event. */
void spread_on_seen(struct spread *spread, const struct sq_seen *seen);

/* Up to which number the process has the author's updates; 0: none of them. */
uint64_t spread_has(const struct spread *spread, uint32_t process, uint64_t author);
/* The first of the author's updates that the process does not have; NULL: it is not known. */
const struct spread_update *spread_missing(const struct spread *spread, uint32_t process,
                                           uint64_t author);

static inline struct spread_update *spread_update_at(const struct spread *spread, uint32_t index)
{
    return vec_at(&spread->updates, index);
}
static inline struct spread_item *spread_item_at(const struct spread *spread, uint32_t index)
{
    return vec_at(&spread->items, index);
}
static inline struct spread_process *spread_process_at(const struct spread *spread, uint32_t index)
{
    return vec_at(&spread->processes, index);
}

#endif
