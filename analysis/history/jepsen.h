/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a Jepsen history, in EDN or JSON, into a op_history. Records are maps with :type, :f,
 * :value and :process, in chronological order. :f and :value take the forms that the tests of
 * Jepsen, Knossos and Elle write:
 *
 *   register, cas-register   read 5 · write 5 · cas [5 6]
 *   multi-register           txn [[read x 5] [write y 6]] · read {x 5} · write {y 6}
 *   mutex                    acquire · release
 *   append                   append 5 · read [5 6]
 *   set                      add 5 · read [5 6]
 *   counter                  add 5 · read 5
 *   queue                    enqueue 5 · dequeue 5 · drain [5 6]
 *   list-append              txn [[append x 5] [r x [5 6]]]
 *   rw-register              txn [[w x 5] [r x 5]]
 *   bank                     transfer {from x, to y, amount 5} · read {x 5, y 6}
 *   log                      send [[send x 5]], then [[send x [OFFSET 5]]]
 *                            poll [[poll]], then [[poll {x [[OFFSET 5] [OFFSET 6]]}]]
 *   unique-ids               generate 5
 *   kv                       get "ab" · put "a" · append "b"
 *
 * A transfer needs sufficient funds, unless the map has {overdraft true}. A poll may give its
 * request next to its value, as :from (an offset) and :limit (the maximum number of records). A
 * record missing from such a poll did not exist. Both are squall extensions, which other checkers
 * ignore. For a single-key operation the value may be [KEY VALUE], or the key may be in :key. Keys
 * and values may be anything. A process is a number or a name. Only records of :nemesis are
 * skipped. An :ok record must repeat the request of its invocation. */
#ifndef SQUALL_ANALYSIS_JEPSEN_H
#define SQUALL_ANALYSIS_JEPSEN_H

#include "analysis/history/op_history.h"
#include "sim/base/err.h"

#include <stddef.h>

#define JEPSEN_MODEL_MAP(X)                                                                        \
    X(JEPSEN_REGISTER, "register")                                                                 \
    X(JEPSEN_CAS_REGISTER, "cas-register")                                                         \
    X(JEPSEN_MULTI_REGISTER, "multi-register")                                                     \
    X(JEPSEN_MUTEX, "mutex")                                                                       \
    X(JEPSEN_APPEND, "append")                                                                     \
    X(JEPSEN_SET, "set")                                                                           \
    X(JEPSEN_COUNTER, "counter")                                                                   \
    X(JEPSEN_QUEUE, "queue")                                                                       \
    X(JEPSEN_LIST_APPEND, "list-append")                                                           \
    X(JEPSEN_RW_REGISTER, "rw-register")                                                           \
    X(JEPSEN_BANK, "bank")                                                                         \
    X(JEPSEN_LOG, "log")                                                                           \
    X(JEPSEN_UNIQUE_IDS, "unique-ids")                                                             \
    X(JEPSEN_KV, "kv")

enum jepsen_model {
#define JEPSEN_ENUM(code, name) code,
    JEPSEN_MODEL_MAP(JEPSEN_ENUM)
#undef JEPSEN_ENUM
        JEPSEN_MODEL_COUNT
};

struct jepsen_source {
    const char *text; /* UTF-8 */
    size_t size;
    enum jepsen_model model;
    bool is_nil_unknown;      /* a read of nil is an unknown result, as in Knossos; else no value */
    size_t wrong_at;          /* set on an error: its byte offset */
    uint64_t backwards_count; /* set: records whose time is below that of an earlier record */
    size_t backwards_at;      /* the first of them, in bytes */
};

const char *jepsen_model_name(enum jepsen_model model);
[[nodiscard]] bool jepsen_model_find(const char *name, enum jepsen_model *model, struct err *err);
/* Parses a value of this model from EDN text. */
[[nodiscard]] bool jepsen_value(struct op_history *op_history, enum jepsen_model model,
                                const char *text, int64_t *value, struct err *err);
/* Parses the initial balances from {KEY BALANCE ...} in EDN. */
[[nodiscard]] bool jepsen_balances(struct op_history *op_history, const char *text,
                                   struct err *err);
/* Fills a op_history that has no operations yet. */
[[nodiscard]] bool jepsen_read(struct op_history *op_history, struct jepsen_source *source,
                               struct err *err);

#endif
