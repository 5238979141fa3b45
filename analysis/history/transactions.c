/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The transaction checker: builds versions and dependencies, finds cycles, and reports the most
 * severe anomaly. */
#include "analysis/history/transactions.h"

#include "analysis/history/cycles.h"
#include "analysis/history/dependencies.h"
#include "analysis/history/versions.h"
#include "sim/base/arena.h"
#include "sim/base/base.h"

static void conclude(const struct versions *versions, const struct transactions_options *options,
                     struct finding *finding)
{
    const struct anomalies *anomalies = versions->anomalies;
    for (uint32_t i = 0; options->counts != NULL && i < ANOMALY_COUNT; i++) {
        options->counts[i] = anomalies->cases[i].count;
    }
    const enum anomaly worst = anomalies_worst(anomalies, options->promise);
    if (worst == ANOMALY_COUNT) {
        const bool is_clear = versions->unclear.length == 0;
        finding->verdict = is_clear ? FINDING_NONE : FINDING_UNKNOWN;
        text_add(&finding->text, text_of(&versions->unclear));
        return;
    }
    const struct anomaly_case *told = &anomalies->cases[worst];
    finding->verdict = FINDING_VIOLATED;
    finding->anomaly = anomaly_name(worst);
    finding->breaks = anomaly_breaks(worst);
    for (uint32_t i = 0; i < told->operation_count; i++) {
        finding_add(finding, told->operations[i]);
    }
    text_add(&finding->text, text_of(&told->text));
}

void transactions_judge(const struct op_history *op_history,
                        const struct transactions_options *options, struct finding *finding)
{
    ASSERT(options->promise < TRANSACTIONS_PROMISE_COUNT);
    const struct dependencies_options edges = {
        .has_time = options->promise == TRANSACTIONS_STRICT_SERIALIZABLE,
        .has_linearizable_keys = options->has_linearizable_keys,
    };
    struct arena arena;
    struct anomalies anomalies;
    struct versions versions;
    struct dependencies graph;
    arena_init(&arena);
    anomalies_init(&anomalies, op_history);
    versions_init(&versions, op_history, &arena, &anomalies);
    dependencies_init(&graph, &versions, &edges);
    finding->spent = cycles_find(&graph, &anomalies);
    finding->compared = versions.compared;
    conclude(&versions, options, finding);
    versions_release(&versions);
    anomalies_release(&anomalies);
    arena_release(&arena);
}
