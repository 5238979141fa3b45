/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a op_history as a Jepsen history (analysis/history/jepsen.h), for external checkers. */
#ifndef SQUALL_ANALYSIS_JEPSEN_WRITE_H
#define SQUALL_ANALYSIS_JEPSEN_WRITE_H

#include "analysis/history/jepsen.h"

#include <stdio.h>

struct jepsen_target {
    FILE *out;
    enum jepsen_model model; /* must be able to express every step written */
    bool is_json;
    bool has_key; /* write only `key`, and omit it from values; not for transactions */
    int64_t key;
};

/* True if the model can express every step of the history. */
bool jepsen_tells(const struct op_history *op_history, enum jepsen_model model);
/* Chooses the first such model. Returns false if there is none; `err` then names a step. */
[[nodiscard]] bool jepsen_choose(const struct op_history *op_history, enum jepsen_model *model,
                                 struct err *err);
/* Writes one record per line, in time order. A response that cannot be expressed becomes `info`.
 * Returns the number of operations written. */
uint64_t jepsen_write(const struct op_history *op_history, const struct jepsen_target *target);

#endif
