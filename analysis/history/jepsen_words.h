/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of op_history steps in each Jepsen model. */
#ifndef SQUALL_ANALYSIS_JEPSEN_WORDS_H
#define SQUALL_ANALYSIS_JEPSEN_WORDS_H

#include "analysis/history/edn.h"
#include "analysis/history/jepsen.h"

struct jepsen_request {
    const char *name; /* NULL ends the table */
    enum sq_step_kind kind;
    uint32_t models; /* bits 1 << enum jepsen_model */
};

/* If a model has several names for a kind, the first is the usual one. */
extern const struct jepsen_request jepsen_requests[];

/* NULL if the model has no request of this name. */
const struct jepsen_request *jepsen_request_find(enum jepsen_model model, const struct edn *name);
/* True for the operations of a log client that neither send nor poll. */
bool jepsen_is_log_control(const struct edn *name);

/* True if a step of this kind returns its value instead of taking one. */
static inline bool jepsen_is_reading(uint32_t kind)
{
    return kind == SQ_STEP_READ || kind == SQ_STEP_LIST || kind == SQ_STEP_TAKE ||
           kind == SQ_STEP_ID;
}

/* True if the model's operations are lists of steps. */
static inline bool jepsen_has_transactions(enum jepsen_model model)
{
    return model == JEPSEN_MULTI_REGISTER || model == JEPSEN_LIST_APPEND ||
           model == JEPSEN_RW_REGISTER;
}

#endif
