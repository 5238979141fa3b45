/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The steps of migrate_results. Each runs inside its transaction, on today's tables. */
#ifndef SQUALL_MIGRATE_STEPS_H
#define SQUALL_MIGRATE_STEPS_H

#include "analysis/results/store.h"
#include "sim/base/arena.h"
#include "sim/base/signature.h"
#include "sim/input/yaml.h"

/* Stores the facts, signatures and causes that earlier releases had only in their messages. */
[[nodiscard]] bool migrate_messages(struct results *results, struct err *err);
/* Rewrites the stored scenarios, and describes the newest campaign if the file does not. */
[[nodiscard]] bool migrate_campaign(struct results *results, struct err *err);

/* NULL: the text is damaged. Its reader reports that later. */
const struct yaml_node *migrate_parse(const char *yaml, struct arena *arena);
struct signature migrate_signature(const char *check, const char *message);
/* A text that the sentences of one cause share. */
const char *migrate_cause(struct arena *arena, const char *sentence);

/* Makes a function available to the connection's SQL. */
[[nodiscard]] bool migrate_define(struct results *results, const char *name, int argument_count,
                                  void (*call)(sqlite3_context *, int, sqlite3_value **),
                                  struct err *err);

/* NULL becomes "". */
static inline const char *migrate_text(sqlite3_value *value)
{
    const unsigned char *text = sqlite3_value_text(value);
    return text != nullptr ? (const char *)text : "";
}

#endif
