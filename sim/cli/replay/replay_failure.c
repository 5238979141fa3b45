/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the failure of a run, by running it to its end. */
#include "sim/cli/replay/replay_failure.h"

#include <string.h>

void replay_run_whole(const struct failure_trace *run, struct run_result *result)
{
    runner_begin_spec(run->runner, run->cell, run->spec, run->seed);
    world_run(run->runner->world, INT64_MAX, UINT64_MAX);
    runner_finish(run->runner, 0, result);
}

void replay_rerun(const struct failure_trace *run)
{
    struct run_result result;
    result_init(&result);
    replay_run_whole(run, &result);
    result_release(&result);
}

static bool has_check(const struct run_result *result, const char *check)
{
    bool is_found = false;
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *row = vec_at(&result->checks, i);
        is_found = is_found || strcmp(row->name, check) == 0;
    }
    return is_found;
}

void replay_print_stop(const struct run_result *result, const char *check)
{
    const struct result_violation *violation = result_find_violation(result, check);
    if (violation != NULL) {
        printf("%s violation: %s: %s\n", check == NULL ? "first" : "the", violation->check,
               violation->message);
    } else if (check == NULL) {
        puts("no failure to stop before: no check fails");
    } else if (has_check(result, check)) {
        puts("no failure to stop before: that check passes");
    } else {
        printf("no failure to stop before: the run has no check '%s'\n", check);
    }
}

static bool find(const struct failure_trace *run, const char *check,
                 struct result_violation *violation, bool prints)
{
    struct run_result result;
    result_init(&result);
    replay_run_whole(run, &result);
    const struct result_violation *found = result_find_violation(&result, check);
    if (found != NULL) {
        *violation = *found;
    }
    if (prints) {
        replay_print_stop(&result, check);
    }
    result_release(&result);
    return found != NULL;
}

bool replay_find_failure(const struct failure_trace *run, const char *check,
                         struct result_violation *violation)
{
    return find(run, check, violation, false);
}

bool replay_find_stop(const struct failure_trace *run, const char *check,
                      struct result_violation *violation)
{
    return find(run, check, violation, true);
}

struct disk_history_place replay_place_before(const struct result_violation *violation)
{
    const bool has_event = violation->event != RESULT_EVENT_NONE && violation->event > 0;
    return (struct disk_history_place){has_event ? INT64_MAX : violation->time_ns - 1,
                                       has_event ? violation->event - 1 : UINT64_MAX};
}
