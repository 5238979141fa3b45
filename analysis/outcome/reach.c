/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Everything comes from the table `probe`, which counts the runs that hit each probe.
 *
 * A run that alone shows some feature would have been new after all the others. The fraction of
 * such runs therefore estimates the probability that one more run is new (Good, "The population
 * frequencies of species", Biometrika 40, 1953). With shared boots, the unit is the boot. A
 * feature then counts as unique if its runs could all belong to one boot. */
#include "analysis/outcome/reach.h"

#include "analysis/check/signature.h"
#include "analysis/outcome/findings.h"
#include "analysis/outcome/judging.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/probe_name.h"
#include "sim/base/text.h"
#include "sim/base/time.h"
#include "sim/spec/boot.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"
#include "sim/spec/model.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/templates.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define RARE_RUNS      10 /* an event in under 1 of this many runs was hardly tested */
#define RARE_SUCCESSES 20 /* likewise for 1 success in this many requests */

struct entry {
    struct reach_probe probe;
    uint32_t cell; /* of a run that hit it */
    uint64_t seed;
    int64_t starts; /* of a test command */
};

struct tally {
    struct vec entries; /* struct entry */
    struct map index;   /* hash of the name -> index in `entries` */
};

static bool has_prefix(const char *name, const char *prefix)
{
    return strncmp(name, prefix, strlen(prefix)) == 0;
}

static struct entry *entry_for(struct judging *judging, struct tally *tally, const char *name)
{
    const uint64_t *index = map_find(&tally->index, hash_text(name));
    if (index != NULL) {
        return vec_at(&tally->entries, (uint32_t)*index);
    }
    map_put(&tally->index, hash_text(name), tally->entries.count);
    struct entry *entry = vec_push(&tally->entries);
    *entry = (struct entry){.probe = {.name = judging_text(judging, name), .description = ""}};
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
static void add_declared(struct judging *judging, struct tally *tally, const struct run_spec *spec)
{
    const bool is_current = spec->fault_count == 0 || has_entry(tally, "node.restarted");
    for (uint32_t group = 0; group < spec->group_count; group++) {
        const struct sq_model *model = spec->groups[group].model;
        const bool is_repeated = group > 0 && spec->groups[group - 1].model == model;
        for (uint32_t i = 0; model != NULL && !is_repeated && i < spec_name_count(model); i++) {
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
            struct reach_probe *probe = &entry_for(judging, tally, name->name)->probe;
            if (probe->description[0] == '\0') {
                probe->description = judging_text(judging, name->description);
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
    return strcmp(((const struct entry *)left)->probe.name,
                  ((const struct entry *)right)->probe.name);
}

/* False: the probe is not about a test template. */
static bool list_command(const struct entry *entry, struct outcome_reach *reach)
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

static void list_entries(struct judging *judging, struct vec *entries, struct outcome_reach *reach)
{
    struct arena *arena = &judging->outcome->arena;
    const bool is_required = requires_assertions(judging->asked->cells[0].spec);
    vec_sort(entries, compare_entries);
    reach->probes = arena_alloc_array(arena, entries->count + 1, sizeof(*reach->probes));
    reach->functions_missed =
        (const char **)arena_alloc_array(arena, entries->count + 1, sizeof(const char *));
    reach->commands = arena_alloc_array(arena, entries->count + 1, sizeof(*reach->commands));
    for (uint32_t i = 0; i < entries->count; i++) {
        struct reach_probe probe = ((const struct entry *)vec_at(entries, i))->probe;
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

static void claim_assertions(struct judging *judging, const struct outcome_reach *reach)
{
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        const struct reach_probe *probe = &reach->probes[i];
        if (probe->is_required && probe->runs == 0) {
            judging_claim(judging, (struct outcome_claim){.kind = OUTCOME_PROBE,
                                                          .cell = OUTCOME_WHOLE,
                                                          .topic = "sometimes",
                                                          .name = probe->name,
                                                          .observed = "never hit",
                                                          .status = EXIT_UNKNOWN});
        }
    }
}

/* ------------------------------------------------------------------------------------ sentences */

static uint32_t count_unique_runs(const struct judging *judging, const struct vec *entries)
{
    const struct outcome_findings *findings = judging->outcome->findings;
    struct map runs;
    map_init(&runs);
    for (uint32_t i = 0; i < entries->count; i++) {
        const struct entry *entry = vec_at(entries, i);
        const struct run_spec *spec = judging->asked->cells[entry->cell].spec;
        if (entry->probe.runs > 0 && (uint64_t)entry->probe.runs <= spec_boot_size(spec)) {
            map_put(&runs, hash_mix(entry->cell, spec_boot_seed(spec, entry->seed)), 0);
        }
    }
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        const struct run_spec *spec = judging->asked->cells[finding->example.cell].spec;
        if ((uint64_t)finding->runs <= spec_boot_size(spec)) {
            map_put(&runs,
                    hash_mix(finding->example.cell, spec_boot_seed(spec, finding->example.seed)),
                    0);
        }
    }
    const uint32_t count = (uint32_t)runs.count;
    map_release(&runs);
    return count;
}

static void estimate_novelty(struct judging *judging, const struct vec *entries,
                             struct outcome_reach *reach)
{
    const long long boots = judging->outcome->boots;
    const char *unit = boots < judging->outcome->runs ? "boot" : "run";
    const uint32_t unique = count_unique_runs(judging, entries);
    const char *what = reach->function_count > 0
                           ? "finds a new kind of failure, or reaches a new code point or function"
                           : "finds a new kind of failure or reaches a new code point";
    struct arena *arena = &judging->outcome->arena;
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

/* -1: no run knew the probe. */
static int64_t runs_of(const struct outcome_reach *reach, const char *name)
{
    for (uint32_t i = 0; i < reach->probe_count; i++) {
        if (strcmp(reach->probes[i].name, name) == 0) {
            return reach->probes[i].runs;
        }
    }
    return -1;
}

/* An event that nothing can detect is left out, so 0 means that it did not occur. */
static const char *describe_events(struct judging *judging, const struct outcome_reach *reach)
{
    static const char *const events[][2] = {{"leader.changed", "a leader change"},
                                            {"node.restarted", "a node restart"},
                                            {"snapshot.installed", "a snapshot installation"},
                                            {"log.truncated", "a log truncation"}};
    struct arena *arena = &judging->outcome->arena;
    const char *list = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(events); i++) {
        const long long runs = runs_of(reach, events[i][0]);
        if (runs >= 0) {
            list = arena_printf(arena, "%s%s%lld had %s", list, *list == '\0' ? "" : ", ", runs,
                                events[i][1]);
        }
    }
    const long long all = judging->outcome->runs;
    return *list == '\0'
               ? ""
               : arena_printf(arena, "Of %lld run%s, %s.", all, all == 1 ? "" : "s", list);
}

/* Runs with an injected fault other than the repairs of the mix. */
static long long count_faulty_runs(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct arena *arena = &judging->outcome->arena;
    if (spec->mix == NULL) {
        return judging->outcome->cells[cell].struck;
    }
    const char *repairs = "-1";
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (spec_mix_is_repair(&spec->faults[i])) {
            repairs = arena_printf(arena, "%s,%u", repairs, i);
        }
    }
    return judging_sum(
        judging_select(judging, cell,
                       "SELECT count(*) FROM run r WHERE r.cell_id=?1 AND EXISTS(SELECT "
                       "1 FROM fault_effect e WHERE e.run_id=r.run_id AND e.began>0 "
                       "AND e.ord NOT IN (%s))",
                       repairs));
}

/* True if there were power losses, but the kernel had written back the data of all loads by then.
 * A store that never syncs survives them. */
static bool has_only_late_power_losses(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    int64_t safe_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec_load_writes(&spec->loads[i])) {
            safe_ns =
                max_i64(safe_ns, time_add(spec_load_end(&spec->loads[i]), spec->disk.data_age_ns));
        }
    }
    if (safe_ns == 0 || safe_ns > spec->limit_ns || spec->disk.data_age_ns == 0) {
        return false;
    }
    return judging_sum(
               judging_select(judging, cell,
                              "SELECT coalesce(min(f.start_ns)>%lld, 0) FROM run r CROSS JOIN "
                              "fault f USING(run_id) WHERE r.cell_id=?1 AND f.action IN "
                              "('power-loss', 'node-loss')",
                              (long long)safe_ns)) > 0;
}

/* A scenario with fixed faults aims at one behavior, so rare faults do not count against it. */
static const char *find_cell_weakness(struct judging *judging, uint32_t index)
{
    struct outcome *outcome = judging->outcome;
    const struct outcome_cell *cell = &outcome->cells[index];
    const struct run_spec *spec = judging->asked->cells[index].spec;
    const char *where =
        outcome->cell_count == 1 ? "" : arena_printf(&outcome->arena, "with %s, ", cell->label);
    if (cell->ok * RARE_SUCCESSES < cell->offered) {
        judging->reach->weakness = "few-successes";
        return arena_printf(&outcome->arena,
                            "%sonly %lld of %lld requests succeeded, so the checks saw little. "
                            "Lower the load, or weaken the faults.",
                            where, (long long)cell->ok, (long long)cell->offered);
    }
    if (has_only_late_power_losses(judging, index)) {
        judging->reach->weakness = "late-power-loss";
        return arena_printf(&outcome->arena,
                            "%severy power loss came so long after the last write that the kernel "
                            "could write the data back, so fsync was not tested. Inject one during "
                            "the load.",
                            where);
    }
    const long long faulty = spec_has_swarm(spec) ? count_faulty_runs(judging, index) : cell->runs;
    if (faulty * RARE_RUNS < cell->runs) {
        judging->reach->weakness = "few-faults";
        return arena_printf(&outcome->arena, "%sonly %lld of %lld runs had a fault. %s", where,
                            faulty, (long long)cell->runs,
                            spec->mix != NULL
                                ? "Lengthen the runs, or let the mix use more kinds of faults."
                                : "Inject faults more often, for example with `faultMix: true`.");
    }
    return NULL;
}

/* A check reports only its first violation in a run, and a crash may end the run's activity. */
static const char *find_accepted(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    const struct run_spec *spec = judging->asked->cells[0].spec;
    for (uint32_t i = 0; i < outcome->findings->count; i++) {
        const struct outcome_finding *finding = &outcome->findings->items[i];
        const bool is_frequent =
            finding->is_accepted && !finding->is_of_image && finding->runs * 2 > outcome->runs;
        for (uint32_t k = 0; is_frequent && k < spec->known_count; k++) {
            const char *pattern = spec->known[k].signature;
            if (pattern != NULL && signature_matches(pattern, finding->signature)) {
                judging->reach->weakness = "frequent-known-bug";
                return arena_printf(&outcome->arena,
                                    "%lld of %lld runs had the accepted failure '%s', which can "
                                    "hide other bugs. Fix it, or avoid its trigger.",
                                    (long long)finding->runs, (long long)outcome->runs,
                                    finding->signature);
            }
        }
    }
    return NULL;
}

/* The Redis and PostgreSQL clients take a node that accepts a write for a leader. That is wrong for
 * a proxy, which gets most of its responses from another group in the same protocol. */
static long long count_split_runs(struct judging *judging, const struct outcome_reach *reach)
{
    long long runs = runs_of(reach, "leader.several-at-end");
    for (uint32_t i = 0; i < judging->outcome->cell_count && runs > 0; i++) {
        runs -= judging_sum(judging_select(
            judging, i,
            "SELECT count(*) FROM run r WHERE r.cell_id=?1 AND (SELECT min(EXISTS (SELECT 1 FROM "
            "hop l JOIN hop h USING(run_id, protocol) WHERE l.run_id=r.run_id AND l.is_load AND "
            "m.name='" PROBE_LEADERS_METRIC "'||l.callee AND protocol<>'http' AND NOT "
            "h.is_load AND h.caller=l.callee AND h.callee<>h.caller AND "
            "2*h.responses>l.responses)) FROM metric m WHERE m.run_id=r.run_id AND m.name GLOB "
            "'" PROBE_LEADERS_METRIC "*')"));
    }
    return runs;
}

static const char *find_weakness(struct judging *judging, const struct outcome_reach *reach)
{
    struct outcome *outcome = judging->outcome;
    const struct run_spec *spec = judging->asked->cells[0].spec;
    const long long runs = outcome->runs;
    const long long changes = runs_of(reach, "leader.changed");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const char *weakness = find_cell_weakness(judging, i);
        if (weakness != NULL) {
            return weakness;
        }
    }
    for (uint32_t i = 0; i < reach->command_count; i++) {
        if (reach->commands[i].runs == 0 && !reach->commands[i].is_ignored) {
            judging->reach->weakness = "unused-command";
            return arena_printf(&outcome->arena,
                                "the test command %s never ran. Run more seeds. A finally_ command "
                                "also needs a run in which no command is killed.",
                                reach->commands[i].name);
        }
    }
    const long long split = count_split_runs(judging, reach);
    if (split > 0) {
        judging->reach->weakness = "several-leaders";
        return arena_printf(&outcome->arena,
                            "%lld of %lld runs ended with several leaders. An old leader may "
                            "discard acknowledged writes when it steps down. Raise time.limit, so "
                            "that the checks see this.",
                            split, runs);
    }
    if (spec_has_swarm(spec) && changes >= 0 && changes * RARE_RUNS < runs) {
        judging->reach->weakness = "few-leader-changes";
        return arena_printf(&outcome->arena,
                            "the leader changed in %lld of %lld runs, so failover was hardly "
                            "tested. %s",
                            changes, runs,
                            spec->mix != NULL
                                ? "Lengthen the runs, or raise faultMix.timeout."
                                : "Inject denser faults, for example with `faultMix: true`.");
    }
    if (spec->mix != NULL && spec->mix->omits_races && runs >= SPEC_MIX_RACE_PERIOD) {
        judging->reach->weakness = "no-race-seeds";
        return "no seed made requests overlap while it paused threads, so races were hardly "
               "tested. Add `races` to faultModel.tolerates, or to faultMix.skip.";
    }
    return NULL;
}

void judge_weak_pass(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    const bool has_checks = judging->asked->cells[0].spec->check_count > 0 ||
                            (judging->reach != NULL && judging->reach->command_count > 0);
    if (judging->reach == NULL || outcome->status != EXIT_HELD || outcome->failing > 0) {
        return;
    }
    const char *weakness = has_checks ? find_weakness(judging, judging->reach) : NULL;
    weakness = weakness != NULL ? weakness : find_accepted(judging);
    if (weakness != NULL) {
        judging->reach->warning =
            arena_printf(&outcome->arena, "this PASS says little: %s", weakness);
    }
}

void judge_reach(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    const struct run_spec *spec = judging->asked->cells[0].spec;
    if (outcome->is_estimate || outcome->runs == 0) {
        return;
    }
    struct outcome_reach *reach = arena_alloc_array(&outcome->arena, 1, sizeof(*reach));
    *reach = (struct outcome_reach){.novelty = NAN,
                                    .functions = "",
                                    .novelty_text = "",
                                    .warning = "",
                                    .is_search = spec_has_swarm(spec)};
    struct tally tally;
    vec_init(&tally.entries, sizeof(struct entry), UINT32_MAX);
    map_init(&tally.index);
    struct judging_rows row = judging_select(
        judging, OUTCOME_WHOLE, "SELECT cell_id, name, hits, coalesce(first_seed, '0') FROM probe");
    while (judging_next(&row)) {
        struct entry *entry = entry_for(judging, &tally, row.values[1].text);
        entry->probe.runs += row.values[2].integer;
        if (row.values[2].integer > 0) {
            entry->cell = row.cell;
            entry->seed = strtoull(row.values[3].text, NULL, 16);
        }
    }
    if (spec->templates != NULL) {
        row = judging_select(
            judging, OUTCOME_WHOLE,
            "SELECT r.cell_id, m.name, CAST(sum(m.value) AS INTEGER) FROM run r CROSS JOIN "
            "metric m ON m.run_id=r.run_id AND m.name GLOB '" SPEC_TEMPLATES_COMMAND "*' "
            "GROUP BY 1, 2");
        while (judging_next(&row)) {
            entry_for(judging, &tally, row.values[1].text)->starts += row.values[2].integer;
        }
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        add_declared(judging, &tally, judging->asked->cells[i].spec);
    }
    list_entries(judging, &tally.entries, reach);
    if (!asked_has_crashes(spec) && !spec->has_one_history && outcome->boots > 1) {
        estimate_novelty(judging, &tally.entries, reach);
    }
    map_release(&tally.index);
    vec_release(&tally.entries);
    reach->events = describe_events(judging, reach);
    if (reach->function_count > 0) {
        reach->functions = arena_printf(
            &outcome->arena, "The runs entered %u of %u instrumented functions.",
            reach->function_count - reach->functions_missed_count, reach->function_count);
    }
    claim_assertions(judging, reach);
    judging->reach = reach;
    outcome->reach = reach;
}
