/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/run_options.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <stdlib.h>
#include <string.h>

uint32_t run_options_parse_percent(struct argp_state *state, const char *text)
{
    char *end;
    long value = strtol(text, &end, 10);
    if (end == text || value < 0 || value > 100 || (*end != '\0' && strcmp(end, "%") != 0)) {
        usage_error(state, MISTAKE_INVALID_VALUE, "'%s' is not a percentage such as 5%%", text);
    }
    return (uint32_t)value;
}

enum judge_windows run_options_parse_series(struct argp_state *state, const char *text)
{
    static const char *const words[] = {"none", "failing", "all"};
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strcmp(words[i], text) == 0) {
            return (enum judge_windows)i;
        }
    }
    usage_error(state, MISTAKE_UNKNOWN_VALUE, "--keep-series takes failing, all or none, not '%s'",
                text);
    return JUDGE_WINDOWS_FAILING;
}

void run_options_set_smoke(struct argp_state *state)
{
    if (shared_options.set_count == SETS_MAX) {
        usage_error(state, MISTAKE_TOO_MANY, "--smoke counts as one of at most %d --set", SETS_MAX);
    }
    shared_options.sets[shared_options.set_count++] = "outages.smoke=true";
}

int run_options_apply_smoke(struct opened *opened, bool has_chosen_seeds)
{
    struct plan *plan = &opened->plan;
    if (yaml_find(scenario_expanded_tree(opened->scenario), "outages") == NULL) {
        err_input(&opened->error, MISTAKE_MISSING_PREREQUISITE,
                  "--smoke needs an outage test, and '%.200s' has no key 'outages'. Use --quick",
                  plan->name);
        close_plan(opened);
        return fail(&opened->error);
    }
    if (!has_chosen_seeds) {
        plan->seeds[0].count = plan->seed_count = plan->seed_range_count = 1;
    }
    return EXIT_HELD;
}
