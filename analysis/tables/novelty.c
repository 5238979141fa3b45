/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Estimates how likely one more run is to show a new kind of failure, or to reach a new
 * instrumented point in the code. It says nothing about a bug that is rarer than one in all runs.
 *
 * Count the runs that showed something that no other run did, and divide by the number of runs
 * (Good, "The population frequencies of species", Biometrika 40, 1953).
 *
 * Example: of 100 runs, one had a crash that no other run had, and another was the only one to
 * install a snapshot. The estimate is 2 in 100.
 *
 * To save time, several runs may continue from one start-up of the system (a boot). They are not
 * independent, so the estimate then counts boots instead of runs. Something counts as unique if
 * its runs could all belong to one boot, which errs toward running more seeds.
 *
 * This file also words how many runs had events such as a leader change. */
#include "analysis/outcome/findings.h"
#include "analysis/outcome/reach.h"
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/map.h"
#include "sim/spec/boot.h"

#include <string.h>

static uint32_t count_unique_runs(const struct tabling *tabling, const struct vec *entries)
{
    const struct outcome_findings *findings = tabling->outcome->findings;
    struct map runs;
    map_init(&runs);
    for (uint32_t i = 0; i < entries->count; i++) {
        const struct probe_count *entry = vec_at(entries, i);
        const struct run_spec *spec = tabling->asked->cells[entry->cell].spec;
        if (entry->probe.runs > 0 && (uint64_t)entry->probe.runs <= spec_boot_size(spec)) {
            map_put(&runs, hash_mix(entry->cell, spec_boot_seed(spec, entry->seed)), 0);
        }
    }
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        const struct run_spec *spec = tabling->asked->cells[finding->example.cell].spec;
        if ((uint64_t)finding->runs <= spec_boot_size(spec)) {
            map_put(&runs,
                    hash_mix(finding->example.cell, spec_boot_seed(spec, finding->example.seed)),
                    0);
        }
    }
    const uint32_t count = runs.count;
    map_release(&runs);
    return count;
}

static void estimate_novelty(struct tabling *tabling, const struct vec *entries,
                             struct outcome_reach *reach)
{
    /* An inconclusive run may have been the only one of its boot. */
    const long long boots = max_i64(tabling->outcome->boots - tabling->outcome->inconclusive, 1);
    const char *unit = tabling->outcome->boots < tabling->outcome->runs ? "boot" : "run";
    const uint32_t unique = (uint32_t)min_i64(count_unique_runs(tabling, entries), boots);
    const char *what = reach->function_count > 0
                           ? "finds a new kind of failure, or reaches a new code point or function"
                           : "finds a new kind of failure or reaches a new code point";
    struct arena *arena = tabling->arena;
    reach->novelty = (double)unique / (double)boots;
    reach->novelty_text =
        unique == 0
            ? arena_printf(arena,
                           "The estimated probability that one more %s %s is below 1 in "
                           "%lld.",
                           unit, what, boots)
            : arena_printf(arena, "The estimated probability that one more %s %s is %u in %lld.",
                           unit, what, unique, boots);
}

int64_t reach_runs_of(const struct outcome_reach *reach, const char *name)
{
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        if (strcmp(reach->probes[i].name, name) == 0) {
            return reach->probes[i].runs;
        }
    }
    return -1;
}

/* An event that nothing can detect is left out, so 0 means that it did not occur. */
static const char *describe_events(struct tabling *tabling, const struct outcome_reach *reach)
{
    static const char *const events[][2] = {{"leader.changed", "a leader change"},
                                            {"node.restarted", "a node restart"},
                                            {"snapshot.installed", "a snapshot installation"},
                                            {"log.truncated", "a log truncation"}};
    struct arena *arena = tabling->arena;
    const char *list = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(events); i++) {
        const long long runs = reach_runs_of(reach, events[i][0]);
        if (runs >= 0) {
            list = arena_printf(arena, "%s%s%lld had %s", list, *list == '\0' ? "" : ", ", runs,
                                events[i][1]);
        }
    }
    const long long all = tabling->outcome->runs;
    return *list == '\0'
               ? ""
               : arena_printf(arena, "Of %lld run%s, %s.", all, all == 1 ? "" : "s", list);
}

void novelty_describe(struct tabling *tabling, struct outcome_reach *reach)
{
    const struct run_spec *spec = tabling->asked->cells[0].spec;
    const bool is_sample = !asked_has_crashes(spec) && !spec->has_one_history;
    if (is_sample && tabling->outcome->boots > 1) {
        estimate_novelty(tabling, &tabling->figures->probes, reach);
    }
    reach->events = describe_events(tabling, reach);
    if (reach->function_count > 0) {
        reach->functions = arena_printf(
            tabling->arena, "The runs entered %u of %u instrumented functions.",
            reach->function_count - reach->functions_missed_count, reach->function_count);
    }
}
