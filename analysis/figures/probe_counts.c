/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the runs that hit each probe, entered each function and started each test command. */
#include "analysis/figures/loading.h"
#include "analysis/outcome/outcome.h"
#include "analysis/outcome/reach.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/probe_name.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/model.h"
#include "sim/spec/templates.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct tally {
    struct vec *entries; /* struct probe_count */
    struct map index;    /* hash of the name -> index in `entries` */
};

static bool has_prefix(const char *name, const char *prefix)
{
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static struct probe_count *entry_for(struct loading *loading, struct tally *tally, const char *name)
{
    const uint64_t *index = map_find(&tally->index, hash_text(name));
    if (index != NULL) {
        return vec_at(tally->entries, (uint32_t)*index);
    }
    map_put(&tally->index, hash_text(name), tally->entries->count);
    struct probe_count *entry = vec_push(tally->entries);
    *entry = (struct probe_count){
        .probe = {.name = query_text(loading->query, name), .description = ""}};
    return entry;
}

static bool has_entry(const struct tally *tally, const char *name)
{
    return map_find(&tally->index, hash_text(name)) != NULL;
}

/* False for a probe that only one action can hit, if the scenario lacks that action. */
static bool can_be_hit(const struct run_spec *spec, const char *name)
{
    return (strcmp(name, "process.joined") != 0 || spec_has_action(spec, SPEC_ACTION_JOIN)) &&
           (strcmp(name, "process.left") != 0 || spec_has_action(spec, SPEC_ACTION_LEAVE));
}

/* Runs with faults declare the probe node.restarted. Results without it are older than some of the
 * probes that models declare, so a missing row says nothing there. */
static void add_declared(struct loading *loading, struct tally *tally, const struct run_spec *spec)
{
    const bool is_current = spec->fault_count == 0 || has_entry(tally, "node.restarted");
    for (uint32_t group = 0; group < spec->group_count; group++) {
        const struct sq_model *model = spec->groups[group].model;
        const bool is_repeated = group > 0 && spec->groups[group - 1].model == model;
        for (uint32_t i = 0; model != NULL && !is_repeated && i < model->name_count; i++) {
            const struct sq_name *name = &model->names[i];
            if (name->kind != SQ_NAME_PROBE || name->description == NULL ||
                !can_be_hit(spec, name->name)) {
                continue;
            }
            /* Few programs have a watchdog, so no run is expected to reach its probe. */
            const bool is_expected = is_current && strcmp(name->name, PROBE_NAME_WATCHDOG) != 0;
            if (!is_expected && !has_entry(tally, name->name)) {
                continue;
            }
            struct reach_probe *probe = &entry_for(loading, tally, name->name)->probe;
            if (probe->description[0] == '\0') {
                probe->description = query_text(loading->query, name->description);
            }
        }
    }
}

static const char *built_in_description(const char *name)
{
    static const char *const rows[][2] = {
#define PROBE(name, description) {name, description},
#include "analysis/check/probe.def"
#undef PROBE
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strcmp(rows[i][0], name) == 0) {
            return rows[i][1];
        }
    }
    return "";
}

static bool requires_assertions(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_SOMETIMES &&
            strcmp(spec->checks[i].name, PROBE_NAME_ASSERTIONS) == 0) {
            return true;
        }
    }
    return false;
}

static int compare_entries(const void *left, const void *right)
{
    return strcmp(((const struct probe_count *)left)->probe.name,
                  ((const struct probe_count *)right)->probe.name);
}

/* False: the probe is not about a test template. */
static bool list_command(const struct probe_count *entry, struct outcome_reach *reach)
{
    const char *name = entry->probe.name;
    const bool is_ignored = has_prefix(name, SPEC_TEMPLATES_IGNORED);
    if (!is_ignored && !has_prefix(name, SPEC_TEMPLATES_COMMAND)) {
        return false;
    }
    reach->commands[reach->command_count++] = (struct reach_command){
        strchr(name, ':') + 1, is_ignored ? 0 : entry->probe.runs, entry->starts, is_ignored};
    return true;
}

static void list_entries(struct loading *loading, struct vec *entries, struct outcome_reach *reach)
{
    struct arena *arena = &loading->outcome->arena;
    const bool is_required = requires_assertions(loading->asked->cells[0].spec);
    vec_sort(entries, compare_entries);
    reach->probes = arena_alloc_array(arena, entries->count + 1, sizeof(*reach->probes));
    reach->functions_missed =
        (const char **)arena_alloc_array(arena, entries->count + 1, sizeof(const char *));
    reach->commands = arena_alloc_array(arena, entries->count + 1, sizeof(*reach->commands));
    for (uint32_t i = 0; i < entries->count; i++) {
        struct reach_probe probe = ((const struct probe_count *)vec_at(entries, i))->probe;
        if (list_command(vec_at(entries, i), reach)) {
            continue;
        }
        if (has_prefix(probe.name, PROBE_NAME_FUNCTION)) {
            reach->functions_missed[reach->functions_missed_count] =
                probe.name + strlen(PROBE_NAME_FUNCTION);
            reach->functions_missed_count += probe.runs == 0;
            reach->function_count++;
            continue;
        }
        const bool is_assertion = has_prefix(probe.name, SPEC_ANTITHESIS_PREFIX);
        probe.is_required = is_required && is_assertion;
        probe.description =
            probe.description[0] != '\0' ? probe.description : built_in_description(probe.name);
        reach->probes[reach->probe_count++] = probe;
        reach->is_search |= is_assertion;
    }
    reach->is_search |= reach->function_count > 0;
}

void load_probe_counts(struct loading *loading)
{
    struct outcome *outcome = loading->outcome;
    const struct run_spec *spec = loading->asked->cells[0].spec;
    if (outcome->is_estimate || outcome->runs == 0) {
        return;
    }
    struct outcome_reach *reach = arena_alloc_array(&outcome->arena, 1, sizeof(*reach));
    *reach = (struct outcome_reach){.novelty = NAN,
                                    .functions = "",
                                    .novelty_text = "",
                                    .warning = "",
                                    .is_search = spec_has_swarm(spec)};
    struct tally tally = {.entries = &loading->figures->probes};
    map_init(&tally.index);
    struct query_rows row =
        query_select(loading->query, OUTCOME_WHOLE,
                     "SELECT cell_id, name, hits, coalesce(first_seed, '0') FROM probe");
    while (query_next(&row)) {
        struct probe_count *entry = entry_for(loading, &tally, row.values[1].text);
        entry->probe.runs += row.values[2].integer;
        if (row.values[2].integer > 0) {
            entry->cell = row.cell;
            entry->seed = strtoull(row.values[3].text, NULL, 16);
        }
    }
    if (spec->templates != NULL) {
        row = query_select(
            loading->query, OUTCOME_WHOLE,
            "SELECT r.cell_id, m.name, CAST(sum(m.value) AS INTEGER) FROM run r CROSS JOIN "
            "metric m ON m.run_id=r.run_id AND m.name GLOB '" SPEC_TEMPLATES_COMMAND "*' "
            "GROUP BY 1, 2");
        while (query_next(&row)) {
            entry_for(loading, &tally, row.values[1].text)->starts += row.values[2].integer;
        }
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        add_declared(loading, &tally, loading->asked->cells[i].spec);
    }
    list_entries(loading, tally.entries, reach);
    map_release(&tally.index);
    outcome->reach = reach;
}
