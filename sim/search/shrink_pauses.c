/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Removing one pause changes all that follows it, so the pauses of a run cannot be removed one by
 * one. Ending the fault earlier changes nothing before its end, however. The earliest end with
 * which the run still fails therefore lies shortly after a pause that matters.
 *
 * The places of the last pauses before that end are then listed in `pauseAt`. Threads pause the
 * more often at each place, the fewer places there are, so other seeds soon fail too. */
#include "sim/search/shrink_pauses.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/program/pauses.h"
#include "sim/search/ddmin.h"
#include "sim/search/tree_edit.h"
#include "sim/worker/run/repetition.h"
#include "sim/worker/run/rerun.h"

#include <inttypes.h>
#include <string.h>

#define LEAD_NS NS_PER_MS /* before a pause, for a system call to set the breakpoints */

struct seen_pause {
    int64_t time_ns;
    const char *place; /* as in `pauseAt`; NULL: it lies in generated code */
};

/* One stall of the smallest scenario. */
struct stall {
    struct shrink *shrink;
    const char *path;
    int64_t at_ns;             /* -1: it has no fixed start */
    struct seen_pause *pauses; /* while it is active and before the failure, the latest first */
    uint32_t count;
};

static const struct yaml_node *with_key(const struct stall *stall, const struct yaml_node *tree,
                                        const char *key, const char *value)
{
    struct arena *arena = &stall->shrink->arena;
    return tree_edit_put_node(arena, tree, stall->path,
                              tree_edit_with(arena, tree_edit_at(tree, stall->path), key, value));
}

static const struct yaml_node *with_span(const struct stall *stall, int64_t from_ns,
                                         int64_t until_ns)
{
    char at[UNITS_BYTES];
    char duration[UNITS_BYTES];
    units_format_duration(from_ns, at, sizeof(at));
    units_format_duration(until_ns - from_ns, duration, sizeof(duration));
    return with_key(stall, with_key(stall, stall->shrink->tree, "at", at), "duration", duration);
}

/* The number of operations may grow, because it varies with the seed. */
static bool attempt(struct shrink *shrink, const struct yaml_node *const *trees, uint32_t count,
                    uint32_t seeds)
{
    const uint64_t operations = shrink->run.operations;
    shrink->run.operations = UINT64_MAX;
    const bool fails =
        shrink_attempt(shrink, trees, count, &(struct shrink_effort){.seeds = seeds});
    shrink->run.operations = fails ? shrink->run.operations : operations;
    return fails;
}

static int64_t duration_of(const struct stall *stall, const char *key, int64_t otherwise)
{
    const char *text = tree_edit_text(tree_edit_at(stall->shrink->tree, stall->path), key);
    int64_t ns = 0;
    return text != NULL && units_duration(text, &ns, NULL) ? ns : otherwise;
}

static void keep_pauses(struct stall *stall, const struct pause *latest)
{
    struct arena *arena = &stall->shrink->arena;
    const int64_t failure_ns = stall->shrink->run.violation.time_ns;
    const int64_t length_ns = stall->at_ns >= 0 ? duration_of(stall, "duration", -1) : -1;
    stall->pauses =
        arena_alloc_array(arena, latest != NULL ? latest->number : 1, sizeof(*stall->pauses));
    for (const struct pause *pause = latest; pause != NULL; pause = pause->earlier) {
        const struct spec_code_place *place = &pause->place;
        if (pause->time_ns >= stall->at_ns && (failure_ns == 0 || pause->time_ns <= failure_ns) &&
            (length_ns < 0 || pause->time_ns - stall->at_ns <= length_ns)) {
            stall->pauses[stall->count++] = (struct seen_pause){
                pause->time_ns, place->file[0] != '\0' ? arena_printf(arena, "\"%s+0x%" PRIx64 "\"",
                                                                      place->file, place->offset)
                                                       : NULL};
        }
    }
}

/* Repeats the smallest run in this process, because the results of workers have no pauses. */
static void list_pauses(struct stall *stall)
{
    struct shrink *shrink = stall->shrink;
    struct trials_plan opened;
    struct runner runner;
    stall->at_ns = duration_of(stall, "at", -1);
    stall->count = 0;
    if (shrink->trials.is_over || !trials_open(shrink->trials.file, shrink->tree, &opened, NULL)) {
        return;
    }
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_ON);
    const struct cell *cell =
        repetition_cell(&runner, &opened.plan.cells[0], shrink->run.repetition);
    struct seed_request request = runner_request(&runner, cell, shrink->run.seed);
    request.recording = &shrink->run.recording;
    rerun(&request);
    keep_pauses(stall, pauses_log(runner.world)->latest);
    runner_release(&runner);
    trials_close(&opened);
}

/* Ends the fault after the earliest possible pause, and forgets the later ones. */
static void end_early(struct stall *stall)
{
    uint32_t low = 0; /* the run fails without this many of the latest pauses */
    uint32_t high = stall->at_ns >= 0 ? stall->count : 0;
    while (low + 1 < high) {
        const uint32_t middle = low + (high - low) / 2;
        const int64_t end_ns = (stall->pauses[middle].time_ns / NS_PER_US + 1) * NS_PER_US;
        const struct yaml_node *tree = with_span(stall, stall->at_ns, end_ns);
        *(attempt(stall->shrink, &tree, 1, 1) ? &low : &high) = middle;
    }
    stall->pauses += low;
    stall->count -= low;
}

/* --------------------------------------------------------------------------------------- places */

/* The places of the latest pauses. Returns their number. */
static uint32_t list_places(const struct stall *stall, const char *places[SPEC_PAUSE_PLACES_MAX])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < stall->count && count < SPEC_PAUSE_PLACES_MAX; i++) {
        const char *place = stall->pauses[i].place;
        for (uint32_t k = 0; k < count && place != NULL; k++) {
            place = strcmp(places[k], place) != 0 ? place : NULL;
        }
        places[count] = place;
        count += place != NULL;
    }
    return count;
}

/* `chosen` has indexes of `places`, or is NULL for the first ones. */
static const struct yaml_node *with_places(const struct stall *stall, const struct yaml_node *tree,
                                           const char *const *places, const uint32_t *chosen,
                                           uint32_t count)
{
    struct text list;
    text_init(&list);
    text_add(&list, "[");
    for (uint32_t i = 0; i < count; i++) {
        text_printf(&list, "%s%s", i > 0 ? ", " : "", places[chosen != NULL ? chosen[i] : i]);
    }
    text_add(&list, "]");
    tree = with_key(stall, tree, "pauseAt", arena_strdup(&stall->shrink->arena, text_of(&list)));
    text_release(&list);
    return tree;
}

static void drop_places(const struct stall *stall, const char *const *places, uint32_t count)
{
    struct shrink *shrink = stall->shrink;
    struct ddmin ddmin;
    ddmin_init(&ddmin, count, &shrink->arena);
    while (ddmin_candidates(&ddmin) > 0 && !shrink->trials.is_over) {
        const struct yaml_node *trees[2 * SPEC_PAUSE_PLACES_MAX];
        uint32_t chosen[SPEC_PAUSE_PLACES_MAX];
        const uint32_t candidates = ddmin_candidates(&ddmin);
        for (uint32_t i = 0; i < candidates; i++) { /* an empty list is invalid, and is skipped */
            const uint32_t size = ddmin_candidate(&ddmin, i, chosen);
            trees[i] = with_places(stall, shrink->tree, places, chosen, size);
        }
        ddmin_answer(&ddmin, attempt(shrink, trees, candidates, shrink->seeds) ? shrink->run.tree
                                                                               : DDMIN_NONE);
    }
}

static void reduce_places(struct stall *stall)
{
    struct shrink *shrink = stall->shrink;
    const struct yaml_node *whole = shrink->tree;
    const struct yaml_node *tree = with_key(stall, whole, "pauses", "false");
    const char *places[SPEC_PAUSE_PLACES_MAX];
    if (attempt(shrink, &tree, 1, shrink->seeds)) {
        return;
    }
    list_pauses(stall);
    end_early(stall);
    const uint32_t count = list_places(stall, places);
    for (uint32_t size = 0; size < count;) {
        size = (uint32_t)min_u64(count, size == 0 ? 1 : 4 * size);
        tree = with_places(stall, whole, places, NULL, size);
        if (attempt(shrink, &tree, 1, size < count ? shrink->seeds : SHRINK_SEEDS_MAX)) {
            drop_places(stall, places, size);
            return;
        }
    }
}

/* ---------------------------------------------------------------------------------------- times */

/* A later start changes the run, so the earlier pauses may be needed for its timing alone. */
static void reduce_times(struct stall *stall)
{
    struct shrink *shrink = stall->shrink;
    list_pauses(stall);
    end_early(stall);
    for (uint32_t kept = 1; kept < stall->count && stall->at_ns >= 0; kept *= 2) {
        const int64_t from_ns = (stall->pauses[kept - 1].time_ns - LEAD_NS) / NS_PER_MS * NS_PER_MS;
        const int64_t until_ns = (stall->pauses[0].time_ns / NS_PER_MS + 1) * NS_PER_MS;
        if (from_ns <= stall->at_ns) {
            return;
        }
        const struct yaml_node *tree =
            with_key(stall, with_span(stall, from_ns, until_ns), "percent", NULL);
        if (shrink_attempt(shrink, &tree, 1, &(struct shrink_effort){.seeds = shrink->seeds})) {
            list_pauses(stall);
            end_early(stall);
            return;
        }
    }
}

static void reduce_each(struct shrink *shrink, bool is_listed, void (*reduce)(struct stall *stall))
{
    const struct yaml_node *faults = tree_edit_at(shrink->tree, "faults");
    for (uint32_t i = 0; faults != NULL && i < faults->count; i++) {
        const struct yaml_node *fault = faults->items[i];
        const char *action = tree_edit_text(fault, "action");
        const char *pauses = tree_edit_text(fault, "pauses");
        if (action != NULL && strcmp(action, "stall") == 0 &&
            (pauses == NULL || strcmp(pauses, "false") != 0) &&
            (tree_edit_at(fault, "pauseAt") != NULL) == is_listed) {
            reduce(&(struct stall){shrink, .path = arena_printf(&shrink->arena, "faults[%u]", i)});
        }
    }
}

/* A threshold is crossed by the sum of all pauses. */
void shrink_pause_places(struct shrink *shrink)
{
    if (shrink->threshold == NULL) {
        reduce_each(shrink, false, reduce_places);
    }
}

void shrink_pause_times(struct shrink *shrink)
{
    if (shrink->threshold == NULL) {
        reduce_each(shrink, true, reduce_times);
    }
}
