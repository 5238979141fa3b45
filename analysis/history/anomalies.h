/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What can go wrong among transactions, which promises forbid it, and where it was found. Names and
 * meanings are those of Elle (Kingsbury & Alvaro, VLDB 2020) after Adya (1999), and so is the table
 * of what forbids what (elle.consistency-model). Keys are read one by one and never by a predicate,
 * so G2-item is all of G2. What rests on the order of a client's operations (-process) or on real
 * time (-realtime) only the strict promise forbids. */
#ifndef SQUALL_ANALYSIS_ANOMALIES_H
#define SQUALL_ANALYSIS_ANOMALIES_H

#include "analysis/history/chronicle.h"
#include "analysis/history/finding.h"

#include <stdbool.h>
#include <stdint.h>

/* Neither of repeatable read and snapshot isolation is stronger than the other; else a later one
 * promises more. */
enum transactions_promise {
    TRANSACTIONS_READ_UNCOMMITTED,
    TRANSACTIONS_READ_COMMITTED,
    TRANSACTIONS_REPEATABLE_READ,
    TRANSACTIONS_SNAPSHOT_ISOLATION,
    TRANSACTIONS_SERIALIZABLE,
    TRANSACTIONS_STRICT_SERIALIZABLE,
    TRANSACTIONS_PROMISE_COUNT
};

/* Sets of promises, as bits. */
#define PROMISES_ALL        0x3F
#define PROMISES_COMMITTED  0x3E /* read committed and what promises more */
#define PROMISES_REPEATABLE 0x3C /* repeatable read, snapshot isolation, and what promises both */
#define PROMISES_SNAPSHOT   0x38 /* snapshot isolation and what promises more */
#define PROMISES_ITEM       0x34 /* repeatable read and what promises more */
#define PROMISES_STRICT     0x20

/* ANOMALY(symbol, name, weakest promise that it breaks, promises that forbid it). The worst first.
 * The last fifteen are cycles of transactions of which each depends on the one before: on what it
 * wrote (ww, wr), or because that one did not see what it wrote (rw). */
#define ANOMALY_MAP(X)                                                                             \
    /* a list has the same element twice, or a value was read that nobody has written */           \
    X(DUPLICATE, "duplicate-elements", READ_UNCOMMITTED, PROMISES_ALL)                             \
    X(THIN_AIR, "thin-air-read", READ_UNCOMMITTED, PROMISES_ALL)                                   \
    /* what a failed transaction wrote was read; it was built upon */                              \
    X(G1A, "G1a", READ_COMMITTED, PROMISES_COMMITTED)                                              \
    X(DIRTY_UPDATE, "dirty-update", READ_COMMITTED, PROMISES_COMMITTED)                            \
    /* two lists of one key diverge, or a list contradicts the order of a transaction's appends */ \
    X(INCOMPATIBLE, "incompatible-order", READ_COMMITTED, PROMISES_COMMITTED)                      \
    /* a value was read that its own transaction has replaced */                                   \
    X(G1B, "G1b", READ_COMMITTED, PROMISES_COMMITTED)                                              \
    /* a transaction has read what it wrote only later */                                          \
    X(FUTURE, "future-read", READ_COMMITTED, PROMISES_COMMITTED)                                   \
    /* a transaction does not see what it has itself written or read before */                     \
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
/* Name of the weakest promise that it breaks; of repeatable read and snapshot isolation the latter,
 * where it breaks both. */
const char *anomaly_breaks(enum anomaly anomaly);

/* "snapshot-isolation" */
const char *transactions_promise_name(enum transactions_promise promise);
/* False: there is no such promise. */
bool transactions_promise_find(const char *name, enum transactions_promise *promise);

/* One kind of them in a history. */
struct anomaly_case {
    uint64_t count;
    uint32_t operations[FINDING_OPERATIONS_MAX]; /* of the one that is told */
    uint32_t operation_count;
    struct text text;
};

struct anomalies {
    const struct chronicle *chronicle;
    struct anomaly_case cases[ANOMALY_COUNT];
};

void anomalies_init(struct anomalies *anomalies, const struct chronicle *chronicle);
void anomalies_release(struct anomalies *anomalies);
/* Counts one more between these two operations, which may be the same. Returns the text to fill if
 * it is the first of its kind, else NULL. */
struct text *anomalies_add(struct anomalies *anomalies, enum anomaly anomaly, uint32_t first,
                           uint32_t second);
/* The worst of those found that the promise forbids; ANOMALY_COUNT: there is none. Worse is what
 * breaks more promises. */
enum anomaly anomalies_worst(const struct anomalies *anomalies, enum transactions_promise promise);

#endif
