/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds loads that sent no request and groups that received none. The scenario proves nothing about
 * them, so the campaign is unknown, unless they are active in another cell of the sweep. Requests
 * are counted from the warm-up to the end, over all runs of a cell. */
#include "analysis/claims/judging.h"
#include "analysis/doubt/interference.h"

#include <string.h>

static const struct spec_load *load_of(const struct run_spec *spec, const char *name)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (strcmp(spec->loads[i].name, name) == 0) {
            return &spec->loads[i];
        }
    }
    return NULL;
}

static bool is_about_run(const struct judging *judging, uint32_t cell)
{
    return judging->outcome->cells[cell].runs > judging->outcome->cells[cell].error;
}

/* A load that is over before anything is counted was meant to be. */
static void take_load(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const struct spec_load *load = load_of(spec, row->values[1].text);
    if (row->values[2].integer > 0) {
        judging_take_effect(judging, "load", row->values[1].text);
        return;
    }
    if (load == NULL || !is_about_run(judging, cell) || spec_load_end(load) <= spec->warmup_ns) {
        return;
    }
    judging_claim(judging, (struct outcome_claim){.kind = OUTCOME_LOAD,
                                                  .cell = cell,
                                                  .topic = "load",
                                                  .name = load->name,
                                                  .observed = "sent no request",
                                                  .status = EXIT_UNKNOWN,
                                                  .is_idle = true});
}

static void take_group(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const bool is_called_by_load = row->values[4].integer != 0;
    if (row->values[3].integer > 0) {
        judging_take_effect(judging, "group", row->values[1].text);
    } else if (!is_called_by_load && is_about_run(judging, cell)) {
        judging_claim(judging, (struct outcome_claim){
                                   .kind = OUTCOME_LOAD,
                                   .cell = cell,
                                   .topic = "group",
                                   .name = query_text(judging->query, row->values[1].text),
                                   .observed = arena_printf(&judging->outcome->arena,
                                                            "received no request from '%s'",
                                                            row->values[2].text),
                                   .status = EXIT_UNKNOWN,
                                   .is_idle = true});
    }
}

void judge_calls(struct judging *judging)
{
    judging_ask(judging,
                "SELECT cell_id, caller, sum(sent) FROM call_count WHERE is_load=1 AND "
                "measured_us>0 GROUP BY cell_id, caller ORDER BY cell_id, caller",
                take_load);
    judging_ask(judging,
                "SELECT cell_id, callee, min(caller), sum(sent), max(is_load) FROM call_count "
                "WHERE measured_us>0 GROUP BY cell_id, callee ORDER BY cell_id, callee",
                take_group);
}
