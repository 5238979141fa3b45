/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the failure of a run, by running it to its end. */
#include "sim/cli/replay/replay_failure.h"

#include <string.h>

enum seed_extent replay_extent(const struct replay_arguments *arguments)
{
    /* An episode is a measurement, and gdb would stop at its breakpoints in further runs. */
    const bool is_under_gdb = arguments->is_debugged && arguments->halt != 0;
    if (arguments->has_episode || is_under_gdb) {
        return SEED_WITHOUT_CONTROLS;
    }
    /* No line of code violates a recovery test, so --gdb has no use for its verdict. */
    return arguments->has_arm || arguments->is_debugged ? SEED_WITHOUT_ARMS : SEED_FINAL;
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

static bool find(const struct seed_request *run, const struct replay_arguments *arguments,
                 struct result_violation *violation, bool is_stop)
{
    const char *check = is_stop ? arguments->check : NULL;
    struct run_result result;
    result_init(&result);
    seed_run(run, (struct seed_options){.extent = replay_extent(arguments)}, &result);
    const struct result_violation *found = result_find_violation(&result, check);
    if (found != NULL) {
        *violation = *found;
    }
    if (is_stop) {
        replay_print_stop(&result, check);
    }
    result_release(&result);
    return found != NULL;
}

bool replay_find_failure(const struct seed_request *run, const struct replay_arguments *arguments,
                         struct result_violation *violation)
{
    return find(run, arguments, violation, false);
}

bool replay_find_stop(const struct seed_request *run, const struct replay_arguments *arguments,
                      struct result_violation *violation)
{
    return find(run, arguments, violation, true);
}

struct disk_history_place replay_place_before(const struct result_violation *violation)
{
    const bool has_event = violation->event != RESULT_EVENT_NONE && violation->event > 0;
    return (struct disk_history_place){has_event ? INT64_MAX : violation->time_ns - 1,
                                       has_event ? violation->event - 1 : UINT64_MAX};
}
