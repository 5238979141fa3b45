/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's own invariants (env->trace->always). A broken one fails the run under the name that
 * the model gave it, whether or not the scenario asks for this check; the judge does that, because
 * only it may name a violation after something else than a checker. Each evaluation counts as one
 * comparison: of the invariant of that name, and of `model.always`.
 *
 * `model.always` knows nothing of a model that declares no names, so each start of such a model
 * counts as a comparison too. */
#include "analysis/check/check.h"

#include <string.h>

static void start_any(struct check *check, const struct sq_life_event *life)
{
    const struct sq_model *model =
        check->run->spec->groups[check->run->nodes[life->node].group].model;
    check->comparisons += life->what == SQ_LIFE_BOOT && model->names == NULL;
}

static void count_any(struct check *check, const char *invariant)
{
    (void)invariant;
    check->comparisons++;
}

static void count_named(struct check *check, const char *invariant)
{
    check->comparisons += strcmp(check->name, invariant) == 0;
}

const struct check_ops check_model_always = {.on_life = start_any, .on_held = count_any};
const struct check_ops check_antithesis = {.on_held = count_named};
const struct check_ops check_invariant = {.on_held = count_named};
