/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * With unique values it is known which write each read saw. A value's write and reads form a
 * cluster; let f be the earliest finish and s the latest start in it. If f < s the value was
 * certainly the present one from f to s: a forward zone [f, s]. Otherwise all its operations
 * overlap and they can be placed together anywhere in the backward zone [s, f]. The history is
 * linearizable if and only if
 *   (a) every value read was written, and its write does not start after the read has finished,
 *   (b) no two forward zones overlap,
 *   (c) no backward zone lies inside a forward zone.
 * The initial value is a write that finished before everything. A pending write has its finish at
 * infinity: if it was not read, its zone is a backward one without end, which lies inside of none.
 */
#include "analysis/history/zones.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

#define OPERATIONS_MAX (UINT32_C(1) << 28)

static struct zones_report report_of(enum zones_reason reason)
{
    return (struct zones_report){.reason = reason,
                                 .ids = {ZONES_NOBODY, ZONES_NOBODY, ZONES_NOBODY, ZONES_NOBODY}};
}

struct cluster {
    uint64_t value;
    uint64_t write_start;
    uint64_t write_id;
    uint64_t first_finish; /* f */
    uint64_t last_start;   /* s */
    uint64_t finish_id;    /* which operation gave f, and s */
    uint64_t start_id;
};

bool zones_are_known(const struct zones_operation *operations, uint32_t count)
{
    struct map seen;
    map_init(&seen);
    bool is_unique = true;
    for (uint32_t i = 0; i < count && is_unique; i++) {
        if (!operations[i].is_write) {
            continue;
        }
        is_unique = operations[i].value != 0 && map_find(&seen, operations[i].value) == NULL;
        map_put(&seen, operations[i].value, i);
    }
    map_release(&seen);
    return is_unique;
}

/* Clusters by value, the initial one first. Times are shifted by one: the initial write is at 0. */
static void collect_writes(const struct zones_operation *operations, uint32_t count,
                           struct vec *clusters, struct map *cluster_of)
{
    vec_append(clusters, &(struct cluster){.write_id = ZONES_NOBODY,
                                           .finish_id = ZONES_NOBODY,
                                           .start_id = ZONES_NOBODY});
    map_put(cluster_of, 0, 0);
    for (uint32_t i = 0; i < count; i++) {
        const struct zones_operation *operation = &operations[i];
        if (!operation->is_write) {
            continue;
        }
        ASSERT(operation->finish > operation->start);
        bool is_pending = operation->finish == ZONES_PENDING;
        map_put(cluster_of, operation->value, clusters->count);
        vec_append(clusters, &(struct cluster){.value = operation->value,
                                               .write_start = operation->start + 1,
                                               .write_id = operation->id,
                                               .first_finish = is_pending ? ZONES_PENDING
                                                                          : operation->finish + 1,
                                               .last_start = operation->start + 1,
                                               .finish_id = operation->id,
                                               .start_id = operation->id});
    }
}

/* Adds the reads; false when one of them breaks rule (a). */
static bool collect_reads(const struct zones_operation *operations, uint32_t count,
                          struct vec *clusters, const struct map *cluster_of,
                          struct zones_report *report)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct zones_operation *operation = &operations[i];
        if (operation->is_write) {
            continue;
        }
        ASSERT(operation->finish != ZONES_PENDING);
        const uint64_t *at = map_find(cluster_of, operation->value);
        if (at == NULL) {
            *report = report_of(ZONES_PHANTOM);
            report->ids[0] = operation->id;
            report->values[0] = operation->value;
            return false;
        }
        struct cluster *cluster = vec_at(clusters, (uint32_t)*at);
        if (operation->finish + 1 < cluster->write_start) {
            *report = report_of(ZONES_FUTURE);
            report->ids[0] = operation->id;
            report->ids[1] = cluster->write_id;
            report->values[0] = operation->value;
            return false;
        }
        if (operation->finish + 1 < cluster->first_finish) {
            cluster->first_finish = operation->finish + 1;
            cluster->finish_id = operation->id;
        }
        if (operation->start + 1 > cluster->last_start) {
            cluster->last_start = operation->start + 1;
            cluster->start_id = operation->id;
        }
    }
    return true;
}

static bool is_forward(const struct cluster *cluster)
{
    return cluster->first_finish <= cluster->last_start;
}

static uint64_t low_of(const struct cluster *cluster)
{
    return is_forward(cluster) ? cluster->first_finish : cluster->last_start;
}

static uint64_t high_of(const struct cluster *cluster)
{
    return is_forward(cluster) ? cluster->last_start : cluster->first_finish;
}

static int compare_low(const void *left, const void *right)
{
    uint64_t a = low_of(left);
    uint64_t b = low_of(right);
    return a < b ? -1 : a > b;
}

static void explain(struct zones_report *report, enum zones_reason reason,
                    const struct cluster *inner, const struct cluster *outer)
{
    *report = report_of(reason);
    report->ids[0] = inner->finish_id;
    report->ids[1] = inner->start_id;
    report->ids[2] = outer->finish_id;
    report->ids[3] = outer->start_id;
    report->values[0] = inner->value;
    report->values[1] = outer->value;
    report->is_overwritten = outer->first_finish < inner->write_start;
    report->is_seen_by_write = inner->finish_id == inner->write_id;
    report->old_write_id = outer->write_id;
}

/* Rules (b) and (c), in one pass over the zones in order of their low ends: the last forward zone
 * is the only one that can still be open, as long as no two overlap. */
static bool judge_clusters(const struct vec *clusters, struct zones_report *report)
{
    const struct cluster *open = NULL;
    for (uint32_t i = 0; i < clusters->count; i++) {
        const struct cluster *cluster = vec_at(clusters, i);
        bool is_inside = open != NULL && low_of(cluster) < high_of(open);
        if (is_inside && is_forward(cluster)) {
            explain(report, ZONES_TORN, cluster, open);
            return false;
        }
        if (is_inside && high_of(cluster) < high_of(open)) {
            explain(report, ZONES_STALE, cluster, open);
            return false;
        }
        if (is_forward(cluster)) {
            open = cluster;
        }
    }
    return true;
}

bool zones_judge(const struct zones_operation *operations, uint32_t count,
                 struct zones_report *report)
{
    ASSERT(report != NULL);
    *report = report_of(ZONES_NONE);
    struct vec clusters;
    struct map cluster_of;
    vec_init(&clusters, sizeof(struct cluster), OPERATIONS_MAX);
    map_init(&cluster_of);
    collect_writes(operations, count, &clusters, &cluster_of);
    bool is_linearizable = false;
    if (collect_reads(operations, count, &clusters, &cluster_of, report)) {
        vec_sort(&clusters, compare_low);
        is_linearizable = judge_clusters(&clusters, report);
    }
    map_release(&cluster_of);
    vec_release(&clusters);
    return is_linearizable;
}

/* ------------------------------------------------------------------------------------- in words */

static void add_operation(struct text *text, const struct zones_words *words, uint64_t id)
{
    if (id == ZONES_NOBODY) {
        text_add(text, "the initial state");
    } else {
        words->add_operation(text, words->context, id);
    }
}

static void add_pair(struct text *text, const struct zones_words *words, uint64_t value,
                     const uint64_t *ids)
{
    text_add(text, "value ");
    words->add_value(text, words->context, value);
    text_add(text, " was current in ");
    add_operation(text, words, ids[0]);
    if (ids[1] != ids[0]) {
        text_add(text, " and in ");
        add_operation(text, words, ids[1]);
    }
}

/* Values are left out: the write identifies one, and is shorter. */
static void add_overwritten(struct text *text, const struct zones_words *words,
                            const struct zones_report *report)
{
    add_operation(text, words, report->ids[3]);
    text_add(text, report->old_write_id == ZONES_NOBODY ? " returned " : " returned the value of ");
    add_operation(text, words, report->old_write_id);
    text_add(text, ", although ");
    add_operation(text, words, report->ids[0]);
    text_add(text, report->is_seen_by_write ? " had overwritten it" : " had returned a newer one");
}

void zones_describe(struct text *text, const struct zones_report *report,
                    const struct zones_words *words)
{
    switch (report->reason) {
    case ZONES_PHANTOM:
        add_operation(text, words, report->ids[0]);
        text_add(text, " returned ");
        words->add_value(text, words->context, report->values[0]);
        text_add(text, ", which no successful or indeterminate update wrote");
        return;
    case ZONES_FUTURE:
        add_operation(text, words, report->ids[0]);
        text_add(text, " returned ");
        words->add_value(text, words->context, report->values[0]);
        text_add(text, " before it was written by ");
        add_operation(text, words, report->ids[1]);
        return;
    case ZONES_TORN:
    case ZONES_STALE:
        if (report->is_overwritten) {
            add_overwritten(text, words, report);
            return;
        }
        add_pair(text, words, report->values[0], report->ids);
        text_add(text, ", but ");
        add_pair(text, words, report->values[1], report->ids + 2);
        text_add(text, report->reason == ZONES_TORN
                           ? ": neither order of the two writes explains both"
                           : " throughout that interval");
        return;
    case ZONES_NONE:
        break;
    }
    UNREACHABLE();
}
