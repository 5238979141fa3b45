/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Anomaly counts. A history may have a million cases of one anomaly: all are counted, and one is
 * reported. */
#include "analysis/history/anomalies.h"

#include "sim/base/base.h"

#include <string.h>

static const struct {
    const char *name;
    enum transactions_promise breaks;
    uint32_t forbidden; /* bits 1 << enum transactions_promise */
} rows[ANOMALY_COUNT] = {
#define ROW(symbol, name, breaks, forbidden) {name, TRANSACTIONS_##breaks, forbidden},
    ANOMALY_MAP(ROW)
#undef ROW
};

static const char *const promises[TRANSACTIONS_PROMISE_COUNT] = {
    "read-uncommitted",   "read-committed", "repeatable-read",
    "snapshot-isolation", "serializable",   "strict-serializable",
};

const char *anomaly_name(enum anomaly anomaly)
{
    ASSERT(anomaly < ANOMALY_COUNT);
    return rows[anomaly].name;
}

const char *anomaly_breaks(enum anomaly anomaly)
{
    ASSERT(anomaly < ANOMALY_COUNT);
    return promises[rows[anomaly].breaks];
}

static bool is_forbidden(enum anomaly anomaly, enum transactions_promise promise)
{
    ASSERT(anomaly < ANOMALY_COUNT);
    return (rows[anomaly].forbidden >> promise & 1) != 0;
}

const char *transactions_promise_name(enum transactions_promise promise)
{
    ASSERT(promise < TRANSACTIONS_PROMISE_COUNT);
    return promises[promise];
}

bool transactions_promise_find(const char *name, enum transactions_promise *promise)
{
    for (uint32_t i = 0; i < TRANSACTIONS_PROMISE_COUNT; i++) {
        if (strcmp(promises[i], name) == 0) {
            *promise = (enum transactions_promise)i;
            return true;
        }
    }
    return false;
}

void anomalies_init(struct anomalies *anomalies, const struct op_history *op_history)
{
    *anomalies = (struct anomalies){.op_history = op_history};
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        text_init(&anomalies->cases[i].text);
    }
}

void anomalies_release(struct anomalies *anomalies)
{
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        text_release(&anomalies->cases[i].text);
    }
}

struct text *anomalies_add(struct anomalies *anomalies, enum anomaly anomaly, uint32_t first,
                           uint32_t second)
{
    struct anomaly_case *found = &anomalies->cases[anomaly];
    found->count++;
    if (found->count > 1) {
        return NULL;
    }
    found->operations[found->operation_count++] = first;
    if (second != first) {
        found->operations[found->operation_count++] = second;
    }
    return &found->text;
}

enum anomaly anomalies_worst(const struct anomalies *anomalies, enum transactions_promise promise)
{
    enum anomaly worst = ANOMALY_COUNT;
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        if (anomalies->cases[i].count > 0 && is_forbidden((enum anomaly)i, promise) &&
            (worst == ANOMALY_COUNT ||
             __builtin_popcount(rows[i].forbidden) > __builtin_popcount(rows[worst].forbidden))) {
            worst = (enum anomaly)i;
        }
    }
    return worst;
}
