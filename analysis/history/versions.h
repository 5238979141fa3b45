/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The versions of every key in a transaction history: their writers, their readers, and their order
 * where it is certain. Also finds the anomalies that need no cycle. */
#ifndef SQUALL_ANALYSIS_VERSIONS_H
#define SQUALL_ANALYSIS_VERSIONS_H

#include "analysis/history/anomalies.h"
#include "analysis/history/op_history.h"
#include "sim/base/arena.h"
#include "sim/base/text.h"

#include <stdint.h>

/* No version, no operation, no step. */
#define VERSIONS_NONE UINT32_MAX

/* The value written by one step, or a key's initial version, whose index is the key's index. */
struct version {
    int64_t value;
    uint32_t key;
    uint32_t writer;   /* operation; NONE: the initial version */
    uint32_t before;   /* its writer's previous write to the key */
    uint32_t next;     /* the version that is certain to follow */
    uint32_t updater;  /* the first operation that read it and then wrote the key */
    uint32_t seen;     /* 1 + the last step that showed it; 0: none did */
    uint32_t position; /* 1 + its first index in the longest list that was read; 0: not in it */
    bool is_final;     /* its writer wrote no later one to the key */
    bool is_placed;    /* it is `next` of another one of its list */
};

struct version_key {
    uint32_t kinds; /* bits 1 << enum sq_step_kind */
    uint32_t last;  /* version that was written last, by start of its writer */
    /* Lists: the longest one that was read. */
    uint32_t trunk;   /* its step, or NONE */
    uint32_t reader;  /* the operation of that step */
    uint32_t certain; /* length of its prefix that no other list contradicts */
    uint32_t end;     /* the version after which `next` ends, */
    uint32_t open;   /* and the number of transactions whose writes follow it in an unknown order */
    bool is_unclear; /* this key cannot be analysed */
};

struct versions {
    const struct op_history *op_history;
    struct anomalies *anomalies;
    struct arena *arena;
    struct version *items;
    uint32_t count;
    struct version_key *keys;
    /* For each step of the op_history: the version that it wrote, or read from another transaction;
     * NONE: the step gives no information. */
    uint32_t *of_step;
    bool *has_happened;  /* for every operation */
    uint64_t compared;   /* reads */
    struct text unclear; /* why the first unclear key is unclear; "": there is none */
    uint32_t *slots;     /* version by key and value */
    uint32_t slot_mask;
};

/* Memory comes from the arena. Anomalies are added. */
void versions_init(struct versions *versions, const struct op_history *op_history,
                   struct arena *arena, struct anomalies *anomalies);
void versions_release(struct versions *versions);

static inline bool versions_is_list(const struct version_key *key)
{
    return (key->kinds & (1 << SQ_STEP_APPEND | 1 << SQ_STEP_LIST)) != 0;
}
/* True if the version follows the key's certain versions, in an unknown order. */
static inline bool versions_is_open(const struct versions *versions, const struct version *version)
{
    return version->writer != VERSIONS_NONE && !version->is_placed && version->is_final &&
           versions->has_happened[version->writer] && !versions->keys[version->key].is_unclear;
}

/* "#12" */
void versions_print_operation(struct text *text, const struct versions *versions,
                              uint32_t operation);
/* "appended 5 to key x", "wrote 5 to key 3", as its writer did. */
void versions_print_write(struct text *text, const struct versions *versions, uint32_t version);

#endif
