/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/story/episode_story.h"

#include "analysis/fleet/episode_judge.h"
#include "sim/worker/story/request_story.h"

void episode_story_make(const struct seed_request *run, const struct episode *episode,
                        const struct run_result *result, struct cause_search search,
                        struct story *story)
{
    const struct result_violation *violation = result_first_violation(result);
    if (violation != NULL) {
        failure_trace_make(run, violation, search, story);
        return;
    }
    const struct world *world = run->runner->world;
    struct client_view view;
    client_view_init(&view);
    client_view_read(&view, run->spec, world->history.operations.items,
                     world->history.operations.count, result->sim_ns);
    const struct request_question question = {
        .from_ns = episode_evidence_from_ns(&run->cell->spec, episode, &view)};
    client_view_release(&view);
    request_story_make(run, &question, story);
}
