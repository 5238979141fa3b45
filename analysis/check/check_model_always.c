/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's own invariants (env->trace->always). A broken one fails the run under the name that
 * the model gave it, whether or not the scenario asks for this check; the judge does that, because
 * only it may name a violation after something else than a checker. Each evaluation counts as one
 * comparison: of the invariant of that name, and of `model.always`.
 *
 * Before version 16 of squall.h a model could report an invariant only when it was broken, and
 * `model.always` knows nothing of a model that declares no names. Each start of such a model counts
 * as a comparison too. */
#include "analysis/check/check.h"

#include "sim/spec/model.h"

#include <string.h>

#define ABI_REPORTS_HELD 16

static const struct sq_model *model_of(const struct check *check, sq_node node)
{
    return check->run->spec->groups[check->run->nodes[node].group].model;
}

static void start_any(struct check *check, const struct sq_life_event *life)
{
    const struct sq_model *model = model_of(check, life->node);
    check->comparisons += life->what == SQ_LIFE_BOOT &&
                          (model->abi_version < ABI_REPORTS_HELD || !spec_says_names(model));
}

static void start_named(struct check *check, const struct sq_life_event *life)
{
    const struct sq_model *model = model_of(check, life->node);
    if (life->what != SQ_LIFE_BOOT || model->abi_version >= ABI_REPORTS_HELD) {
        return;
    }
    for (uint32_t i = 0; i < spec_name_count(model); i++) {
        check->comparisons += model->names[i].kind == SQ_NAME_INVARIANT &&
                              strcmp(model->names[i].name, check->name) == 0;
    }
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
const struct check_ops check_invariant = {.on_life = start_named, .on_held = count_named};
