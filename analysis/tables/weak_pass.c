/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns when a PASS says little, because the runs hardly tested the system. The verdict stays PASS,
 * and only the first weakness found is named. The weaknesses are:
 *
 * - Under 5% of the requests succeeded.
 * - Every power loss came too long after the last write to test fsync.
 * - With random faults, under 10% of the runs had a fault, or under 10% had a leader change.
 * - A test command never ran, or the random faults left out thread races.
 * - A run ended with several leaders, so a loss of writes may have been yet to come.
 * - A bug that `knownDefects` accepts occurred in over half of the runs, and may hide others.
 *
 * For example, random faults change the leader in 1 of 50 runs. All checks pass, and the warning
 * says that failover was hardly tested. */
#include "analysis/check/signature.h"
#include "analysis/outcome/findings.h"
#include "analysis/outcome/reach.h"
#include "analysis/tables/tabling.h"
#include "sim/base/order.h"
#include "sim/base/probe_name.h"
#include "sim/base/time.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"
#include "sim/spec/operations.h"
#include "sim/spec/outage_test.h"

#define RARE_RUNS      10 /* an event in under 1 of this many runs was hardly tested */
#define RARE_SUCCESSES 20 /* likewise for 1 success in this many requests */

/* Runs with an injected fault other than the repairs of the mix. */
static long long count_faulty_runs(struct tabling *tabling, uint32_t cell)
{
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
    struct arena *arena = tabling->arena;
    if (spec->mix == NULL) {
        return tabling->outcome->cells[cell].struck;
    }
    const char *repairs = "''";
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (spec_mix_is_repair(&spec->faults[i])) {
            repairs = arena_printf(arena, "%s,'%s'", repairs, spec->faults[i].name);
        }
    }
    return query_sum(query_select(tabling->query, cell,
                                  "SELECT count(*) FROM run r WHERE r.cell_id=?1 AND EXISTS(SELECT "
                                  "1 FROM fault_effect e WHERE e.run_id=r.run_id AND e.began>0 "
                                  "AND e.name NOT IN (%s))",
                                  repairs));
}

/* True if there were power losses, but the kernel had written back the data of all loads by then.
 * A store that never syncs survives them. */
static bool has_only_late_power_losses(struct tabling *tabling, uint32_t cell)
{
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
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
    return query_sum(query_select(tabling->query, cell,
                                  "SELECT coalesce(min(f.start_ns)>%lld, 0) FROM run r CROSS JOIN "
                                  "fault f USING(run_id) WHERE r.cell_id=?1 AND f.action IN "
                                  "('power-loss', 'node-loss')",
                                  (long long)safe_ns)) > 0;
}

/* A scenario with fixed faults aims at one behavior, so rare faults do not count against it. */
static const char *find_cell_weakness(struct tabling *tabling, uint32_t index,
                                      struct outcome_reach *reach)
{
    const struct outcome *outcome = tabling->outcome;
    const struct outcome_cell *cell = &outcome->cells[index];
    const struct run_spec *spec = tabling->asked->cells[index].spec;
    const char *where =
        outcome->cell_count == 1 ? "" : arena_printf(tabling->arena, "with %s, ", cell->label);
    if (cell->ok * RARE_SUCCESSES < cell->offered) {
        reach->weakness = "few-successes";
        return arena_printf(tabling->arena,
                            "%sonly %lld of %lld requests succeeded, so the checks saw little. "
                            "Lower the load, or weaken the faults.",
                            where, (long long)cell->ok, (long long)cell->offered);
    }
    if (has_only_late_power_losses(tabling, index)) {
        reach->weakness = "late-power-loss";
        return arena_printf(tabling->arena,
                            "%severy power loss came so long after the last write that the kernel "
                            "could write the data back, so fsync was not tested. Inject one during "
                            "the load.",
                            where);
    }
    const long long faulty = spec_has_swarm(spec) ? count_faulty_runs(tabling, index) : cell->runs;
    if (faulty * RARE_RUNS < cell->runs) {
        reach->weakness = "few-faults";
        return arena_printf(tabling->arena, "%sonly %lld of %lld runs had a fault. %s", where,
                            faulty, (long long)cell->runs,
                            spec->mix != NULL
                                ? "Lengthen the runs, or let the mix use more kinds of faults."
                                : "Inject faults more often, for example with `faultMix: true`.");
    }
    return NULL;
}

/* A check reports only its first violation in a run, and a crash may end the run's activity. */
static const char *find_accepted(struct tabling *tabling, struct outcome_reach *reach)
{
    const struct outcome *outcome = tabling->outcome;
    const struct run_spec *spec = tabling->asked->cells[0].spec;
    for (uint32_t i = 0; i < outcome->findings->count; i++) {
        const struct outcome_finding *finding = &outcome->findings->items[i];
        /* A repetition has made up for a spoiled run, and one lost call hides no other. */
        const int64_t hiding = finding->runs - finding->spoiled_runs;
        const bool is_frequent = finding_is_known_bug(finding) && hiding * 2 > outcome->runs;
        for (uint32_t k = 0; is_frequent && k < spec->known_count; k++) {
            const char *pattern = spec->known[k].signature;
            const bool names_call =
                pattern != NULL && pattern[signature_stem_length(pattern)] != '\0';
            if (pattern != NULL && !names_call && signature_matches(pattern, finding->signature)) {
                reach->weakness = "frequent-known-bug";
                return arena_printf(tabling->arena,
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
static long long count_split_runs(struct tabling *tabling, const struct outcome_reach *reach)
{
    long long runs = reach_runs_of(reach, "leader.several-at-end");
    for (uint32_t i = 0; i < tabling->outcome->cell_count && runs > 0; i++) {
        runs -= query_sum(query_select(
            tabling->query, i,
            "SELECT count(*) FROM run r WHERE r.cell_id=?1 AND (SELECT min(EXISTS (SELECT 1 FROM "
            "hop l JOIN hop h USING(run_id, protocol) WHERE l.run_id=r.run_id AND l.is_load AND "
            "m.name='" PROBE_LEADERS_METRIC "'||l.callee AND protocol<>'http' AND NOT "
            "h.is_load AND h.caller=l.callee AND h.callee<>h.caller AND "
            "2*h.responses>l.responses)) FROM metric m WHERE m.run_id=r.run_id AND m.name GLOB "
            "'" PROBE_LEADERS_METRIC "*')"));
    }
    return runs;
}

static const char *find_weakness(struct tabling *tabling, struct outcome_reach *reach)
{
    const struct outcome *outcome = tabling->outcome;
    const struct run_spec *spec = tabling->asked->cells[0].spec;
    const long long runs = outcome->runs;
    const long long changes = reach_runs_of(reach, "leader.changed");
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const char *weakness = find_cell_weakness(tabling, i, reach);
        if (weakness != NULL) {
            return weakness;
        }
    }
    for (uint32_t i = 0; i < reach->command_count; i++) {
        if (reach->commands[i].runs == 0 && !reach->commands[i].is_ignored) {
            reach->weakness = "unused-command";
            return arena_printf(tabling->arena,
                                "the test command %s never ran. Run more seeds. A finally_ command "
                                "also needs a run in which no command is killed.",
                                reach->commands[i].name);
        }
    }
    const long long split = count_split_runs(tabling, reach);
    if (split > 0) {
        reach->weakness = "several-leaders";
        return arena_printf(tabling->arena,
                            "%lld of %lld runs ended with several leaders. An old leader may "
                            "discard acknowledged writes when it steps down. Raise time.limit, so "
                            "that the checks see this.",
                            split, runs);
    }
    if (spec_has_swarm(spec) && changes >= 0 && changes * RARE_RUNS < runs &&
        !spec_has_fixed_leaders(spec)) {
        reach->weakness = "few-leader-changes";
        return arena_printf(tabling->arena,
                            "the leader changed in %lld of %lld runs, so failover was hardly "
                            "tested. %s",
                            changes, runs,
                            spec->mix != NULL
                                ? "Lengthen the runs, or raise faultMix.timeout."
                                : "Inject denser faults, for example with `faultMix: true`.");
    }
    if (spec->mix != NULL && spec->mix->omits_races && runs >= SPEC_MIX_FIRST_RACE) {
        reach->weakness = "no-race-seeds";
        return "no seed made requests overlap while it paused threads, so races were hardly "
               "tested. Add `races` to faultModel.tolerates, or to faultMix.skip.";
    }
    return NULL;
}

void weak_pass_describe(struct tabling *tabling, struct outcome_reach *reach)
{
    const struct outcome *outcome = tabling->outcome;
    const bool has_checks =
        tabling->asked->cells[0].spec->check_count > 0 || reach->command_count > 0;
    if (outcome->status != EXIT_HELD || !outcome_is_clean(outcome) ||
        tabling->asked->cells[0].spec->regression.is_asked) {
        return;
    }
    const char *weakness = has_checks ? find_weakness(tabling, reach) : NULL;
    weakness = weakness != NULL ? weakness : find_accepted(tabling, reach);
    if (weakness != NULL) {
        reach->warning = arena_printf(tabling->arena, "this PASS says little: %s", weakness);
    }
}
