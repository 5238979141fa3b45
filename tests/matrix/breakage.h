/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Breaks a correct store from the outside, by rewriting its requests and responses. The plugin
 * (wrapper.c) and the Maelstrom node (node.c) share this code. */
#ifndef SQUALL_TESTS_MATRIX_BREAKAGE_H
#define SQUALL_TESTS_MATRIX_BREAKAGE_H

#include "squall.h"

#define BREAKAGE_STEPS_MAX    8 /* per request */
#define BREAKAGE_KEY_SLOTS    16
#define BREAKAGE_REPLAY_DELAY 6 /* writes between a write and its repetition */

enum breakage_kind {
#define BREAKAGE(symbol, name, description) BREAKAGE_##symbol,
#include "breakage.def"
#undef BREAKAGE
};

/* A plain read or update is a transaction of one step. */
struct transaction {
    uint32_t count;
    struct sq_step steps[BREAKAGE_STEPS_MAX];
};

/* Set `kind` and `onset`; the other members start at zero. */
struct breakage {
    enum breakage_kind kind;
    sq_time onset; /* since the start of the run */
    uint64_t reads;
    uint64_t writes;
    uint64_t writes_by_key[BREAKAGE_KEY_SLOTS];
    uint64_t epoch; /* how often the store has forgotten everything */
    uint64_t last_id;
    struct transaction recent[BREAKAGE_REPLAY_DELAY];
};

enum breakage_action {
    ACTION_FORWARD, /* run `request`, and patch its results */
    ACTION_IGNORE,
    ACTION_RESPOND, /* with `status` and no results */
};

/* What replaces the results of a step. */
enum breakage_patch {
    PATCH_NONE,
    PATCH_EMPTY,
    PATCH_LENGTH, /* their number: the offset that a dropped append would have had */
    PATCH_CONSTANT,
    PATCH_SAME_ID,
    PATCH_NEXT_ID,
    PATCH_TTL,    /* the requested one */
    PATCH_VALUES, /* the same results, with a constant for each value of a get or a poll */
};

struct breakage_plan {
    enum breakage_action action;
    enum sq_status status;
    struct transaction request;
    enum breakage_patch patches[BREAKAGE_STEPS_MAX];
    struct transaction
        extra; /* run after `request` unless it is empty; no client gets a response */
};

/* Decides what the store does with a request that arrives at `now`. */
struct breakage_plan breakage_plan(struct breakage *breakage, sq_time now,
                                   const struct transaction *request);

/* Copies the results of a successful request (per step: a count, then the values) to `patched`,
 * which needs room for one more word per step. Returns the number of words written. */
size_t breakage_patch(struct breakage *breakage, const struct breakage_plan *plan,
                      const uint64_t *results, uint64_t *patched);

#endif
