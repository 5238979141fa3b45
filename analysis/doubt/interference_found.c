/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds interference in the stored runs: in their notes, their counts, and their scenario. */
#include "analysis/doubt/interference.h"
#include "analysis/run/usage_names.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/first_boot.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"

#include <string.h>

#define UNFINISHED_ONE_IN 20 /* requests; a few are in flight at the end of every run */

/* ----------------------------------------------------------------------------------------- notes
 */

static bool has_unknown_claim(const struct judging *judging, uint32_t cell)
{
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->status == EXIT_UNKNOWN) {
            return true;
        }
    }
    return false;
}

/* cell, kind, subject, count, runs, seed, text, notes of runs without a verdict */
static void take_note(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const enum interference_kind kind = interference_find(values[1].text);
    const long long count = values[3].integer;
    const long long runs = values[4].integer;
    const long long all = judging->outcome->cells[cell].runs;
    const bool is_limit = interference_reach_of(values[1].text) == REACH_CUT;
    if (kind == INTERFERENCE_KIND_COUNT || part_of_interference(kind) != PART_KIND_COUNT ||
        interference_row_of(kind)->family == FAMILY_UNMET || kind == INTERFERENCE_NO_CPU_COST) {
        return; /* judge_notes, judge_tested and judge_cpu_costs read these */
    }
    struct arena *arena = &judging->outcome->arena;
    const char *times = count > runs && !is_limit ? arena_printf(arena, "%lld times ", count) : "";
    const char *text = values[6].text;
    if (all > 1) {
        text = arena_printf(arena, "%s (%sin %lld of %lld runs)", text, times, runs, all);
    } else if (times[0] != '\0') {
        text = arena_printf(arena, "%s (%lld times)", text, count);
    }
    /* A limit leaves its run without a verdict. The other claims decide whether that matters. */
    const bool is_harmless =
        is_limit && (values[7].integer == 0 || !has_unknown_claim(judging, cell));
    judging_interference(judging, cell,
                         &(struct interference){.kind = kind,
                                                .subject = values[2].text,
                                                .text = text,
                                                .seed = values[5].text,
                                                .requests = count,
                                                .is_harmless = is_harmless});
}

/* -------------------------------------------------------------------------------------- requests
 */

static void find_uncounted(struct judging *judging, uint32_t index)
{
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    struct arena *arena = &judging->outcome->arena;
    if (cell->dropped > 0) {
        const char *text = arena_printf(
            arena, "squall left out %lld of %lld requests, which clients dropped at maxConcurrency",
            (long long)cell->dropped, (long long)cell->dropped + cell->offered);
        judging_interference(judging, index,
                             &(struct interference){.kind = INTERFERENCE_UNSENT_REQUESTS,
                                                    .text = text,
                                                    .requests = cell->dropped});
    }
    if (cell->cut_off > cell->offered / UNFINISHED_ONE_IN &&
        judging->figures->cells[index].cut == 0) {
        const char *text = arena_printf(
            arena, "squall left out %lld of %lld requests, which were in flight at the end",
            (long long)cell->cut_off, (long long)cell->cut_off + cell->offered);
        judging_interference(
            judging, index,
            &(struct interference){.kind = INTERFERENCE_UNFINISHED_REQUESTS, .text = text});
    }
}

/* ---------------------------------------------------------------------------------- power losses
 */

/* Power losses, those with unsynced data, those that discarded some, a seed, the retest's metric.
 *
 * A power loss without unsynced data tests as much as one that discards it. Random faults need not
 * occur at all, so their luck is only a warning. So is that among the many power losses of
 * episodes. */
static void take_power(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const long long unsynced = values[1].integer;
    const bool is_retested = values[4].type != RESULTS_NULL;
    struct interference interference = {.kind = INTERFERENCE_UNSYNCED_DATA_SURVIVED};
    bool is_planned = false;
    bool may_discard = false; /* `unsynced: kept` leaves nothing to luck */
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        is_planned = is_planned || spec_is_planned_power_loss(fault);
        may_discard |=
            spec_is_power_loss(fault->action) && fault->survival != SPEC_SURVIVAL_EVERYTHING;
    }
    if (is_retested && values[4].real == 0) {
        interference.text = "all unsynced data survived a run by chance, and a check failed when "
                            "squall repeated that run and discarded the data";
    } else if (may_discard && !is_retested && unsynced > 0 && values[2].integer == 0) {
        interference.text =
            arena_printf(&judging->outcome->arena, "all unsynced data survived %lld %s by chance",
                         unsynced, unsynced == 1 ? "power loss" : "power losses");
        interference.seed = values[3].text;
        interference.is_harmless = !is_planned || asked_has_episodes(spec) ||
                                   spec->regression.is_asked || unsynced < values[0].integer;
    } else {
        return;
    }
    judging_interference(judging, cell, &interference);
}

static void find_lucky_power_losses(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const struct outcome_cell *counts = &judging->outcome->cells[cell];
    bool has_power_loss = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has_power_loss = has_power_loss || spec_is_power_loss(spec->faults[i].action);
    }
    if (!has_power_loss || counts->fail + counts->error > 0 || counts->pass == 0) {
        return;
    }
    judging_ask_cell(
        judging,
        "SELECT CAST(total(e.began) AS INTEGER), CAST(total(u.value) AS INTEGER), "
        "CAST(total(d.value) AS INTEGER), min(iif(u.value>0, r.seed, NULL)), min(t.value) FROM run "
        "r CROSS JOIN fault_effect e USING(run_id) CROSS JOIN metric u ON u.run_id=e.run_id AND "
        "u.name='" POWER_METRIC_UNSYNCED "'||e.ord CROSS JOIN metric d ON d.run_id=e.run_id AND "
        "d.name='" POWER_METRIC_DISCARDED "'||e.ord LEFT JOIN metric t ON t.run_id=e.run_id AND "
        "t.name='" POWER_METRIC_RETEST "' WHERE r.cell_id=?1",
        cell, take_power);
}

/* cell, metric, its largest value, a seed */
static void take_zombies(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const char *group = row->values[1].text + strlen(USAGE_ZOMBIES);
    const char *text = arena_printf(&judging->outcome->arena,
                                    "a node of %s ended with %.0f zombies, which count "
                                    "toward squall's limit of 128 processes",
                                    judging_group(judging, group), row->values[2].real);
    judging_interference(
        judging, cell,
        &(struct interference){.kind = INTERFERENCE_THREAD_LIMIT,
                               .subject = group,
                               .text = text,
                               .seed = row->values[3].text,
                               .is_harmless = true,
                               .remedy = "reap them, for example with an init process"});
}

/* The first unknown claim of a cell gives the answer, so causes come before their consequences. */
void judge_interference(struct judging *judging)
{
    /* With min() as the only such aggregate, SQLite takes `text` from the row of that minimum. */
    judging_ask(judging,
                "SELECT r.cell_id, t.kind, t.subject, sum(t.n), count(DISTINCT run_id), "
                "min(r.seed), t.text, sum(r.verdict='unknown') FROM note t CROSS JOIN run r "
                "USING(run_id) GROUP BY 1, 2, 3 ORDER BY 1, t.kind NOT GLOB '*-limit', 2, 3",
                take_note);
    bool has_programs = false;
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        find_uncounted(judging, i);
        judge_cpu_costs(judging, i);
        find_lucky_power_losses(judging, i);
        has_programs |= spec_has_programs(judging->asked->cells[i].spec);
    }
    if (has_programs) {
        struct query_rows row = query_select(
            judging->query, OUTCOME_WHOLE,
            "SELECT r.cell_id, CAST(m.value AS INTEGER) FROM run r CROSS JOIN metric m ON "
            "m.run_id=r.run_id AND m.name='" FIRST_BOOT_METRIC "' ORDER BY 2 DESC LIMIT 1");
        while (query_next(&row)) {
            const long long count = row.values[1].integer;
            judging_observation(
                judging, "first-boot",
                arena_printf(&judging->outcome->arena,
                             "%lld %s started from a cached first boot (cacheFirstBoot)", count,
                             count == 1 ? "node" : "nodes"));
        }
        judging_ask(judging,
                    "SELECT r.cell_id, m.name, max(m.value), r.seed FROM run r CROSS JOIN metric m "
                    "ON m.run_id=r.run_id AND m.name GLOB '" USAGE_ZOMBIES "*' WHERE r.cell_id NOT "
                    "IN (SELECT cell_id FROM note CROSS JOIN run USING(run_id) WHERE "
                    "kind='thread-limit') GROUP BY 1, 2",
                    take_zombies);
    }
    judge_computation(judging);
    judge_host_speed(judging);
}
