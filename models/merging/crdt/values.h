/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Maps the gossip entries of a key to a value of one of the types in models/merging/merge. An entry
 * is a one-line state, and the value is the merge of all entries over an empty base. After a step
 * changes the value, the lines that differ are removed or added as entries. A counter has one entry
 * per process that added to it, holding the sum of that process's additions. */
#ifndef SQUALL_MODELS_CRDT_VALUES_H
#define SQUALL_MODELS_CRDT_VALUES_H

#include "../cells.h"
#include "../gossip/gossip.h"

enum values_kind {
    VALUES_COUNTER,
    VALUES_GROW_ONLY_SET,
    VALUES_SET,
    VALUES_LOG,
    VALUES_QUEUE,
    VALUES_LAST_WRITER,
    VALUES_MULTI_VALUE,
};
#define VALUES_KINDS "counter|grow-only-set|set|log|queue|last-writer|multi-value"

struct values {
    struct sq_env *env;
    struct gossip *gossip;
    enum values_kind kind;
};

/* Does this kind of value support the request? */
bool values_allow(enum values_kind kind, const struct sq_kv_request *request, const void *steps);
/* Returns cells for applying requests to these values. The caller releases them. */
struct cells values_cells(struct values *values);
/* Writes the changed cells back as gossip entries. */
void values_write(struct values *values, const struct cells *cells);
/* gossip_options.on_change */
void values_on_change(struct sq_env *env, struct gossip_key *key, const struct gossip_entry *entry,
                      bool is_added);

#endif
