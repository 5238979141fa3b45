/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/redeliveries.h"

#include "analysis/measure/measure.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

struct redeliveries {
    struct map taken; /* (key, element) */
};

static void init(void *state)
{
    struct redeliveries *redeliveries = state;
    map_init(&redeliveries->taken);
}

static void release(void *state)
{
    struct redeliveries *redeliveries = state;
    map_release(&redeliveries->taken);
}

static bool begin(struct measure *measure)
{
    struct redeliveries *redeliveries = measure->state;
    map_clear(&redeliveries->taken);
    return measure_is_asked(measure->run->spec, NULL, REDELIVERIES_GAUGE);
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct redeliveries *redeliveries = measure->state;
    const uint64_t *word = operation->words;
    if (operation->outcome != SQ_OUTCOME_OK || operation->word_count == 0 ||
        measure_is_audit(measure->run->spec, operation)) {
        return;
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        for (uint64_t k = 1; k <= word[0] && step->kind == SQ_STEP_TAKE; k++) {
            const uint64_t name = hash_mix(step->key, word[k]);
            const bool is_redelivered = map_find(&redeliveries->taken, name) != NULL;
            map_put(&redeliveries->taken, name, 1);
            measure_show(measure, operation, SQ_SEE_GAUGE, REDELIVERIES_GAUGE, is_redelivered);
        }
        word += 1 + word[0];
    }
}

const struct measure_ops measure_redeliveries = {
    .state_size = sizeof(struct redeliveries),
    .init = init,
    .release = release,
    .begin = begin,
    .on_complete = on_complete,
};
