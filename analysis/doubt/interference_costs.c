/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The doubt `no-cpu-cost`. If a written CPU cost or slowdown had no effect in any passing run
 * (sim/worker/idle_costs.h), the system had more capacity than the scenario states. That puts a
 * pass of recovery, latency or goodput in doubt, and is only a warning for safety checks.
 *
 * Example: a plugin ignores `perOperation: 20ms`, and so recovers from a load spike immediately.
 * The verdict is UNKNOWN. With a kill and `no-lost-acked-write` instead, the scenario passes. */
#include "analysis/doubt/interference.h"

#include "analysis/doubt/timing_claims.h"
#include "sim/base/units.h"
#include "sim/spec/cluster.h"
#include "sim/spec/cpu_cost.h"
#include "sim/spec/program.h"
#include "sim/spec/threshold.h"

#include <string.h>

/* ------------------------------------------------------------------------ the verdict in doubt */

/* A load spike of the scenario's own asks about recovery, whatever else is checked. So does any
 * other temporary fault in a scenario that asks nothing else. */
static bool tests_recovery(const struct run_spec *spec)
{
    const bool asks_nothing = spec->check_count == 0 && spec->threshold_count == 0;
    bool is_tested = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const bool is_spike = fault->action == SPEC_ACTION_SCALE && fault->factor > UNITS_RATIO_ONE;
        is_tested |= fault->mixed == NULL && !fault->has_no_end && (is_spike || asks_nothing);
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_tested |=
            spec_load_has_rise(&spec->loads[i]) || (asks_nothing && spec_load_is_surge(spec, i));
    }
    return is_tested && spec->load_count > 0 && !spec->metastability.is_asked &&
           !spec->fleet.is_asked;
}

/* Names a passed verdict that slower CPUs could change; else NULL. */
static const char *passed_timing_verdict(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        if (timing_claims_have_passed(judging, cell, &at)) {
            return timing_claims_name(judging, &at);
        }
    }
    for (uint32_t i = 0; i < spec->threshold_count && !spec->fleet.is_asked; i++) {
        const struct speed_question difference = {.threshold = &spec->thresholds[i]};
        if (difference.threshold->than != NULL &&
            difference.threshold->limit.metric != THRESHOLD_VIOLATIONS &&
            timing_claims_have_passed(judging, cell, &difference)) {
            return timing_claims_name(judging, &difference);
        }
    }
    return tests_recovery(spec) && !expects_violations(&judging->asked->cells[cell])
               ? "the test of recovery"
               : NULL;
}

static void report(struct judging *judging, uint32_t cell, struct interference found)
{
    found.kind = INTERFERENCE_NO_CPU_COST;
    found.is_harmless = found.doubted == NULL;
    judging_interference(judging, cell, &found);
}

/* ----------------------------------------------------------------- written costs and slowdowns */

/* What a note is about. */
struct idle {
    const char *subject;
    const struct spec_group *group;
    int cost; /* CPU_COST_COUNT: it is a slowdown */
};

/* Only the note of a slowdown has a node. */
static struct idle idle_of(struct judging *judging, const struct query_rows *row)
{
    const struct run_spec *spec = judging->asked->cells[row->cell].spec;
    struct idle idle = {query_text(judging->query, row->values[1].text), NULL, CPU_COST_COUNT};
    const char *key = strrchr(idle.subject, '.');
    if (row->values[2].text[0] != '\0' || key == NULL) {
        return idle;
    }
    idle.group = spec_find_part(
        spec, arena_strndup(&judging->outcome->arena, idle.subject, (size_t)(key - idle.subject)));
    idle.cost = 0;
    while (idle.cost < CPU_COST_COUNT && strcmp(cpu_cost_key(idle.cost), key + 1) != 0) {
        idle.cost++;
    }
    return idle;
}

/* Measured time leaves out client programs. */
static const char *remedy_of_slowdown(const struct run_spec *spec)
{
    bool has_server = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        has_server |= spec_runs_programs(at.part) &&
                      spec_program_of(at.part)->protocol != SPEC_PROTOCOL_CLIENT;
    }
    return has_server ? "set 'system.cpuTime: measured', or give the group a cost such as the "
                        "option 'cpuPerRequest'"
           : spec_has_programs(spec)
               ? "give the group a cost such as the option 'cpuPerRequest'"
               : "let a plugin call cpu->charge for each operation, or set 'host.cpu.perMessage'";
}

static const char *remedy_of(const struct run_spec *spec, const struct idle *idle)
{
    if (idle->group == NULL) {
        return remedy_of_slowdown(spec);
    }
    const bool is_program = spec_runs_programs(idle->group);
    if (idle->cost < COST_COUNT) {
        return "remove the option, or replace it by 'cpuPerSystemCall', which every program pays";
    }
    if (is_program && spec_has_cpu_costs(spec_program_of(idle->group))) {
        return "remove the key, because the program has CPU costs of its own";
    }
    if (is_program && idle->cost != CPU_COST_TIMER) {
        return idle->cost == CPU_COST_ACCEPT ? "replace the key by the option 'cpuPerConnection'"
                                             : "replace the key by the option 'cpuPerRequest'";
    }
    return idle->cost == CPU_COST_OPERATION
               ? "let a plugin call cpu->charge for each operation, or replace the key by "
                 "'perMessage'"
               : "remove the key, or send the group the work that it applies to";
}

/* In a sweep over models, one that has a service time of its own may ignore a key of the others. */
static bool is_for_other_cell(struct judging *judging, uint32_t cell, const struct idle *idle)
{
    const char *subject = query_literal(judging->query, idle->subject);
    if (idle->group == NULL ||
        query_sum(
            query_select(judging->query, cell,
                         "SELECT count(*) FROM run r CROSS JOIN metric m ON m.run_id=r.run_id "
                         "AND m.name='" CPU_COST_OWN_METRIC "'||%s WHERE r.cell_id=?1",
                         subject)) == 0) {
        return false;
    }
    for (uint32_t other = 0; other < judging->asked->cell_count; other++) {
        uint32_t written = 0;
        for (struct spec_parts at = {.spec = judging->asked->cells[other].spec};
             spec_next_part(&at);) {
            written |= at.part->host.shared_costs & idle->group->host.shared_costs;
        }
        if ((written & cpu_cost_bit(idle->cost)) != 0 &&
            query_sum(query_select(judging->query, other,
                                   "SELECT count(*) FROM run r WHERE r.cell_id=?1 AND NOT EXISTS "
                                   "(SELECT 1 FROM note t WHERE t.run_id=r.run_id AND "
                                   "t.kind='no-cpu-cost' AND t.subject GLOB '*.%s')",
                                   cpu_cost_key(idle->cost))) > 0) {
            return true;
        }
    }
    return false;
}

/* A passing run without the note has shown an effect, unless it lacked the fault. */
void judge_cpu_costs(struct judging *judging, uint32_t cell)
{
    struct query_rows row = query_select(
        judging->query, cell,
        "SELECT r.cell_id, t.subject, t.node, t.text, min(r.seed) FROM run r CROSS JOIN note t "
        "USING(run_id) WHERE r.cell_id=?1 AND r.verdict='pass' AND t.kind='no-cpu-cost' GROUP BY "
        "t.subject HAVING count(DISTINCT run_id) >= (SELECT count(*) FROM run o WHERE o.cell_id=?1 "
        "AND o.verdict='pass' AND (t.node='' OR EXISTS (SELECT 1 FROM fault_effect e WHERE "
        "e.run_id=o.run_id AND '" CPU_COST_FAULT_PREFIX "'||e.name=t.subject AND e.changed>0))) "
        "ORDER BY t.node<>'', 2");
    while (query_next(&row)) {
        const struct idle idle = idle_of(judging, &row);
        if (!is_for_other_cell(judging, cell, &idle)) {
            report(judging, cell,
                   (struct interference){.subject = idle.subject,
                                         .text = row.values[3].text,
                                         .seed = row.values[4].text,
                                         .doubted = passed_timing_verdict(judging, cell),
                                         .remedy =
                                             remedy_of(judging->asked->cells[cell].spec, &idle)});
        }
    }
}
