/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compiles the text of a scenario to a run spec. Include this after the other project headers,
 * whose parameters would shadow its variables. */
#ifndef SQUALL_TESTS_UNIT_TEXT_SCENARIO_H
#define SQUALL_TESTS_UNIT_TEXT_SCENARIO_H

#include "sim/input/scenario.h"

#include <string.h>

static struct arena arena;
static struct diag diag;
static bool ignores_demands; /* of the next compile_text */
static struct scenario *scenario;
static struct run_spec spec;

/* Call release() afterwards, even if this fails. */
static inline bool compile_text(const char *text, const struct catalog *catalog)
{
    arena_init(&arena);
    diag_init(&diag);
    diag.ignores_demands = ignores_demands;
    spec = (struct run_spec){0};
    scenario = scenario_parse("t.yaml", text, strlen(text), catalog, &diag);
    return scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag);
}

static inline void release(void)
{
    scenario_free(scenario);
    diag_release(&diag);
    arena_release(&arena);
}

#endif
