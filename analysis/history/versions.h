/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The versions of every key in a history of transactions: who wrote them, who read which, and which
 * is certain to follow which. Finds on the way what needs no cycle to be wrong. */
#ifndef SQUALL_ANALYSIS_VERSIONS_H
#define SQUALL_ANALYSIS_VERSIONS_H

#include "analysis/history/anomalies.h"
#include "analysis/history/chronicle.h"
#include "sim/base/arena.h"
#include "sim/base/text.h"

#include <stdbool.h>
#include <stdint.h>

/* No version, no operation, no step. */
#define VERSIONS_NONE UINT32_MAX

/* What one step wrote, or the initial version of a key, which is the one with the key's index. */
struct version {
    int64_t value;
    uint32_t key;
    uint32_t writer;   /* operation; NONE: the initial version */
    uint32_t before;   /* what its writer wrote to the key just before it */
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
    uint32_t reader;  /* whose step that is */
    uint32_t certain; /* as much of it as no other list contradicts */
    uint32_t end;     /* the version after which `next` ends, */
    uint32_t open;    /* and how many transactions wrote something that follows it in some order */
    bool is_unclear;  /* nothing can be said of this key */
};

struct versions {
    const struct chronicle *chronicle;
    struct anomalies *anomalies;
    struct arena *arena;
    struct version *items;
    uint32_t count;
    struct version_key *keys;
    /* For every step of the chronicle: the version that it wrote, or the one that it read from
     * somebody else; NONE: it says nothing. */
    uint32_t *of_step;
    bool *has_happened;  /* for every operation */
    uint64_t compared;   /* reads */
    struct text unclear; /* why the first unclear key is; "": there is none */
    uint32_t *slots;     /* version by key and value */
    uint32_t slot_mask;
};

/* Memory comes from the arena. Anomalies are added. */
void versions_init(struct versions *versions, const struct chronicle *chronicle,
                   struct arena *arena, struct anomalies *anomalies);
void versions_release(struct versions *versions);

static inline bool versions_is_list(const struct version_key *key)
{
    return (key->kinds & (1 << SQ_STEP_APPEND | 1 << SQ_STEP_LIST)) != 0;
}
/* Does it follow the end of what is certain, in an order that nobody knows? */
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
