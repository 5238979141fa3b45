/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Materialised views of the change log, one per key. The log is a gossip set without removals
 * (models/merging/gossip), and each change is one entry. A view is the fold of its key's changes in
 * time order, according to the value type (models/merging/merge). A change that arrives in order is
 * applied incrementally. A late one, for example after a partition, causes the key's view to be
 * rebuilt. */
#ifndef SQUALL_MODELS_LIVING_VIEW_H
#define SQUALL_MODELS_LIVING_VIEW_H

#include "../cells.h"
#include "../gossip/gossip.h"

/* A change as stored in the log. The node that accepted it has already evaluated any condition, so
 * it can be applied in any order. */
struct change {
    uint64_t time;   /* wall-clock time at that node in ns, and later than all changes in its log */
    uint64_t before; /* id of the last change in that node's view of the key; 0: none */
    uint64_t session;
    uint64_t sequence;
    uint64_t value;
    uint64_t other;
    uint16_t kind;     /* enum sq_step_kind */
    uint16_t is_again; /* the request is a retry */
    uint32_t place;    /* index of the step in its request, from 0 */
};

/* The view of one key. */
struct view {
    struct view *next_new;               /* list of views with changes that are not yet folded in */
    const struct gossip_entry **changes; /* log entries; the first `folded` are in time order */
    uint32_t count;
    uint32_t folded;
    uint32_t room;
    uint32_t audited;     /* number of changes at the last comparison with the log */
    bool has_repetitions; /* some changes come from retries */
    uint32_t rivals;      /* changes concurrent with their predecessor */
    uint32_t rivals_told;
    uint64_t key;
    struct merge_buffer state;
    void *note; /* caller's data, initially NULL */
};

struct views {
    struct sq_env *env;
    struct gossip *gossip;
    const struct merge_type *type;
    /* Called when a view has changed. May be NULL. */
    void (*on_update)(struct sq_env *env, struct view *view);
    struct view *first_new;
    uint64_t latest; /* time of the latest change in the log */
    struct merge_buffer spare;
};

/* Set env, type and on_update first. Set gossip before the first query. */
void views_init(struct views *views);

/* gossip_options.on_change */
void views_on_change(struct views *views, struct gossip_key *key, const struct gossip_entry *entry);
/* Folds in the new changes. False: there were none. */
bool views_update(struct views *views);
/* Returns cells for applying requests to the views. The caller releases them. */
struct cells views_cells(struct views *views);
struct views_request {
    const struct sq_kv_request *kv;
    const void *steps; /* the steps that follow `kv` */
    bool is_again;     /* the request is a retry */
};
/* Appends the request's changes to the log, unless it already has them. `reply` holds the response
 * from cells_apply; for a retry it is replaced with the original response. */
void views_log(struct views *views, const struct views_request *request, struct object *reply);

/* For sq_model.names. */
#define VIEWS_NAMES                                                                                \
    {SQ_NAME_COUNTER, "living.conflicts", "concurrent writes merged into a register"},             \
        {SQ_NAME_COUNTER, "living.late-changes",                                                   \
         "number of updates that arrived out of order, so that a node recomputed the key's value " \
         "from its log"},                                                                          \
        {SQ_NAME_INVARIANT, "living.view-is-fold",                                                 \
         "replaying a key's changes from the node's log gives the same value as that key's "       \
         "materialized view"}

#endif
