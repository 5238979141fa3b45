/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the node and the moment at which gdb stops. */
#include "sim/cli/replay_gdb.h"

#include "sim/cli/cli.h"
#include "sim/cli/replay_failure.h"
#include "sim/debug/breakpoint.h"
#include "sim/worker/crash.h"

#include <string.h>

int replay_gdb(const struct failure_trace *run, const struct replay_arguments *arguments)
{
    const bool has_place = arguments->until_ns != INT64_MAX || arguments->until_event != UINT64_MAX;
    struct result_violation violation;
    struct breakpoint_search search = {0};
    struct err err = {0};
    if (!has_place && !replay_find_stop(run, arguments->check, &violation)) {
        crash_unwatch();
        return EXIT_HELD;
    }
    search.violation = has_place ? NULL : &violation;
    search.from_ns = arguments->until_ns != INT64_MAX ? arguments->until_ns : 0;
    search.from_event = arguments->until_event != UINT64_MAX ? arguments->until_event : 0;
    struct run_result result;
    result_init(&result);
    breakpoint_search_begin(&search, run->runner);
    replay_run_whole(run, &result);
    breakpoint_search_end(&search, run->runner);
    result_release(&result);
    crash_unwatch();
    if (search.record == 0) {
        err_input(&err, MISTAKE_NO_MATCH, "no node code runs %s",
                  has_place ? "after that point" : "before the failure");
    } else {
        const bool has_crashed = !has_place && strncmp(violation.check, "crash:", 6) == 0;
        breakpoint_debug(arguments->argv, search.record, has_crashed, &err);
    }
    return fail(&err);
}
