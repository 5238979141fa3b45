/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_stalls.h"

#include "models/models.h"
#include "sim/cli/cli.h"
#include "sim/cli/replay/replay_bundle.h"
#include "sim/cli/replay/replay_recording.h"
#include "sim/worker/stall_pace.h"

#include <string.h>

/* The comparison after the run reports results that cannot be read. */
static bool find_original(const struct replay_arguments *arguments, struct plan *plan,
                          struct stored_digest *stored)
{
    char episode[EPISODE_LABEL_SIZE];
    const struct stored_question question = replay_stored_question(arguments, plan, episode);
    struct err err = {0};
    struct text path;
    text_init(&path);
    model_sqlite_single.prepare(); /* configures SQLite before its first use */
    struct results *results = find_results_of(plan, arguments->out, &path)
                                  ? results_open(text_of(&path), RESULTS_READ, &err)
                                  : NULL;
    const bool is_found =
        results != NULL && stored_digest_find(results, &question, stored, &err) && stored->is_ours;
    results_close(results, NULL); /* nothing was written */
    text_release(&path);
    return is_found;
}

void replay_stalls_prepare(const struct replay_arguments *arguments, struct plan *plan)
{
    const struct run_bundle *bundle = replay_bundle_original();
    struct stored_digest stored;
    if (!stall_pace_is_needed(&plan->cells[arguments->cell].spec) || arguments->order != 0) {
        return;
    }
    if (bundle != NULL) {
        stall_pace_keep_verdict(strcmp(bundle->verdict, verdict_name(VERDICT_FAIL)) == 0);
    } else if ((arguments->out != NULL || !host_view_is_rooted()) &&
               find_original(arguments, plan, &stored)) {
        stall_pace_keep_verdict(stored.has_failed);
    }
}
