/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A result's inputs are compared before every run, because a run is stored with the state that its
 * inputs have at that time. A failed `setup` is remembered only in memory. A first boot that cannot
 * be cached is stored, because every invocation would repeat its trial. */
#include "sim/worker/setup/setup.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/worker/software/inputs.h"
#include "sim/worker/setup/setup_cache.h"
#include "sim/worker/setup/setup_run.h"

#include <stdlib.h>
#include <unistd.h>

#define KEPT_RUNS 16

struct loaded {
    struct loaded *next;
    uint64_t key;
    uint64_t last_run;
    struct setup_result result;
};

static struct {
    struct loaded *first; /* the newest */
    struct map hashes;    /* for inputs_state */
    uint64_t runs;
} memory;

static bool is_current(const struct setup_result *result, const struct world *world)
{
    const struct spec_paths *paths = spec_paths_of(world->spec);
    const char *input = result->inputs;
    for (uint64_t i = 0; i < result->input_count; i++, input += strlen(input) + 1) {
        uint64_t state = 0;
        memcpy(&state, result->states + (i * sizeof(state)), sizeof(state));
        if (inputs_state(&memory.hashes, paths, (enum sq_input)(*input - '0'), input + 1, NULL) !=
            state) {
            return false;
        }
    }
    return true;
}

static void load(struct setup_result *result, struct node *node, uint64_t key)
{
    const uint64_t file_key = hash_mix(key, setup_run_code(node));
    const int lock = setup_cache_lock(file_key);
    if (!setup_result_open(result, setup_cache_open(file_key)) ||
        !is_current(result, node->world)) {
        struct setup_draft draft;
        setup_result_close(result);
        setup_cache_begin(&draft, file_key);
        if (!setup_result_open(result, setup_run(node, &draft))) {
            machine_refused("out of memory for the result of setup");
        }
        const bool is_trial = setup_run_is_trial(node);
        if (result->image.failure == NULL || is_trial) {
            setup_cache_commit(&draft, is_trial ? "cacheFirstBoot" : "setup", result->draft_error);
        }
        setup_cache_end(&draft);
    }
    if (lock >= 0) {
        close(lock);
    }
}

static void begin_run(void)
{
    if (memory.runs++ == 0) {
        map_init(&memory.hashes);
    }
    for (struct loaded **at = &memory.first; *at != NULL;) {
        struct loaded *loaded = *at;
        if (memory.runs - loaded->last_run <= KEPT_RUNS) {
            at = &loaded->next;
            continue;
        }
        *at = loaded->next;
        setup_result_close(&loaded->result);
        free(loaded);
    }
}

static void add_notes(struct notes *notes, const struct setup_result *result)
{
    const char *input = result->inputs;
    for (uint64_t i = 0; i < result->input_count; i++, input += strlen(input) + 1) {
        notes_add_input(notes, (enum sq_input)(*input - '0'), input + 1);
    }
    for (uint64_t i = 0; i < result->note_count; i++) {
        struct notes_item note;
        memcpy(&note, result->notes + (i * sizeof(note)), sizeof(note));
        notes_add_of_setup(notes, &note);
    }
}

const struct startup_image *setup_find_image(struct world *world, sq_node node)
{
    const uint64_t key = setup_run_key(&world->nodes[node]);
    uint32_t first = 0;
    while (first < node && world->images[first] == NULL) {
        first++;
    }
    if (first == node) {
        begin_run();
    }
    struct loaded *loaded = memory.first;
    while (loaded != NULL && loaded->key != key) {
        loaded = loaded->next;
    }
    if (loaded == NULL || !is_current(&loaded->result, world)) {
        loaded = calloc(1, sizeof(*loaded));
        ASSERT(loaded != NULL);
        load(&loaded->result, &world->nodes[node], key);
        loaded->key = key;
        loaded->next = memory.first;
        memory.first = loaded;
    }
    loaded->last_run = memory.runs;
    add_notes(&world->notes, &loaded->result);
    return &loaded->result.image;
}
