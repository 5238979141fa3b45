/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Transaction anomalies, the consistency models that forbid them, and the cases found. Names,
 * meanings and the table of forbidden anomalies (elle.consistency-model) follow Elle (Kingsbury &
 * Alvaro, VLDB 2020), after Adya (1999). There are no predicate reads, so G2-item is all of G2.
 * Only strict serializability forbids anomalies that depend on client order (-process) or on real
 * time (-realtime). */
#ifndef SQUALL_ANALYSIS_ANOMALIES_H
#define SQUALL_ANALYSIS_ANOMALIES_H

#include "analysis/history/finding.h"
#include "analysis/history/op_history.h"

#include <stdint.h>

/* Consistency models, weakest first. Repeatable read and snapshot isolation are incomparable. */
enum transactions_promise {
    TRANSACTIONS_READ_UNCOMMITTED,
    TRANSACTIONS_READ_COMMITTED,
    TRANSACTIONS_REPEATABLE_READ,
    TRANSACTIONS_SNAPSHOT_ISOLATION,
    TRANSACTIONS_SERIALIZABLE,
    TRANSACTIONS_STRICT_SERIALIZABLE,
    TRANSACTIONS_PROMISE_COUNT
};

/* Bit sets of consistency models. */
#define PROMISES_ALL        0x3F
#define PROMISES_COMMITTED  0x3E /* read committed and stronger */
#define PROMISES_REPEATABLE 0x3C /* repeatable read, snapshot isolation and stronger */
#define PROMISES_SNAPSHOT   0x38 /* snapshot isolation and stronger */
#define PROMISES_ITEM       0x34 /* repeatable read and stronger */
#define PROMISES_STRICT     0x20

/* ANOMALY(symbol, name, weakest model violated, models that forbid it), most severe first. The last
 * fifteen are dependency cycles: each transaction depends on a write of the previous one (ww, wr),
 * or the previous one missed its write (rw). */
#define ANOMALY_MAP(X)                                                                             \
    /* a list has a duplicate element; a read returned a value that was never written */           \
    X(DUPLICATE, "duplicate-elements", READ_UNCOMMITTED, PROMISES_ALL)                             \
    X(THIN_AIR, "thin-air-read", READ_UNCOMMITTED, PROMISES_ALL)                                   \
    /* a write of a failed transaction was read; it was built upon */                              \
    X(G1A, "G1a", READ_COMMITTED, PROMISES_COMMITTED)                                              \
    X(DIRTY_UPDATE, "dirty-update", READ_COMMITTED, PROMISES_COMMITTED)                            \
    /* two lists of one key diverge, or a list contradicts the order of a transaction's appends */ \
    X(INCOMPATIBLE, "incompatible-order", READ_COMMITTED, PROMISES_COMMITTED)                      \
    /* a read returned an intermediate value, which its writer later overwrote */                  \
    X(G1B, "G1b", READ_COMMITTED, PROMISES_COMMITTED)                                              \
    /* a transaction read its own later write */                                                   \
    X(FUTURE, "future-read", READ_COMMITTED, PROMISES_COMMITTED)                                   \
    /* a transaction contradicts its own earlier writes or reads */                                \
    X(INTERNAL, "internal", SNAPSHOT_ISOLATION, PROMISES_SNAPSHOT)                                 \
    /* two transactions have read the same version and both replaced it */                         \
    X(LOST_UPDATE, "lost-update", SNAPSHOT_ISOLATION, PROMISES_REPEATABLE)                         \
    /* ww; ww and wr; one rw; several rw, never two in a row; several rw */                        \
    X(G0, "G0", READ_UNCOMMITTED, PROMISES_ALL)                                                    \
    X(G1C, "G1c", READ_COMMITTED, PROMISES_COMMITTED)                                              \
    X(G_SINGLE, "G-single", SNAPSHOT_ISOLATION, PROMISES_REPEATABLE)                               \
    X(G_NONADJACENT, "G-nonadjacent", SNAPSHOT_ISOLATION, PROMISES_REPEATABLE)                     \
    X(G2_ITEM, "G2-item", REPEATABLE_READ, PROMISES_ITEM)                                          \
    /* the same with the order of a client's operations */                                         \
    X(G0_PROCESS, "G0-process", STRICT_SERIALIZABLE, PROMISES_STRICT)                              \
    X(G1C_PROCESS, "G1c-process", STRICT_SERIALIZABLE, PROMISES_STRICT)                            \
    X(G_SINGLE_PROCESS, "G-single-process", STRICT_SERIALIZABLE, PROMISES_STRICT)                  \
    X(G_NONADJACENT_PROCESS, "G-nonadjacent-process", STRICT_SERIALIZABLE, PROMISES_STRICT)        \
    X(G2_ITEM_PROCESS, "G2-item-process", STRICT_SERIALIZABLE, PROMISES_STRICT)                    \
    /* the same with real time */                                                                  \
    X(G0_REALTIME, "G0-realtime", STRICT_SERIALIZABLE, PROMISES_STRICT)                            \
    X(G1C_REALTIME, "G1c-realtime", STRICT_SERIALIZABLE, PROMISES_STRICT)                          \
    X(G_SINGLE_REALTIME, "G-single-realtime", STRICT_SERIALIZABLE, PROMISES_STRICT)                \
    X(G_NONADJACENT_REALTIME, "G-nonadjacent-realtime", STRICT_SERIALIZABLE, PROMISES_STRICT)      \
    X(G2_ITEM_REALTIME, "G2-item-realtime", STRICT_SERIALIZABLE, PROMISES_STRICT)

enum anomaly {
#define ANOMALY_ENUM(symbol, name, breaks, forbidden) ANOMALY_##symbol,
    ANOMALY_MAP(ANOMALY_ENUM)
#undef ANOMALY_ENUM
        ANOMALY_COUNT
};

/* "G-single-realtime" */
const char *anomaly_name(enum anomaly anomaly);
/* Name of the weakest model that the anomaly violates. Snapshot isolation is chosen if it violates
 * both that and repeatable read. */
const char *anomaly_breaks(enum anomaly anomaly);

/* "snapshot-isolation" */
const char *transactions_promise_name(enum transactions_promise promise);
/* Returns false if no consistency model has this name. */
bool transactions_promise_find(const char *name, enum transactions_promise *promise);

/* The cases of one anomaly in a history. */
struct anomaly_case {
    uint64_t count;
    uint32_t operations[FINDING_OPERATIONS_MAX]; /* of the reported case */
    uint32_t operation_count;
    struct text text;
};

struct anomalies {
    const struct op_history *op_history;
    struct anomaly_case cases[ANOMALY_COUNT];
};

void anomalies_init(struct anomalies *anomalies, const struct op_history *op_history);
void anomalies_release(struct anomalies *anomalies);
/* Counts a case between two operations, which may be the same. Returns the text to fill for the
 * first case of this anomaly, else NULL. */
struct text *anomalies_add(struct anomalies *anomalies, enum anomaly anomaly, uint32_t first,
                           uint32_t second);
/* The most severe anomaly found that the model forbids, or ANOMALY_COUNT if there is none. An
 * anomaly is more severe if it violates more models. */
enum anomaly anomalies_worst(const struct anomalies *anomalies, enum transactions_promise promise);

#endif
