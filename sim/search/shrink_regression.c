/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/search/shrink_regression.h"

#include "analysis/run/regression.h"
#include "sim/base/units.h"
#include "sim/search/tree_edit.h"

#include <string.h>

#define MARGIN_NS     (SHRINK_ROOM_NS / 4) /* by which a fix may delay a request */
#define WITHIN_NS_MIN (30 * NS_PER_S)

static bool precedes_failure(const struct trials_run *run, int64_t time_ns)
{
    return run->violation.time_ns <= 0 || time_ns <= run->violation.time_ns;
}

/* Its first injection, if that changed something before the failure. Otherwise NULL. */
static const struct result_fault *early_injection(const struct trials_run *run,
                                                  const struct result_effect *effect)
{
    for (uint32_t i = 0; i < run->faults.count && effect->count.changed > 0; i++) {
        const struct result_fault *fault = vec_at(&run->faults, i);
        if (strcmp(fault->name, effect->name) == 0) {
            return precedes_failure(run, fault->start_ns) ? fault : NULL;
        }
    }
    return NULL;
}

static void add_name(struct shrink *shrink, struct vec *names, const char *name)
{
    const struct yaml_node *item =
        yaml_scalar_new(&shrink->arena, (struct spec_place){0}, arena_strdup(&shrink->arena, name));
    vec_append(names, (const void *)&item);
}

/* After a search that was cut short, a fault that acts on messages or calls may be needless, and
 * miss those of the fixed system. Only a fault on a node takes effect whatever its code does.
 * Without one, the fault with the most effects stands for the others. */
static void list_faults(struct shrink *shrink, struct vec *names)
{
    const struct result_effect *strongest = NULL;
    for (uint32_t i = 0; i < shrink->run.effects.count; i++) {
        const struct result_effect *effect = vec_at(&shrink->run.effects, i);
        const struct result_fault *fault = early_injection(&shrink->run, effect);
        if (fault == NULL) {
            continue;
        }
        if (shrink->needs_each_fault || strcmp(fault->kind, "NodeChaos") == 0) {
            add_name(shrink, names, effect->name);
        }
        if (strongest == NULL || effect->count.changed > strongest->count.changed) {
            strongest = effect;
        }
    }
    if (names->count == 0 && strongest != NULL) {
        add_name(shrink, names, strongest->name);
    }
}

/* The rest of the metric's name, or NULL. */
static const char *subject_of(const struct result_metric *metric, const char *prefix)
{
    return strncmp(metric->name, prefix, strlen(prefix)) == 0 ? metric->name + strlen(prefix)
                                                              : NULL;
}

/* A request with little time around it may fail only because a fix has made it slower. It is listed
 * if there is no better one, because the test would otherwise pass without any request. */
static int64_t least_margin_ns(const struct trials_run *run)
{
    for (uint32_t i = 0; i < run->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&run->metrics, i);
        if (subject_of(metric, REGRESSION_METRIC_SERVED) != NULL &&
            (int64_t)metric->value >= MARGIN_NS) {
            return MARGIN_NS;
        }
    }
    return 0;
}

const struct yaml_node *shrink_regression_add(struct shrink *shrink)
{
    enum { FAULTS, LOADS, SERVED, LIST_COUNT };
    static const char *const paths[LIST_COUNT] = {"regression.faults", "regression.loads",
                                                  "regression.served"};
    const struct trials_run *run = &shrink->run;
    struct arena *arena = &shrink->arena;
    struct vec lists[LIST_COUNT]; /* const struct yaml_node * */
    for (uint32_t i = 0; i < LIST_COUNT; i++) {
        vec_init(&lists[i], sizeof(const struct yaml_node *), UINT32_MAX);
    }
    list_faults(shrink, &lists[FAULTS]);
    const int64_t margin_ns = least_margin_ns(run);
    for (uint32_t i = 0; i < run->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&run->metrics, i);
        const char *load = subject_of(metric, REGRESSION_METRIC_SENT);
        const char *kind = subject_of(metric, REGRESSION_METRIC_SERVED);
        if (load != NULL && precedes_failure(run, (int64_t)metric->value)) {
            add_name(shrink, &lists[LOADS], load);
        } else if (kind != NULL && (int64_t)metric->value >= margin_ns) {
            add_name(shrink, &lists[SERVED], kind);
        }
    }
    const struct yaml_node *tree = tree_edit_put(arena, shrink->tree, "regression", "{}");
    for (uint32_t i = 0; i < LIST_COUNT; i++) {
        if (lists[i].count > 0) {
            const struct yaml_node *const *items =
                arena_memdup(arena, lists[i].items, lists[i].count * sizeof(struct yaml_node *));
            tree = tree_edit_put_node(arena, tree, paths[i],
                                      tree_edit_list(arena, items, lists[i].count));
        }
        vec_release(&lists[i]);
    }
    if (shrink->original->limit_ns > WITHIN_NS_MIN) {
        char within[UNITS_BYTES];
        units_format_duration(shrink->original->limit_ns, within, sizeof(within));
        tree = tree_edit_put(arena, tree, "regression.within", within);
    }
    return tree;
}
