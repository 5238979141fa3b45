/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/redeliveries.h"

#include "analysis/measure/measure.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

struct takes {
    struct map taken; /* (key, element) */
};

static void init(void *state)
{
    struct takes *takes = state;
    map_init(&takes->taken);
}

static void release(void *state)
{
    struct takes *takes = state;
    map_release(&takes->taken);
}

static bool begin(struct measure *measure)
{
    struct takes *takes = measure->state;
    map_clear(&takes->taken);
    return measure_is_asked(measure->run->spec, NULL, TAKES_AGAIN);
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct takes *takes = measure->state;
    const uint64_t *word = operation->words;
    if (operation->outcome != SQ_OUTCOME_OK || operation->word_count == 0 ||
        measure_is_audit(measure->run->spec, operation)) {
        return;
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        for (uint64_t k = 1; k <= word[0] && step->kind == SQ_STEP_TAKE; k++) {
            const uint64_t name = hash_mix(step->key, word[k]);
            const bool is_again = map_find(&takes->taken, name) != NULL;
            map_put(&takes->taken, name, 1);
            measure_show(measure, operation, SQ_SEE_GAUGE, TAKES_AGAIN, is_again);
        }
        word += 1 + word[0];
    }
}

const struct measure_ops measure_takes = {
    .state_size = sizeof(struct takes),
    .init = init,
    .release = release,
    .begin = begin,
    .on_complete = on_complete,
};
